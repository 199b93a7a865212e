/// The files of the `playbooks/` folder, embedded in the executable.
package enum BuiltInPlaybooks {
    /// The paths of all files, relative to `playbooks/`, sorted.
    package static var paths: [String] { files.keys.sorted() }

    /// The playbook names that `--playbook` accepts, sorted.
    package static var names: [String] {
        paths.filter { $0.hasSuffix(".yaml") }.map { String($0.dropLast(5)) }.sorted()
    }

    /// Returns the content of a built-in file. Nil if there is no such file.
    ///
    /// - Parameter path: a path relative to `playbooks/`, or the name of a playbook.
    package static func text(of path: String) -> String? {
        (files[path] ?? files["\(path).yaml"]).map { String(decoding: $0, as: UTF8.self) }
    }

    private static let files: [String: [UInt8]] = [
        "ansible.yaml": PackageResources.ansible_yaml,
        "containerd-upgrade.yaml": PackageResources.containerd_upgrade_yaml,
        "docker-upgrade.yaml": PackageResources.docker_upgrade_yaml,
        "k0s-upgrade.yaml": PackageResources.k0s_upgrade_yaml,
        "k3s-upgrade.yaml": PackageResources.k3s_upgrade_yaml,
        "kernel-reboot.yaml": PackageResources.kernel_reboot_yaml,
        "kubeadm-renew-certificates.yaml": PackageResources.kubeadm_renew_certificates_yaml,
        "kubeadm-upgrade.yaml": PackageResources.kubeadm_upgrade_yaml,
        "kubeadm-upgrade-binaries.yaml": PackageResources.kubeadm_upgrade_binaries_yaml,
        "kubeadm-upgrade-bundle.yaml": PackageResources.kubeadm_upgrade_bundle_yaml,
        "kubeadm-upgrade-helm.yaml": PackageResources.kubeadm_upgrade_helm_yaml,
        "kubeadm-upgrade-rpm.yaml": PackageResources.kubeadm_upgrade_rpm_yaml,
        "kubeadm-upgrade-two-step.yaml": PackageResources.kubeadm_upgrade_two_step_yaml,
        "kubespray-upgrade.yaml": PackageResources.kubespray_upgrade_yaml,
        "node-replace.yaml": PackageResources.node_replace_yaml,
        "os-patch.yaml": PackageResources.os_patch_yaml,
        "os-patch-rpm.yaml": PackageResources.os_patch_rpm_yaml,
        "rke2-upgrade.yaml": PackageResources.rke2_upgrade_yaml,
        "service-reboot.yaml": PackageResources.service_reboot_yaml,
        "talos-patch.yaml": PackageResources.talos_patch_yaml,
        "talos-upgrade.yaml": PackageResources.talos_upgrade_yaml,
        "library/ansible.sh": PackageResources.ansible_sh,
        "library/apt.sh": PackageResources.apt_sh,
        "library/certificate-checks.sh": PackageResources.certificate_checks_sh,
        "library/certificates.sh": PackageResources.certificates_sh,
        "library/control-plane-checks.sh": PackageResources.control_plane_checks_sh,
        "library/etcd.sh": PackageResources.etcd_sh,
        "library/etcd-binaries.sh": PackageResources.etcd_binaries_sh,
        "library/files.sh": PackageResources.files_sh,
        "library/helm.sh": PackageResources.helm_sh,
        "library/images.sh": PackageResources.images_sh,
        "library/k0s.sh": PackageResources.k0s_sh,
        "library/k0s-backup.sh": PackageResources.k0s_backup_sh,
        "library/kubeadm.sh": PackageResources.kubeadm_sh,
        "library/kubeadm-binaries.sh": PackageResources.kubeadm_binaries_sh,
        "library/kubeadm-checks.sh": PackageResources.kubeadm_checks_sh,
        "library/kubeadm-join.sh": PackageResources.kubeadm_join_sh,
        "library/kubeadm-settings.sh": PackageResources.kubeadm_settings_sh,
        "library/kubelet-checks.sh": PackageResources.kubelet_checks_sh,
        "library/kubespray.sh": PackageResources.kubespray_sh,
        "library/packages.sh": PackageResources.packages_sh,
        "library/preflight.sh": PackageResources.preflight_sh,
        "library/rancher.sh": PackageResources.rancher_sh,
        "library/rancher-datastore.sh": PackageResources.rancher_datastore_sh,
        "library/reboot.sh": PackageResources.reboot_sh,
        "library/rke2-rpm.sh": PackageResources.rke2_rpm_sh,
        "library/rpm.sh": PackageResources.rpm_sh,
        "library/runtimes.sh": PackageResources.runtimes_sh,
        "library/services.sh": PackageResources.services_sh,
        "library/settings.sh": PackageResources.settings_sh,
        "library/static-pods.sh": PackageResources.static_pods_sh,
        "library/talos.sh": PackageResources.talos_sh,
        "library/talos-kubernetes.sh": PackageResources.talos_kubernetes_sh,
        "library/talos-system.sh": PackageResources.talos_system_sh,
        "library/updates.sh": PackageResources.updates_sh,
    ]
}
