#!/bin/bash
# boot.sh SYSTEM FOLDER: mounts a machine's file systems and starts systemd. machine.sh starts this as the first process
# of the machine's namespaces. SYSTEM is the read-only system of all machines, FOLDER has this machine's changes.
set -eu
system=$1 dir=$2

mkdir -p "$dir"/{upper,work,root,var/{containerd,kubelet,etcd}}
mount -t overlay overlay -o "lowerdir=$system,upperdir=$dir/upper,workdir=$dir/work" "$dir/root"
cd "$dir/root"
for each in containerd kubelet etcd; do mkdir -p "var/lib/$each"; mount --bind "$dir/var/$each" "var/lib/$each"; done
# All machines see this directory, as they would see a share of a file server.
mkdir -p "$dir/../../shared" srv/shared
mount --bind "$dir/../../shared" srv/shared
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
for each in null:1:3 zero:1:5 full:1:7 random:1:8 urandom:1:9 tty:5:0 kmsg:1:3 console:1:3; do
  IFS=: read -r node major minor <<<"$each"
  mknod -m 666 "dev/$node" c "$major" "$minor"
done
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx
mount -t sysfs -o ro sysfs sys
mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
while IFS=: read -r _ kind _; do
  folder=${kind#name=}
  mkdir "sys/fs/cgroup/${folder:-unified}"
  case $kind in
  '') mount -t cgroup2 cgroup2 sys/fs/cgroup/unified ;;
  name=*) mount -t cgroup -o "none,$kind" cgroup "sys/fs/cgroup/$folder" ;;
  *) mount -t cgroup -o "$kind" cgroup "sys/fs/cgroup/$folder" ;;
  esac
done </proc/self/cgroup
mount -o remount,ro sys/fs/cgroup

# The machine shares its sysctls with the host, so only the network sysctls are writable. The kubelet requires certain
# values for some others, so files with these values are mounted over them.
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
mkdir run/lab
for each in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000 \
  "kernel/random/boot_id=$(cat /proc/sys/kernel/random/uuid)"; do
  file=run/lab/$(basename "${each%=*}")
  echo "${each#*=}" >"$file"
  mount --bind "$file" "proc/sys/${each%=*}"
done
# See boot-loader.sh.
if [ -e usr/local/bin/grub ]; then
  chroot . /usr/local/bin/grub >run/lab/cmdline
  mount --bind run/lab/cmdline proc/cmdline
fi
echo 1 >proc/sys/net/ipv4/ip_forward

mkdir -p .old
pivot_root . .old
umount --lazy /.old
mount --make-rshared /
exec env -i container=lab /lib/systemd/systemd </dev/null >/dev/null 2>&1
