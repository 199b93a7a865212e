# Upgrades kubeadm clusters whose kubeadm, kubelet and kubectl are plain files, as KubeKey, Sealos and Kubespray install
# them. The files are replaced where they are. The nodes need no internet access.
#
#   evenkeel plan upgrade --to 1.36.2 --playbook kubeadm-upgrade-binaries --input PACKAGES=/srv/kubernetes --ssh \
#     --save plan.json
#   evenkeel run plan.json
#
# Make a folder for each version on the way, such as /srv/kubernetes/v1.36.2/amd64, with kubeadm, kubelet and kubectl.
# If it also has etcd, an etcd that runs as a service is replaced too. The images come from your registry, or from
# archives in /srv/kubernetes/images. See docs/distributions.md.
#
# You can run it again after an interruption. Finished steps are skipped, or do no harm the second time.
name: kubeadm-upgrade-binaries
description: upgrade kubeadm, kubelet, kubectl and etcd to the target version, as plain binaries
# The folders have the full version as their names: use --to 1.36.2, not --to 1.36.
needsPatch: true

requires:
  purpose: upgrade
  distributions: [kubeadm]
  programs: [systemctl, unshare, sha256sum]

include: [library/etcd-binaries.sh, library/kubelet-trial.sh, library/control-plane-trial.sh, library/check-group.sh]

inputs:
  PACKAGES:
    description: local directory with one subdirectory per version, and images/*.tar; uploaded to PACKAGE_DIR
  PACKAGE_DIR:
    description: node directory that holds or receives one subdirectory per version
    default: /var/lib/evenkeel/binaries
  PATCHES:
    description: directory on every node with kubeadm patches for the static pods and the kubelet
  IGNORE_CHECKS:
    description: kubeadm checks to ignore, as in --ignore-preflight-errors, for example SystemVerification
  FREE_MIB:
    description: disk space required for images, in MiB
    default: "2000"
  SNAPSHOT_DIR:
    description: directory for etcd snapshots on the first control-plane node and on etcd hosts, or `none`
    default: /var/backups/evenkeel
  ALLOW_GATES:
    description: upgrades with rollback only; `yes` confirms that your feature gates exist in both versions
    default: "no"

stages:
  - roles: [etcd, firstControlPlane, controlPlane, worker]
    preflight:
      - {name: etcd can be replaced, run: find_binaries; check_new_etcd}
    prepare:
      - name: upload files
        check: test -z "$PACKAGES"
        upload: {folder: "${PACKAGES}", to: "${PACKAGE_DIR}"}
        timeout: 30m

  - roles: [firstControlPlane, controlPlane, worker]
    preflight:
      - name: the machine can be upgraded
        run: |
          find_binaries
          begin_check_group
          run_check 'the new programs are there and run' check_new_binaries
          run_check 'the programs can be replaced and the kubelet would start' 'check_installed_binaries; try_new_kubelet'
          run_check 'kubeadm accepts the upgrade' check_kubeadm
          run_check 'the images can be had' check_images
          run_check 'no setting is lost' 'view_packages; check_kept_settings'
          [ "$ROLE" = worker ] || run_check 'the static pods and certificates can be replaced' try_control_plane
        timeout: 30m
    prepare:
      - {name: stage images, run: find_binaries; bring_images, timeout: 30m, retries: 2}

  # The snapshot is a step, not a preparation, so that a new snapshot is taken before each minor version.
  - roles: [firstControlPlane]
    preflight:
      - {name: an etcd snapshot can be taken, run: find_binaries; check_etcd_snapshot}
    prepare:
      - {name: check etcd access, run: find_binaries; prepare_etcd_snapshot}
    steps:
      - {name: take an etcd snapshot, run: find_binaries; take_etcd_snapshot, timeout: 20m, retries: 2}

  # These machines come before the first control-plane node, so they cannot rely on its snapshot.
  - roles: [etcd]
    steps:
      - {name: take an etcd snapshot, check: has_new_etcd, run: take_etcd_snapshot, timeout: 20m, retries: 2}

  - roles: [etcd, firstControlPlane, controlPlane]
    steps:
      - name: replace etcd
        check: has_new_etcd
        run: find_binaries; replace_etcd
        verify: has_new_etcd
        undo: find_binaries; restore_etcd
        timeout: 10m

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: replace kubeadm
        check: find_binaries; has_new_binaries kubeadm
        run: find_binaries; install_binaries kubeadm
        verify: find_binaries; has_new_binaries kubeadm

  # From here on, kubeadm-upgrade.yaml has the same steps, and explains them.
  - roles: [firstControlPlane, controlPlane]
    steps:
      - name: set the emulated version
        check: find_binaries; is_emulation_right
        run: find_binaries; set_emulation
      - name: upgrade the control plane
        check: find_binaries; is_control_plane_upgraded
        run: find_binaries; upgrade_control_plane
        verify: find_binaries; is_api_ready
        timeout: 20m

  - roles: [worker]
    steps:
      - name: upgrade the kubelet config
        run: find_binaries; kubeadm_upgrade kubeadm

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: replace kubelet and kubectl
        check: find_binaries; is_trial_or_rollback || has_new_binaries kubelet kubectl
        run: find_binaries; install_binaries kubelet kubectl
        verify: find_binaries; has_new_binaries kubelet kubectl
      - name: restart kubelet
        check: is_trial_or_rollback
        run: |
          find_binaries
          remove_unknown_kubelet_flags
          systemctl daemon-reload
          systemctl restart kubelet
        verify: wait_until_stable kubelet
