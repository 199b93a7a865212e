# Upgrades kubeadm clusters from .deb or .rpm files, one minor at a time. The nodes need no internet access.
#
#   evenkeel plan upgrade --to 1.36.2 --playbook kubeadm-upgrade --input PACKAGES=/srv/packages --ssh --save plan.json
#   evenkeel run plan.json
#
# The nodes need the packages of kubeadm, kubelet and kubectl for each minor. Give them as a folder (PACKAGES) or as a
# .tar.gz file (BUNDLE), or copy them to PACKAGE_DIR yourself. The images come from your registry, or from archives in
# images/ beside the packages (`ctr images export`). The plan lists each file and image that is missing.
#
# With `plan upgrade --trial` the new version first behaves as the old one: see docs/upgrading.md.
# You can run it again after an interruption. Finished steps are skipped, or do no harm the second time.
name: kubeadm-upgrade
description: upgrade kubeadm, kubelet and kubectl to the target version
# The files have the full version in their names: use --to 1.36.2, not --to 1.36.
needsPatch: true

requires:
  purpose: upgrade
  distributions: [kubeadm]
  systems: [debian, rhel, suse]
  programs: [systemctl, unshare, apt-get|dnf|zypper]

include: [library/etcd.sh, library/kubelet-trial.sh, library/control-plane-trial.sh, library/check-group.sh]

inputs:
  PACKAGES:
    description: local directory with the packages and images/*.tar; uploaded to PACKAGE_DIR
  BUNDLE:
    description: the same content as a single local .tar.gz file
  PACKAGE_DIR:
    description: node directory that holds or receives the kubeadm, kubelet and kubectl packages
    default: /var/lib/evenkeel/packages
  EXTRA:
    description: extra files in that directory to install, space-separated, for example cri-tools_1.36.0-1.1_amd64.deb
  PATCHES:
    description: directory on every node with kubeadm patches for the static pods and the kubelet
  IGNORE_CHECKS:
    description: kubeadm checks to ignore, as in --ignore-preflight-errors, for example SystemVerification
  FREE_MIB:
    description: disk space required for images, in MiB
    default: "2000"
  SNAPSHOT_DIR:
    description: directory on the first control-plane node for etcd snapshots, or `none` if you back up etcd yourself
    default: /var/backups/evenkeel
  ALLOW_GATES:
    description: upgrades with rollback only; `yes` confirms that your feature gates exist in both versions
    default: "no"
  LOCK_WAIT:
    description: seconds to wait for the package manager lock
    default: "120"

stages:
  - roles: [firstControlPlane, controlPlane, worker]
    preflight:
      - name: the machine can be upgraded
        run: |
          begin_check_group
          reuse_unchanged_checks
          run_check 'the packages can be installed' check_packages
          run_check 'the new kubelet would start' 'check_kubelet; try_new_kubelet'
          run_check 'kubeadm accepts the upgrade' check_kubeadm
          run_check 'the images can be had' check_images
          run_check 'no setting is lost' 'view_packages; check_kept_settings'
          [ "$ROLE" = worker ] || run_check 'the static pods and certificates can be replaced' try_control_plane
        timeout: 30m
    prepare:
      - name: upload the bundle
        check: test -z "$BUNDLE"
        upload: {file: "${BUNDLE}", to: "${PACKAGE_DIR}/bundle.tar.gz"}
        run: unpack_bundle
        undo: remove_bundle
        timeout: 20m
      - name: stage packages
        check: test -z "$PACKAGES"
        upload: {folder: "${PACKAGES}", to: "${PACKAGE_DIR}"}
        timeout: 20m
      - name: stage images
        run: bring_images
        timeout: 30m
        retries: 2

  # The snapshot is a step, not a preparation, so that a new snapshot is taken before each minor version.
  - roles: [firstControlPlane]
    preflight:
      - {name: an etcd snapshot can be taken, run: check_etcd_snapshot}
    prepare:
      - {name: check etcd access, run: prepare_etcd_snapshot}
    steps:
      - {name: take an etcd snapshot, run: take_etcd_snapshot, timeout: 20m, retries: 2}

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: install kubeadm
        check: has_new_kubeadm
        run: install_new kubeadm
        verify: has_new_kubeadm

  - roles: [firstControlPlane, controlPlane]
    steps:
      # Sets --emulated-version for a trial, and removes it for all other upgrades.
      - name: set the emulated version
        check: is_emulation_right
        run: set_emulation
      # The first node runs `kubeadm upgrade apply`, and the others `kubeadm upgrade node`. The last one also upgrades
      # CoreDNS and kube-proxy.
      - name: upgrade the control plane
        check: is_control_plane_upgraded
        run: upgrade_control_plane
        verify: is_api_ready
        timeout: 20m

  - roles: [worker]
    steps:
      - name: upgrade the kubelet config
        run: kubeadm_upgrade kubeadm

  # A kubelet must not be newer than the API servers' emulated version. So kubelets are upgraded only after a trial is
  # confirmed.
  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: install kubelet and kubectl
        check: is_trial_or_rollback || has_new_kubelet
        run: install_new kubelet kubectl
        verify: has_new_kubelet
      - name: restart kubelet
        check: is_trial_or_rollback
        run: |
          hold_packages kubeadm kubelet kubectl
          remove_unknown_kubelet_flags
          systemctl daemon-reload
          systemctl restart kubelet
        verify: wait_until_stable kubelet
