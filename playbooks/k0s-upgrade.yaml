# Upgrades k0s clusters, controllers first. The machines need no internet access.
#
#   evenkeel plan upgrade --to v1.36.2+k0s.0 --playbook k0s-upgrade --input PACKAGES=/srv/k0s --ssh --save plan.json
#   evenkeel run plan.json
#
# Give the full version. You may leave out the part after the +. Controllers that run no kubelet are not Nodes: list them
# under `machines` in the config file, with the role `controller`.
#
# Make a folder for each version on the way, such as /srv/k0s/v1.36.2+k0s.0, with these files of that release:
# - the binary `k0s-v1.36.2+k0s.0-amd64`, and `sha256sums.txt`;
# - if the nodes cannot reach a registry, the images: `k0s-airgap-bundle-*`.
#
# You can run it again after an interruption. Finished steps are skipped, or do no harm the second time.
name: k0s-upgrade
description: upgrade the k0s binary and images to the target version
# The version in the files is compared with the target: use --to 1.36.2, not --to 1.36.
needsPatch: true

requires:
  purpose: upgrade
  distributions: [k0s]
  programs: [systemctl, sha256sum, tar, gzip, cmp]

include: [library/k0s-backup.sh]

inputs:
  PACKAGES:
    description: local directory with one subdirectory per version; uploaded to PACKAGE_DIR
  PACKAGE_DIR:
    description: node directory that holds or receives one subdirectory per version, or holds the files of one version
    default: /var/lib/evenkeel/packages
  SNAPSHOT_DIR:
    description: backup directory on the controllers, or `none` if you back up the cluster yourself
    default: /var/backups/evenkeel

stages:
  # Import the images on all nodes before the first drain. A new controller upgrades the add-ons, which may run on any
  # node.
  - roles: [controller, firstControlPlane, controlPlane, worker]
    preflight:
      - name: k0s can be replaced
        run: find_k0s; check_k0s_installation
      - name: the release is there and whole
        run: find_k0s; check_k0s_release
        timeout: 10m
    prepare:
      - name: upload files
        check: test -z "$PACKAGES"
        upload: {folder: "${PACKAGES}", to: "${PACKAGE_DIR}"}
        timeout: 30m
      - name: verify the binary
        check: find_k0s; has_new_k0s
        run: find_k0s; verify_k0s_release
      - name: stage images
        check: find_k0s; has_new_k0s
        run: find_k0s; bring_k0s_bundle
        timeout: 30m

  # The backup is a step, not a preparation, so that a new one is made before each minor version. An external
  # controller does not know whether it is the first, so each of them makes one.
  - roles: [controller, firstControlPlane]
    preflight:
      - name: a backup can be made
        run: find_k0s; check_k0s_backup
    prepare:
      - name: check datastore access
        run: find_k0s; prepare_k0s_backup
    steps:
      - name: back up k0s
        check: find_k0s; has_new_k0s
        run: find_k0s; back_up_k0s
        timeout: 20m
        retries: 2

  - roles: [controller, firstControlPlane, controlPlane, worker]
    steps:
      - name: replace the binary
        check: find_k0s; has_new_k0s
        run: find_k0s; replace_k0s
        verify: find_k0s; has_new_k0s
        timeout: 10m
      - name: restart k0s
        check: find_k0s; test -z "$(k0s_unready_reason)"
        run: find_k0s; systemctl restart "$unit"
        verify: find_k0s; wait_for_k0s
        timeout: 20m
