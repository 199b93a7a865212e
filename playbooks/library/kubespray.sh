# shellcheck shell=sh disable=SC2154  # ansible.sh sets the variables that begin with ansible_.
# Runs Kubespray from the input KUBESPRAY, in scripts with `on: operator`. It needs ansible.sh.
#
# The paths, tags and variables are those of kubernetes-sigs/kubespray 2.24 to 2.31: see its files
# playbooks/upgrade_cluster.yml and docs/operations/upgrades.md.

# The tags of the plays that change the whole cluster. With --limit, Kubespray would run them with one control-plane
# node, while the others are still old.
kubespray_network_tags=external-cloud-controller,network,policy-controller
kubespray_application_tags=ingress-controller,external-provisioner,apps

# Sets $kubespray_checkout and $kubespray_defaults for the target version, or fails and sets $kubespray_error.
kubespray_find_checkout() {
  kubespray_version=${TARGET_VERSION#v}
  kubespray_checkout=$(ansible_absolute "$KUBESPRAY")
  set -- "$kubespray_checkout/${kubespray_version%.*}"
  kubespray_error="neither $kubespray_checkout nor $1 is a checkout of Kubespray 2.24 or later"
  if [ -d "$1" ]; then kubespray_checkout=$1; fi
  [ -f "$kubespray_checkout/upgrade-cluster.yml" ] && [ -f "$kubespray_checkout/playbooks/boilerplate.yml" ] || return 1
  # Release 2.28 has renamed the role, and has removed the v from all versions.
  kubespray_defaults=kubespray_defaults
  if [ ! -d "$kubespray_checkout/roles/kubespray_defaults" ]; then kubespray_defaults=kubespray-defaults; fi
  if grep -r -q -s '^ *v1\.[0-9]*\.[0-9]*:' "$kubespray_checkout/roles/$kubespray_defaults"/*/main/checksums.yml; then
    kubespray_version=v$kubespray_version
  fi
}

kubespray_begin() {
  kubespray_find_checkout || { echo "$kubespray_error" >&2; return 1; }
  ansible_begin "$kubespray_checkout" || return
  # Each release accepts only one or two minors of Ansible, so a checkout may bring its own.
  PATH=$kubespray_checkout/.venv/bin:$kubespray_checkout/venv/bin:$PATH
  # Kubespray keeps the facts in /tmp for a day. A run may take longer, and another cluster may have the same names.
  kubespray_facts=${XDG_CACHE_HOME:-$HOME/.cache}/evenkeel/kubespray/$RUN_ID-$kubespray_version
  export ANSIBLE_CONFIG="${ANSIBLE_CONFIG:-$kubespray_checkout/ansible.cfg}" ANSIBLE_CACHE_PLUGIN=jsonfile \
    ANSIBLE_CACHE_PLUGIN_CONNECTION="$kubespray_facts" ANSIBLE_CACHE_PLUGIN_TIMEOUT=0
}

# kubespray_run ARGUMENT...: Kubespray must ask nothing. It neither drains nor uncordons a node that is cordoned, unless
# upgrade_node_always_cordon is set (roles/upgrade).
kubespray_run() {
  ansible_run --become --extra-vars "{\"kube_version\": \"$kubespray_version\", \"upgrade_node_always_cordon\": false,
    \"upgrade_node_confirm\": false, \"upgrade_node_post_upgrade_confirm\": false}" "$@"
}

# --limit needs the facts of all hosts. After a takeover, this computer does not have them yet.
kubespray_gather_facts() {
  [ ! -e "$kubespray_facts/.complete" ] || return 0
  (umask 077 && mkdir -p "$kubespray_facts") && kubespray_run playbooks/facts.yml && : >"$kubespray_facts/.complete"
}

kubespray_upgrade() { kubespray_gather_facts && kubespray_run "$@" upgrade-cluster.yml; }

# These are the first plays of upgrade-cluster.yml, which Kubespray itself runs on all hosts before it drains one.
prepare_kubespray_hosts() (kubespray_begin && kubespray_upgrade --tags preinstall,download)

upgrade_with_kubespray() (
  kubespray_begin && ansible_require_host || return
  case $ROLE in
  *[cC]ontrolPlane) set -- --skip-tags "$kubespray_network_tags,$kubespray_application_tags" ;;
  *) set -- ;;
  esac
  # Only this host runs `kubeadm upgrade apply` (roles/kubernetes/control-plane/tasks/kubeadm-upgrade.yml). Kubespray's
  # own choice may come later in the plan.
  if [ "$ROLE" = firstControlPlane ]; then set -- "$@" --extra-vars "first_kube_control_plane=$ansible_host"; fi
  kubespray_upgrade --limit "$ansible_host" "$@"
)

upgrade_kubespray_network() (
  kubespray_begin && kubespray_upgrade --limit kube_control_plane --tags "$kubespray_network_tags"
)

upgrade_kubespray_applications() (
  kubespray_begin && kubespray_upgrade --limit kube_control_plane --tags "$kubespray_application_tags" &&
    rm -rf "$kubespray_facts"
)

# Prints a playbook that changes nothing. It begins with Kubespray's own checks of Ansible and of the inventory.
kubespray_check_playbook() {
  cat <<YAML
- import_playbook: checkout/playbooks/boilerplate.yml
- hosts: all
  gather_facts: false
  tags: always
  roles: [{role: $kubespray_defaults, when: false}]
  tasks:
YAML
  cat <<'YAML'
    - name: compare the groups
      vars:
        evenkeel_roles: >-
          {{ ['firstControlPlane', 'controlPlane'] if 'kube_control_plane' in group_names
          else ['worker'] if 'k8s_cluster' in group_names else ['etcd'] if 'etcd' in group_names else [] }}
      assert:
        that: lookup('env', 'ROLE') in evenkeel_roles
        msg: "the role {{ lookup('env', 'ROLE') }} does not fit the host's groups: {{ group_names | join(', ') }}"
    - name: compare the machines
      vars:
        evenkeel_machines: "{{ lookup('env', 'MACHINES').split() }}"
        evenkeel_missing: >-
          {% for host in groups.etcd | default([])
          if host not in groups.kube_control_plane + groups.kube_node | default([])
          and not [host, hostvars[host].ansible_host | default(''), hostvars[host].ip | default('')]
          | intersect(evenkeel_machines) %}{{ ' ' ~ host }}{% endfor %}
      assert:
        that: evenkeel_missing | trim == ''
        msg: "the plan would not upgrade these machines of etcd:{{ evenkeel_missing }}"
      when: lookup('env', 'ROLE') == 'firstControlPlane'
YAML
  ansible_login_tasks
  cat <<'YAML'
    - name: find the checksum
      assert:
        that: kubelet_binary_checksum | default('') | string | length > 1
        msg: "the checkout has no checksum for {{ kube_version }} on {{ image_arch }}"
    # This is slow, so the many workers do not repeat it. With a cache, another machine downloads the files. In both
    # cases, the first step of each minor finds a missing file.
    - when:
        - lookup('env', 'ROLE') != 'worker'
        - not (skip_downloads | bool or download_run_once | bool or download_force_cache | bool)
      block:
        - name: list the files
          set_fact:
            evenkeel_files: >-
              {{ downloads.values() | selectattr('enabled') | selectattr('file', 'defined') | selectattr('file')
              | list }}
        - name: look for the files
          stat: {path: "{{ item.dest }}", get_checksum: false}
          loop: "{{ evenkeel_files }}"
          when: item.groups | intersect(group_names) | length > 0
          register: evenkeel_present
          no_log: true
        - name: ask for the files
          uri:
            url: "{{ item.url }}"
            method: HEAD
            timeout: 15
            validate_certs: "{{ download_validate_certs }}"
            url_username: "{{ item.username | default(omit) }}"
            url_password: "{{ item.password | default(omit) }}"
            force_basic_auth: "{{ item.force_basic_auth | default(omit) }}"
          environment: "{{ proxy_env }}"
          loop: >-
            {{ evenkeel_present.results | selectattr('stat', 'defined') | rejectattr('stat.exists')
            | map(attribute='item') | list }}
          register: evenkeel_answers
          ignore_errors: true
          no_log: true
        - name: download the files
          vars:
            evenkeel_missing: >-
              {{ evenkeel_answers.results | default([]) | select('failed') | map(attribute='item.dest')
              | map('basename') | list }}
          assert:
            that: evenkeel_missing | length == 0
            msg: "the node cannot download {{ evenkeel_missing | join(', ') }}"
YAML
}

# kubespray_report REASON
kubespray_report() {
  ansible_report_login "$1" && return
  case $1 in
  'compare the groups'*) report_problem kubespray-groups "${1#*: }" "correct the groups in $INVENTORY" ;;
  'compare the machines'*)
    report_problem kubespray-etcd "${1#*: }" "list them as \`machines\` in the settings, with the role etcd"
    ;;
  'find the checksum'*)
    report_problem kubespray-version "${1#*: }" \
      "choose a version of the checkout with --to and --through, or give KUBESPRAY a checkout for each minor"
    ;;
  'download the files'*)
    report_problem kubespray-download "${1#*: }" \
      "put the files on your mirror, or correct their addresses in $INVENTORY"
    ;;
  *'Ansible must be between'* | *"couldn't resolve module"*)
    report_problem kubespray-ansible "$1" "install requirements.txt of $kubespray_checkout into .venv in that folder"
    ;;
  *) report_problem kubespray-refuses "Kubespray refuses: $1" "correct the inventory or the checkout" ;;
  esac
}

check_kubespray() (
  if ! kubespray_find_checkout; then
    report_problem kubespray-checkout "$kubespray_error" "give the checkout with --input KUBESPRAY=FOLDER"
    return
  fi
  kubespray_begin || return
  if ! command -v ansible-playbook >/dev/null; then
    report_problem kubespray-ansible "ansible-playbook is not installed on this computer" \
      "install requirements.txt of $kubespray_checkout into .venv in that folder"
    return
  fi
  ansible_check_host || return 0
  ln -s "$kubespray_checkout" "$ansible_work/checkout"
  kubespray_check_playbook >"$ansible_work/check.yml"
  set -- --become --extra-vars "kube_version=$kubespray_version" --limit "$ansible_host"
  if ! ansible_ask "$@" "$ansible_work/check.yml"; then
    kubespray_report "$(ansible_reason)"
  elif [ "$ROLE" = firstControlPlane ] && ! ansible_ask "$@" --syntax-check upgrade-cluster.yml; then
    kubespray_report "$(ansible_reason)"
  fi
)
