# Upgrades k3s clusters, control plane first. The nodes need no internet access.
#
#   evenkeel plan upgrade --to v1.36.2+k3s1 --playbook k3s-upgrade --input PACKAGES=/srv/k3s --ssh --save plan.json
#   evenkeel run plan.json
#
# Give the full version. You may leave out the part after the +.
#
# Make a folder for each version on the way, such as /srv/k3s/v1.36.2+k3s1, with these files of that release:
# - the binary `k3s`, and `sha256sum-amd64.txt` (for ARM nodes `k3s-arm64` and `sha256sum-arm64.txt`);
# - if the nodes cannot reach a registry, the images: `k3s-airgap-images-*`.
#
# Before an upgrade to 1.32 or later, bring all nodes to v1.31.5 or later (v1.30.9, v1.29.13). An older agent gives new
# pods no network if it restarts beside a server of 1.32 (github.com/k3s-io/k3s/issues/11551).
#
# You can run it again after an interruption. Finished steps are skipped, or do no harm the second time. k3s may be
# restarted once more.
name: k3s-upgrade
description: upgrade the k3s binary and images to the target version
# The version in the files is compared with the target: use --to 1.36.2, not --to 1.36.
needsPatch: true

requires:
  purpose: upgrade
  distributions: [k3s]
  programs: [systemctl, sha256sum]

include: [library/rancher-datastore.sh]

inputs:
  PACKAGES:
    description: local directory with one subdirectory per version; uploaded to PACKAGE_DIR
  PACKAGE_DIR:
    description: node directory that holds or receives one subdirectory per version, or holds the files of one version
    default: /var/lib/evenkeel/packages
  BINARY:
    description: binary name, as listed in the checksum file; the default depends on the node's architecture
    default: k3s
  SUMS:
    description: checksum file name; the default depends on the node's architecture
    default: sha256sum-amd64.txt
  SNAPSHOT_DIR:
    description: directory on the first server for datastore snapshots, or `none` if you back it up yourself
    default: /var/backups/evenkeel

stages:
  # Import the images on all nodes before the first drain. The first server upgrades the add-ons, which may run on any
  # node.
  - roles: [firstControlPlane, controlPlane, worker]
    preflight:
      - name: k3s can be replaced
        run: find_installation k3s; check_installation
      - name: the release is there and whole
        run: find_installation k3s; check_release
        timeout: 10m
    prepare:
      - name: upload files
        check: test -z "$PACKAGES"
        upload: {folder: "${PACKAGES}", to: "${PACKAGE_DIR}"}
        timeout: 30m
      - name: verify the binary
        run: find_installation k3s; verify_release
      - name: stage images
        run: find_installation k3s; bring_image_archives
        timeout: 20m

  # The snapshot is a step, not a preparation, so that a new snapshot is taken before each minor version.
  - roles: [firstControlPlane]
    preflight:
      - name: a snapshot of the datastore can be taken
        run: find_installation k3s; check_datastore_snapshot
    prepare:
      - name: check datastore access
        run: find_installation k3s; prepare_datastore_snapshot
    steps:
      - name: take a snapshot of the datastore
        run: find_installation k3s; take_datastore_snapshot
        timeout: 20m
        retries: 2

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: replace the binary
        check: find_installation k3s; has_new_program
        run: find_installation k3s; replace_program
        verify: find_installation k3s; has_new_program
        timeout: 10m
      # Containers keep running while k3s restarts.
      - name: restart k3s
        run: find_installation k3s; systemctl restart "$unit"
        verify: find_installation k3s; wait_until_stable "$unit"
        timeout: 10m
