// The files of the folder `playbooks/`. A test fails if one is missing here.
#include "embedded-files.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const EmbeddedPlaybookFile files[] = {
    {"ansible.yaml", (const unsigned char[]){
#embed "../../../playbooks/ansible.yaml" suffix(, 0)
    }},
    {"containerd-upgrade.yaml", (const unsigned char[]){
#embed "../../../playbooks/containerd-upgrade.yaml" suffix(, 0)
    }},
    {"docker-upgrade.yaml", (const unsigned char[]){
#embed "../../../playbooks/docker-upgrade.yaml" suffix(, 0)
    }},
    {"k0s-upgrade.yaml", (const unsigned char[]){
#embed "../../../playbooks/k0s-upgrade.yaml" suffix(, 0)
    }},
    {"k3s-upgrade.yaml", (const unsigned char[]){
#embed "../../../playbooks/k3s-upgrade.yaml" suffix(, 0)
    }},
    {"kernel-reboot.yaml", (const unsigned char[]){
#embed "../../../playbooks/kernel-reboot.yaml" suffix(, 0)
    }},
    {"kubeadm-renew-certificates.yaml", (const unsigned char[]){
#embed "../../../playbooks/kubeadm-renew-certificates.yaml" suffix(, 0)
    }},
    {"kubeadm-upgrade-binaries.yaml", (const unsigned char[]){
#embed "../../../playbooks/kubeadm-upgrade-binaries.yaml" suffix(, 0)
    }},
    {"kubeadm-upgrade-bundle.yaml", (const unsigned char[]){
#embed "../../../playbooks/kubeadm-upgrade-bundle.yaml" suffix(, 0)
    }},
    {"kubeadm-upgrade-helm.yaml", (const unsigned char[]){
#embed "../../../playbooks/kubeadm-upgrade-helm.yaml" suffix(, 0)
    }},
    {"kubeadm-upgrade.yaml", (const unsigned char[]){
#embed "../../../playbooks/kubeadm-upgrade.yaml" suffix(, 0)
    }},
    {"kubespray-upgrade.yaml", (const unsigned char[]){
#embed "../../../playbooks/kubespray-upgrade.yaml" suffix(, 0)
    }},
    {"node-replace.yaml", (const unsigned char[]){
#embed "../../../playbooks/node-replace.yaml" suffix(, 0)
    }},
    {"os-patch.yaml", (const unsigned char[]){
#embed "../../../playbooks/os-patch.yaml" suffix(, 0)
    }},
    {"rke2-upgrade.yaml", (const unsigned char[]){
#embed "../../../playbooks/rke2-upgrade.yaml" suffix(, 0)
    }},
    {"service-reboot.yaml", (const unsigned char[]){
#embed "../../../playbooks/service-reboot.yaml" suffix(, 0)
    }},
    {"talos-patch.yaml", (const unsigned char[]){
#embed "../../../playbooks/talos-patch.yaml" suffix(, 0)
    }},
    {"talos-upgrade.yaml", (const unsigned char[]){
#embed "../../../playbooks/talos-upgrade.yaml" suffix(, 0)
    }},
    {"library/ansible.sh", (const unsigned char[]){
#embed "../../../playbooks/library/ansible.sh" suffix(, 0)
    }},
    {"library/apt.sh", (const unsigned char[]){
#embed "../../../playbooks/library/apt.sh" suffix(, 0)
    }},
    {"library/boot-checks.sh", (const unsigned char[]){
#embed "../../../playbooks/library/boot-checks.sh" suffix(, 0)
    }},
    {"library/boot-firewall.sh", (const unsigned char[]){
#embed "../../../playbooks/library/boot-firewall.sh" suffix(, 0)
    }},
    {"library/boot-network.sh", (const unsigned char[]){
#embed "../../../playbooks/library/boot-network.sh" suffix(, 0)
    }},
    {"library/boot-units.sh", (const unsigned char[]){
#embed "../../../playbooks/library/boot-units.sh" suffix(, 0)
    }},
    {"library/certificate-checks.sh", (const unsigned char[]){
#embed "../../../playbooks/library/certificate-checks.sh" suffix(, 0)
    }},
    {"library/certificates.sh", (const unsigned char[]){
#embed "../../../playbooks/library/certificates.sh" suffix(, 0)
    }},
    {"library/check-group.sh", (const unsigned char[]){
#embed "../../../playbooks/library/check-group.sh" suffix(, 0)
    }},
    {"library/connect.pl", (const unsigned char[]){
#embed "../../../playbooks/library/connect.pl" suffix(, 0)
    }},
    {"library/connect.py", (const unsigned char[]){
#embed "../../../playbooks/library/connect.py" suffix(, 0)
    }},
    {"library/connections-in-use.sh", (const unsigned char[]){
#embed "../../../playbooks/library/connections-in-use.sh" suffix(, 0)
    }},
    {"library/connections.sh", (const unsigned char[]){
#embed "../../../playbooks/library/connections.sh" suffix(, 0)
    }},
    {"library/control-plane-checks.sh", (const unsigned char[]){
#embed "../../../playbooks/library/control-plane-checks.sh" suffix(, 0)
    }},
    {"library/control-plane-trial.sh", (const unsigned char[]){
#embed "../../../playbooks/library/control-plane-trial.sh" suffix(, 0)
    }},
    {"library/etcd-binaries.sh", (const unsigned char[]){
#embed "../../../playbooks/library/etcd-binaries.sh" suffix(, 0)
    }},
    {"library/etcd.sh", (const unsigned char[]){
#embed "../../../playbooks/library/etcd.sh" suffix(, 0)
    }},
    {"library/files.sh", (const unsigned char[]){
#embed "../../../playbooks/library/files.sh" suffix(, 0)
    }},
    {"library/grub.sh", (const unsigned char[]){
#embed "../../../playbooks/library/grub.sh" suffix(, 0)
    }},
    {"library/helm.sh", (const unsigned char[]){
#embed "../../../playbooks/library/helm.sh" suffix(, 0)
    }},
    {"library/images.sh", (const unsigned char[]){
#embed "../../../playbooks/library/images.sh" suffix(, 0)
    }},
    {"library/in-place-checks.sh", (const unsigned char[]){
#embed "../../../playbooks/library/in-place-checks.sh" suffix(, 0)
    }},
    {"library/in-place.sh", (const unsigned char[]){
#embed "../../../playbooks/library/in-place.sh" suffix(, 0)
    }},
    {"library/k0s-backup.sh", (const unsigned char[]){
#embed "../../../playbooks/library/k0s-backup.sh" suffix(, 0)
    }},
    {"library/k0s.sh", (const unsigned char[]){
#embed "../../../playbooks/library/k0s.sh" suffix(, 0)
    }},
    {"library/kernel-checks.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kernel-checks.sh" suffix(, 0)
    }},
    {"library/kexec.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kexec.sh" suffix(, 0)
    }},
    {"library/kubeadm-binaries.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kubeadm-binaries.sh" suffix(, 0)
    }},
    {"library/kubeadm-checks.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kubeadm-checks.sh" suffix(, 0)
    }},
    {"library/kubeadm-join.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kubeadm-join.sh" suffix(, 0)
    }},
    {"library/kubeadm-settings.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kubeadm-settings.sh" suffix(, 0)
    }},
    {"library/kubeadm.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kubeadm.sh" suffix(, 0)
    }},
    {"library/kubelet-checks.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kubelet-checks.sh" suffix(, 0)
    }},
    {"library/kubelet-trial.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kubelet-trial.sh" suffix(, 0)
    }},
    {"library/kubespray.sh", (const unsigned char[]){
#embed "../../../playbooks/library/kubespray.sh" suffix(, 0)
    }},
    {"library/machine-state.sh", (const unsigned char[]){
#embed "../../../playbooks/library/machine-state.sh" suffix(, 0)
    }},
    {"library/old-kernels.sh", (const unsigned char[]){
#embed "../../../playbooks/library/old-kernels.sh" suffix(, 0)
    }},
    {"library/own-servers.sh", (const unsigned char[]){
#embed "../../../playbooks/library/own-servers.sh" suffix(, 0)
    }},
    {"library/packages.sh", (const unsigned char[]){
#embed "../../../playbooks/library/packages.sh" suffix(, 0)
    }},
    {"library/pending-updates.sh", (const unsigned char[]){
#embed "../../../playbooks/library/pending-updates.sh" suffix(, 0)
    }},
    {"library/pod-environment.sh", (const unsigned char[]){
#embed "../../../playbooks/library/pod-environment.sh" suffix(, 0)
    }},
    {"library/preflight.sh", (const unsigned char[]){
#embed "../../../playbooks/library/preflight.sh" suffix(, 0)
    }},
    {"library/rancher-datastore.sh", (const unsigned char[]){
#embed "../../../playbooks/library/rancher-datastore.sh" suffix(, 0)
    }},
    {"library/rancher.sh", (const unsigned char[]){
#embed "../../../playbooks/library/rancher.sh" suffix(, 0)
    }},
    {"library/reboot.sh", (const unsigned char[]){
#embed "../../../playbooks/library/reboot.sh" suffix(, 0)
    }},
    {"library/repack.sh", (const unsigned char[]){
#embed "../../../playbooks/library/repack.sh" suffix(, 0)
    }},
    {"library/rke2-rpm.sh", (const unsigned char[]){
#embed "../../../playbooks/library/rke2-rpm.sh" suffix(, 0)
    }},
    {"library/rpm.sh", (const unsigned char[]){
#embed "../../../playbooks/library/rpm.sh" suffix(, 0)
    }},
    {"library/runtimes.sh", (const unsigned char[]){
#embed "../../../playbooks/library/runtimes.sh" suffix(, 0)
    }},
    {"library/scheduled-jobs.sh", (const unsigned char[]){
#embed "../../../playbooks/library/scheduled-jobs.sh" suffix(, 0)
    }},
    {"library/selection.sh", (const unsigned char[]){
#embed "../../../playbooks/library/selection.sh" suffix(, 0)
    }},
    {"library/self-updates.sh", (const unsigned char[]){
#embed "../../../playbooks/library/self-updates.sh" suffix(, 0)
    }},
    {"library/services.sh", (const unsigned char[]){
#embed "../../../playbooks/library/services.sh" suffix(, 0)
    }},
    {"library/static-pods.sh", (const unsigned char[]){
#embed "../../../playbooks/library/static-pods.sh" suffix(, 0)
    }},
    {"library/talos-kubernetes.sh", (const unsigned char[]){
#embed "../../../playbooks/library/talos-kubernetes.sh" suffix(, 0)
    }},
    {"library/talos-system.sh", (const unsigned char[]){
#embed "../../../playbooks/library/talos-system.sh" suffix(, 0)
    }},
    {"library/talos.sh", (const unsigned char[]){
#embed "../../../playbooks/library/talos.sh" suffix(, 0)
    }},
    {"library/trial-boot.sh", (const unsigned char[]){
#embed "../../../playbooks/library/trial-boot.sh" suffix(, 0)
    }},
    {"library/trial-countdown.sh", (const unsigned char[]){
#embed "../../../playbooks/library/trial-countdown.sh" suffix(, 0)
    }},
    {"library/updates.sh", (const unsigned char[]){
#embed "../../../playbooks/library/updates.sh" suffix(, 0)
    }},
    {"library/way-back.sh", (const unsigned char[]){
#embed "../../../playbooks/library/way-back.sh" suffix(, 0)
    }},
};

const EmbeddedPlaybookFile *const embedded_playbook_files = files;
const size_t embedded_playbook_file_count = sizeof files / sizeof files[0];
