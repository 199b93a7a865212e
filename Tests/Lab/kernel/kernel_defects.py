"""Scripts that plant defects on the machine. $old and $new are the versions of its kernels."""


def disk(name: str) -> str:
    return f"truncate -s 16M /var/{name}.img; mkfs.ext4 -q /var/{name}.img; mkdir /{name}; mount /var/{name}.img /{name}"


def unit(name: str) -> str:
    text = r"[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
    return f"printf '{text}' >/etc/systemd/system/{name}.service"


CUT_INITRD = "truncate -s 3M /boot/initrd.img-$new"

# The plan warns of these, and the comparison finds them lost. Each key is a finding's code.
BY_HAND = {
    "lost/mount/data": disk("data"),
    "lost/module/br_netfilter": "echo overlay >/etc/modules-load.d/kubernetes.conf",
    "lost/route/10.80.0.0/24": "ip route add 10.80.0.0/24 via 10.78.0.11",
    "lost/sysctl/vm.max_map_count": "sysctl vm.max_map_count=262144",
    "lost/sysctl/net.ipv4.ip_forward": "rm /etc/sysctl.d/kubernetes.conf",
    "lost/address/10.81.0.31/24": "ip address add 10.81.0.31/24 dev eth0",
    "lost/service/storage": f"{unit('storage')}; systemctl start storage",
}

# Only the comparison finds these.
LOST_WITHOUT_WARNING = {
    "lost/link/eth0": "ip link set eth0 mtu 9000",
    "lost/mount/logs": f"{disk('logs')}; echo '/var/logs.img /logs ext4 loop,ro 0 0' >>/etc/fstab",
}

# The defects of one group share a machine, and the plan must have exactly their codes.
OBSTACLES = [
    {
        "kernel-pinned": "echo GRUB_DEFAULT=saved >/etc/default/grub.d/saved.cfg; update-grub; grub-set-default '1>2'",
        "fstab-device-missing": "echo '/dev/sdz1 /gone ext4 defaults 0 2' >>/etc/fstab",
        "fstab-option": f"{disk('data')}; echo '/var/data.img /data ext4 loop,noatme 0 0' >>/etc/fstab",
        "swap-returns": "mkdir /var/lib/kubelet; touch /swap /var/lib/kubelet/config.yaml; "
        "echo '/swap none swap sw 0 0' >>/etc/fstab",
        "sshd/start": "echo 'PermitRootLogn no' >>/etc/ssh/sshd_config",
        "reboot-inhibited": "systemd-run systemd-inhibit --what=shutdown --who=flasher sleep infinity; "
        "until systemd-inhibit --list | grep flasher; do sleep 1; done",
    },
    {
        "kernel-pinned": "id=$(grub-probe --target=fs_uuid /); echo \"GRUB_DEFAULT='gnulinux-advanced-$id>"
        "gnulinux-$old-advanced-$id'\" >/etc/default/grub.d/pin.cfg; update-grub",
        "not-enabled/kubelet": f"{unit('kubelet')}; systemctl start kubelet",
        "not-enabled/containerd": "systemctl start containerd",
        "not-enabled/ssh": "systemctl disable ssh",
        "not-enabled/systemd-networkd": "systemctl disable systemd-networkd",
        "containerd/start": "echo '[broken' >>/etc/containerd/config.toml",
    },
    {
        "initrd-damaged": CUT_INITRD,
        "kernel-damaged": "truncate -s 5M /boot/vmlinuz-$new",
        "module-missing/labdisk": "tar -xf /opt/labdisk.tar -C /; echo labdisk >/etc/modules-load.d/labdisk.conf; "
        "modprobe labdisk",
        "module-missing/virtio_net": "rm /lib/modules/$new/kernel/drivers/net/virtio_net.ko",
        "sshd/login": "echo 'Port 2222' >>/etc/ssh/sshd_config",
        "network/start": "sed -i s/eth0/ens3/ /etc/systemd/network/lab.network",
        "default-target": "systemctl set-default rescue.target",
    },
    {
        "initrd-missing": "rm /boot/initrd.img-$new",
        "boot-entry": "sed -i 's/ root=[^ ]*/ root=UUID=0bad/' /boot/grub/grub.cfg",
        "module-missing/virtio_net": "echo blacklist virtio_net >/etc/modprobe.d/lab.conf",
        "sshd/login": "echo 'AllowUsers root' >>/etc/ssh/sshd_config",
        "network/address": "sed -i s/10.78.0.31/10.78.0.32/ /etc/systemd/network/lab.network",
        "starts-at-boot/selinux": "mkdir -p /etc/selinux; echo SELINUX=enforcing >/etc/selinux/config;"
        "echo 'echo Permissive' >/usr/sbin/getenforce; chmod +x /usr/sbin/getenforce",
        "starts-at-boot/firewalld": f"{unit('firewalld')}; systemctl enable firewalld",
        "no-way-back": "echo damaged >/boot/grub/grubenv",
    },
    {
        "initrd-damaged": "echo /etc/hostname | cpio -o -H newc | gzip >/boot/initrd.img-$new",
        "boot-entry": "sed -i 's/set timeout=1$/set timeout=-1/' /boot/grub/grub.cfg",
        "no-way-back": "rm /boot/initrd.img-$old",
        "crypttab/vault": "echo 'vault /dev/vda3 none luks' >/etc/crypttab",
        "sysctl/net.ipv4.ip_forward": "echo net.ipv4.ip_forward=0 >/etc/sysctl.d/zz.conf",
        "starts-at-boot/nftables": "systemctl enable --now nftables; "
        "nft add rule inet filter input ip saddr 10.78.0.1 accept; "
        "echo 'add rule inet filter input tcp dport 22 drop' | tee -a /etc/nftables.conf | nft --file -",
        "starts-at-boot/agent": f"{unit('agent')}; systemctl enable agent",
        "module-missing/vfat": "echo 'install vfat /bin/true' >/etc/modprobe.d/hardening.conf",
        "reboot-masked": "systemctl mask final.target",
        "firmware-entry": "efibootmgr --bootnext 0000",
        "fstab-device-missing": f"{disk('data')}; echo 'UUID=0bad /data ext4 defaults 0 0' >>/etc/fstab",
    },
]

