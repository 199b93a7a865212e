# Installs operating system updates from a folder of .deb or .rpm files, and reboots if needed.
#
#   evenkeel plan maintenance --playbook service-reboot --input PACKAGES=/srv/updates --ssh --save plan.json
#   evenkeel run plan.json
#
# For nodes without a package source. Evenkeel sends the folder PACKAGES to the nodes. Without that input, the files
# must be in PACKAGE_DIR already, and nodes that have all of them installed are not drained.
#
# A node gets newer versions of its own packages and of its kernel, and what these need. So one folder can serve several
# kinds of machines. Packages on hold and those of Kubernetes stay as they are.
# A node gets the versions that the plan lists. `undo` installs those that it had before.
# You can run it again after an interruption.
name: service-reboot
description: install OS updates from a directory, and reboot if required

requires:
  purpose: maintenance
  systems: [debian, rhel, suse]
  programs: [apt-get|dnf|zypper]

include: [library/way-back.sh]

inputs:
  PACKAGES:
    description: local directory with .deb or .rpm files
  PACKAGE_DIR:
    description: node directory that holds the files, or receives them from PACKAGES
    default: /var/lib/evenkeel/packages
  LOCK_WAIT:
    description: seconds to wait for the package manager lock
    default: "120"
  TRIAL_BOOT:
    description: trial-boot a new kernel with rollback; yes, no, or how long to wait for Evenkeel, such as 8m
    default: "yes"

# The files of PACKAGES are not on the node yet, so every node may need them.
needed: test -n "$PACKAGES" || answer_whether_needed updates_from_folder

# A node keeps its pods if none of these files is used by a pod, or by a service that pods depend on.
inPlace: files_of_updates

# A new kernel is installed one turn ahead, while the node still serves.
installAhead: |
  updates_from_folder
  install_kernel_ahead

preflight:
  - name: the package manager works
    run: check_package_manager
    timeout: 10m
  - name: the updates can be installed
    run: |
      check_package_folder
      updates_from_folder
      check_updates
      check_way_back_of_updates
    timeout: 10m
  - name: the machine is ready for a reboot
    run: check_reboot

prepare:
  - name: upload packages
    upload:
      folder: ${PACKAGES}
      to: ${PACKAGE_DIR}
    run: |
      updates_from_folder
      require_planned_updates
      keep_old_files
    timeout: 30m

stages:
  # The last two roles are for external hosts, if the config file lists any.
  - roles: [firstControlPlane, controlPlane, worker, etcd, controller]
    steps:
      - name: install updates
        check: |
          updates_from_folder
          updates_are_in_effect
        run: |
          updates_from_folder
          install_updates record_way_back
          restart_users_of_replaced_files
        undo: take_updates_back
        timeout: 20m

      - name: reboot
        check: test -z "$(reboot_reason)"
        reboot: true

rebootTimeout: 15m
