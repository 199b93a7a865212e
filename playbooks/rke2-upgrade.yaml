# Upgrades RKE2 clusters, control plane first. The nodes need no internet access.
#
#   evenkeel plan upgrade --to v1.36.2+rke2r1 --playbook rke2-upgrade --input PACKAGES=/srv/rke2 --ssh --save plan.json
#   evenkeel run plan.json
#
# Give the full version. You may leave out the part after the +.
#
# Make a folder for each version on the way, such as /srv/rke2/v1.36.2+rke2r1, with these files of that release:
# - the archive `rke2.linux-amd64.tar.gz`, and `sha256sum-amd64.txt` (for ARM nodes `arm64` in place of `amd64`);
# - for nodes with RKE2 from RPM packages, in place of these: `rke2-common`, `rke2-server` and `rke2-agent`;
# - if the nodes cannot reach a registry, the images: `rke2-images*`.
#
# You can run it again after an interruption. Finished steps are skipped, or do no harm the second time. RKE2 may be
# restarted once more.
name: rke2-upgrade
description: upgrade RKE2 and its images to the target version
# The version in the files is compared with the target: use --to 1.36.2, not --to 1.36.
needsPatch: true

requires:
  purpose: upgrade
  distributions: [rke2]
  programs: [systemctl, sha256sum, tar, gzip]

include: [library/rancher-datastore.sh, library/rke2-rpm.sh]

inputs:
  PACKAGES:
    description: local directory with one subdirectory per version; uploaded to PACKAGE_DIR
  PACKAGE_DIR:
    description: node directory that holds or receives one subdirectory per version, or holds the files of one version
    default: /var/lib/evenkeel/packages
  ARCHIVE:
    description: archive name, as listed in the checksum file; the default depends on the node's architecture
    default: rke2.linux-amd64.tar.gz
  SUMS:
    description: checksum file name; the default depends on the node's architecture
    default: sha256sum-amd64.txt
  PREFIX:
    description: RKE2 install directory; used only if it cannot be determined from the unit
    default: /usr/local
  LOCK_WAIT:
    description: RPM installs only; seconds to wait for the package manager lock
    default: "120"
  SNAPSHOT_DIR:
    description: directory on the first server for datastore snapshots, or `none` if you back it up yourself
    default: /var/backups/evenkeel

stages:
  # Import the images on all nodes before the first drain. The first server upgrades the add-ons, which may run on any
  # node.
  - roles: [firstControlPlane, controlPlane, worker]
    preflight:
      - name: RKE2 can be replaced
        run: |
          find_installation rke2
          if is_from_rpm; then check_package_manager; else check_installation; fi
        timeout: 10m
      - name: the release is there and whole
        run: |
          find_installation rke2
          if is_from_rpm; then check_rke2_packages; else check_release; fi
        timeout: 10m
    prepare:
      - name: upload files
        check: test -z "$PACKAGES"
        upload: {folder: "${PACKAGES}", to: "${PACKAGE_DIR}"}
        timeout: 30m
      - name: verify the archive
        run: |
          find_installation rke2
          if is_from_rpm; then verify_rke2_packages; else verify_release; fi
      - name: stage images
        run: find_installation rke2; bring_image_archives
        timeout: 20m

  # The snapshot is a step, not a preparation, so that a new snapshot is taken before each minor version.
  - roles: [firstControlPlane]
    preflight:
      - name: a snapshot of the datastore can be taken
        run: find_installation rke2; check_datastore_snapshot
    prepare:
      - name: check datastore access
        run: find_installation rke2; prepare_datastore_snapshot
    steps:
      - name: take a snapshot of the datastore
        run: find_installation rke2; take_datastore_snapshot
        timeout: 20m
        retries: 2

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: replace the files
        check: |
          find_installation rke2
          has_new_program
          if is_from_rpm; then has_rke2_packages; fi
        run: |
          find_installation rke2
          if is_from_rpm; then install_rke2_packages; else replace_program; fi
        verify: find_installation rke2; has_new_program
        # The RPM packages restart RKE2.
        timeout: 20m
      # Containers keep running while RKE2 restarts.
      - name: restart RKE2
        run: find_installation rke2; systemctl daemon-reload; systemctl restart "$unit"
        verify: find_installation rke2; wait_until_stable "$unit"
        timeout: 15m
