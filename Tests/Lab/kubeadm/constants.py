"""The versions, options and paths that several cases use."""

OLDEST, OLD, NEW = "1.32.3", "1.33.4", "1.34.3"
# Kubernetes 1.34 brings etcd 3.6, and no kubeadm 1.33 brings the etcd 3.5.26 that should come before it.
ETCD_WAIVER = ("--waive", "version-note members-older-than-3.5.26 until 2099-12-31: the lab stays on etcd 3.5")
WORKERS = ("--selector", "!node-role.kubernetes.io/control-plane")
KUBELET_FLAGS = "/var/lib/kubelet/kubeadm-flags.env"
