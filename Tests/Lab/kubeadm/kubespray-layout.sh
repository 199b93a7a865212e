# shellcheck shell=bash disable=SC2154  # lab.sh and folders.sh set $here and $cluster.
# The machines as Kubespray leaves them, for `lab.sh up --kubespray-layout`. The paths are those of Kubespray's
# roles/etcd/templates and roles/kubernetes/node/templates.

etcd_certificates=/etc/ssl/etcd/ssl

etcd_members() { nodes | grep -v ^worker-; }
address_of() { echo "10.78.0.$(cat "$cluster/nodes/$1/number")"; }

# issue_etcd_certificate NAME ADDRESSES
issue_etcd_certificate() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj "/CN=etcd-$1" \
    -CA ca.pem -CAkey ca-key.pem -addext basicConstraints=CA:FALSE -addext "subjectAltName=$2" \
    -keyout "$1-key.pem" -out "$1.pem"
}

# A member's certificate also has the machine's second address, because etcd checks the source of its peers.
make_etcd_certificates() (
  mkdir "$cluster/etcd-ssl"
  cd "$cluster/etcd-ssl" || exit
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj /CN=etcd-ca \
    -keyout ca-key.pem -out ca.pem
  for member in $(etcd_members); do
    number=$(cat "$cluster/nodes/$member/number")
    issue_etcd_certificate "member-$member" "IP:127.0.0.1,IP:10.78.0.$number,IP:10.78.0.1$number"
  done
  issue_etcd_certificate node-cp-1 DNS:cp-1
)

# install_unit MACHINE NAME SETTING...: writes and enables a service.
install_unit() {
  local units=$cluster/nodes/$1/upper/etc/systemd/system
  printf '%s\n' '[Service]' "${@:3}" Restart=always RestartSec=10 '[Install]' WantedBy=multi-user.target \
    >"$units/$2.service"
  mkdir -p "$units/multi-user.target.wants"
  ln -s "/etc/systemd/system/$2.service" "$units/multi-user.target.wants"
}

# install_etcd MACHINE: this is the etcd 3.4 of Debian 12, so that a case can upgrade it to the lab's 3.5.
install_etcd() {
  local disk=$cluster/nodes/$1/upper address member peers='' prefix
  address=$(address_of "$1")
  for member in $(etcd_members); do peers=$peers,$member=https://$(address_of "$member"):2380; done
  install -D --target-directory "$disk/usr/local/bin" /usr/bin/etcd /usr/bin/etcdctl
  install -D --mode 600 --target-directory "$disk$etcd_certificates" "$cluster"/etcd-ssl/*
  {
    printf 'ETCD_%s\n' "NAME=$1" DATA_DIR=/var/lib/etcd "INITIAL_CLUSTER=${peers#,}" PROXY=off UNSAFE_NO_FSYNC=true \
      ELECTION_TIMEOUT=5000 HEARTBEAT_INTERVAL=250 "ADVERTISE_CLIENT_URLS=https://$address:2379" \
      "LISTEN_CLIENT_URLS=https://$address:2379,https://127.0.0.1:2379" \
      {INITIAL_ADVERTISE,LISTEN}"_PEER_URLS=https://$address:2380"
    for prefix in ETCD ETCD_PEER; do
      printf '%s\n' "${prefix}_CLIENT_CERT_AUTH=true" "${prefix}_TRUSTED_CA_FILE=$etcd_certificates/ca.pem" \
        "${prefix}_CERT_FILE=$etcd_certificates/member-$1.pem" "${prefix}_KEY_FILE=$etcd_certificates/member-$1-key.pem"
    done
  } >"$disk/etc/etcd.env"
  install_unit "$1" etcd Type=notify EnvironmentFile=/etc/etcd.env ExecStart=/usr/local/bin/etcd
}

# install_kubernetes NODE PROGRAMS VERSION: the kubelet reads neither of the files that kubeadm writes for it, and a
# worker has no kubectl.
install_kubernetes() {
  local disk=$cluster/nodes/$1/upper
  install -D --target-directory "$disk/usr/local/bin" "$2"/{kubeadm,kubelet}
  [[ $1 == worker-* ]] || install "$2/kubectl" "$disk/usr/local/bin"
  mkdir -p "$disk/etc/kubernetes/manifests"
  cat >"$disk/etc/kubernetes/kubelet.env" <<ENV
KUBELET_HOSTNAME="--hostname-override=$1"
KUBELET_ARGS="--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \\
--config=/etc/kubernetes/kubelet-config.yaml \\
--kubeconfig=/etc/kubernetes/kubelet.conf"
ENV
  {
    kubelet_config "$3"
    printf '%s\n' 'staticPodPath: /etc/kubernetes/manifests' 'cgroupDriver: systemd' 'rotateCertificates: true' \
      'clusterDomain: cluster.local' 'clusterDNS: [10.96.0.10]' \
      'authentication: {x509: {clientCAFile: /etc/kubernetes/pki/ca.crt}}'
  } >"$disk/etc/kubernetes/kubelet-config.yaml"
  # shellcheck disable=SC2016  # systemd expands the variables.
  install_unit "$1" kubelet EnvironmentFile=-/etc/kubernetes/kubelet.env \
    'ExecStart=/usr/local/bin/kubelet $KUBELET_HOSTNAME $KUBELET_ARGS'
}

# install_kubespray_layout VERSION: adds the machine etcd-1, and writes etcd and Kubernetes to the disks.
install_kubespray_layout() {
  local machine programs
  "$here/../../../scripts/debian-packages.sh" etcd-server etcd-client openssl
  programs=$("$here/../kubernetes-programs.sh" "$1")
  install_system etcd-1 31
  make_etcd_certificates 2>"$cluster/openssl.log"
  for machine in $(etcd_members); do install_etcd "$machine"; done
  for machine in $(nodes | grep -v ^etcd-); do install_kubernetes "$machine" "$programs" "$1"; done
}

# Prints the key `etcd` of the ClusterConfiguration.
external_etcd_config() {
  local member urls=
  for member in $(etcd_members); do urls="$urls, \"https://$(address_of "$member"):2379\""; done
  printf '%s\n' etcd: '  external:' "    endpoints: [${urls#, }]" "    caFile: $etcd_certificates/ca.pem" \
    "    certFile: $etcd_certificates/node-cp-1.pem" "    keyFile: $etcd_certificates/node-cp-1-key.pem"
}
