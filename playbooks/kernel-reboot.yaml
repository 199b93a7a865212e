# Reboots nodes that need it: a newer kernel is installed, or another update needs a reboot. Installs nothing.
#
#   evenkeel plan maintenance --playbook kernel-reboot --ssh --save plan.json
#   evenkeel run plan.json
#
# Needs nothing on the nodes. Works on any Linux that has its kernels in /boot.
# Nodes that need no reboot stay in service. To reboot them too, add --input FORCE=yes to the plan.
# You can run it again after an interruption: a node reboots only once in a run.
name: kernel-reboot
description: reboot nodes that have a newer kernel or an update that requires a reboot

requires:
  purpose: maintenance

include:
  - library/reboot.sh

inputs:
  FORCE:
    description: yes reboots all nodes, even if no reboot is required
    default: "no"
  TRIAL_BOOT:
    description: trial-boot a new kernel with rollback; yes, no, or how long to wait for Evenkeel, such as 8m
    default: "yes"

needed: test "$FORCE" = yes || test -n "$(reboot_reason)"

preflight:
  - name: the machine is ready for a reboot
    run: check_reboot

stages:
  # The last two roles are for external hosts, if the config file lists any.
  - roles: [firstControlPlane, controlPlane, worker, etcd, controller]
    steps:
      # Before the reboot, this step saves the boot id in a file with the name of the run. A different boot id means
      # that the node has rebooted in this run.
      - name: reboot
        check: |
          mark="/var/lib/evenkeel/reboot-$RUN_ID"
          if [ -e "$mark" ] && [ "$(cat "$mark")" != "$(cat /proc/sys/kernel/random/boot_id)" ]; then exit 0; fi
          test "$FORCE" != yes && test -z "$(reboot_reason)"
        run: |
          mkdir -p /var/lib/evenkeel
          rm -f /var/lib/evenkeel/reboot-*
          cat /proc/sys/kernel/random/boot_id >"/var/lib/evenkeel/reboot-$RUN_ID"
        reboot: true

rebootTimeout: 15m
