# Installs updates from the node's package sources with apt, dnf or zypper, and reboots if needed.
#
#   evenkeel plan maintenance --playbook os-patch --ssh --save plan.json
#   evenkeel run plan.json
#
# The nodes must reach a package source, for example a mirror in your network. Packages that are on hold, locked or
# excluded stay as they are (`apt-mark hold kubelet`). apt removes no package.
# Nodes without updates are not drained. With --only-needed they are not in the plan either.
# A node gets the versions that the plan lists. `undo` installs those that it had before.
# You can run it again after an interruption.
name: os-patch
description: install updates from the node's package repositories, and reboot if required

requires:
  purpose: maintenance
  systems: [debian, rhel, suse]
  programs: [apt-get|dnf|zypper]

include: [library/way-back.sh]

inputs:
  SECURITY_ONLY:
    description: yes installs only security updates
    default: "no"
  ONLY_PACKAGES:
    description: update only these packages and their dependencies; names or patterns, such as openssl,libssl*
  EXCLUDE_PACKAGES:
    description: do not update these packages; names or patterns, such as linux-*
  ADVISORIES:
    description: with dnf or zypper, install only the fixes for these advisories or CVEs, such as CVE-2024-6387
  LOCK_WAIT:
    description: seconds to wait for the package manager lock
    default: "120"
  TRIAL_BOOT:
    description: trial-boot a new kernel with rollback; yes, no, or how long to wait for Evenkeel, such as 8m
    default: "yes"
  RELEASE:
    description: Amazon Linux 2023 only; the target release, for example 2023.9.20251208 or latest

needed: answer_whether_needed updates_from_copy_of_sources

# A node keeps its pods if none of these files is used by a pod, or by a service that pods depend on.
inPlace: files_of_updates

# A new kernel is installed one turn ahead, while the node still serves.
installAhead: |
  updates_from_kept_files
  install_kernel_ahead

preflight:
  - name: the package manager works
    run: check_package_manager
    timeout: 10m
  - name: the updates can be installed
    run: |
      check_sources
      check_updates
      check_way_back_of_updates
    timeout: 10m
  - name: the machine is ready for a reboot
    run: check_reboot

# All nodes download their updates and pack their present versions, while they are still in service.
prepare:
  - name: fetch updates
    run: |
      updates_from_sources
      fetch_updates
      keep_new_files
      keep_old_files
    timeout: 30m
    retries: 2

stages:
  # The last two roles are for external hosts, if the config file lists any.
  - roles: [firstControlPlane, controlPlane, worker, etcd, controller]
    steps:
      - name: install updates
        check: |
          updates_from_kept_files
          updates_are_in_effect
        run: |
          updates_from_kept_files
          install_updates record_way_back
          restart_users_of_replaced_files
          name_newer_updates
        undo: take_updates_back
        timeout: 30m

      - name: reboot
        check: test -z "$(reboot_reason)"
        reboot: true

rebootTimeout: 15m