OBSTACLES_OF_UPDATES = [
    {"update-kept-back": "rm /etc/apt/apt.conf.d/lab"},
    {"disk-full/boot": "fallocate -l $(($(stat -f -c '%f * %S' /boot) - 12000000)) /boot/old-kernels"},
]

# Each of these looks like a defect, and is none.
HARMLESS = f"""{disk('data')}
    printf '%s\\n' '/var/data.img /data ext4 loop,noatime,acl 0 0' 'LABEL=gone /mnt ext4 nofail,x-systemd.device-timeout=1' \
      >>/etc/fstab
    echo GRUB_DEFAULT=saved >/etc/default/grub.d/saved.cfg; update-grub; echo '# of the site' >/boot/grub/custom.cfg
    systemctl disable ssh.service; systemctl enable ssh.socket
    systemctl enable --now containerd; sysctl fs.aio-max-nr=1048576
    ctr containers create --rootfs / init sysctl -w fs.aio-max-nr=1048576
    insmod /opt/livepatch_1.ko; grep patched /proc/version
    dpkg --install /opt/molly-guard_*.deb"""

HUNG_NFS = """mkdir /export /nfs; echo '/export 127.0.0.1(rw,no_root_squash,fsid=0)' >/etc/exports
    systemctl start nfs-server; mount -t nfs4 -o hard 127.0.0.1:/ /nfs
    iptables -I INPUT -p tcp --dport 2049 -j DROP; setsid -f dd if=/dev/zero of=/nfs/file count=1 >/dev/null 2>&1"""


def in_initramfs(command: str, file: str = "scripts/init-top/ORDER") -> str:
    return (
        f"mkdir -p /tmp/more/$(dirname {file}); cd /tmp/more; echo '{command}' >{file}; "
        "truncate -s %4 /boot/initrd.img-$new; find . | cpio -o -H newc >>/boot/initrd.img-$new"
    )


HANG = in_initramfs("while :; do sleep 1000; done")

# Only a boot shows these. A waiver makes the check miss the initramfs.
BAD_KERNELS = {
    "panic": in_initramfs("echo c >/proc/sysrq-trigger"),
    "no-network": 'echo "install virtio_net [ \\$(uname -r) = $new ] || modprobe --ignore-install virtio_net" '
    ">/etc/modprobe.d/lab.conf",
    "cut-initramfs": CUT_INITRD,
}
