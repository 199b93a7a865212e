# Upgrades kubeadm clusters, one minor at a time, from one bundle that Evenkeel sends to the nodes.
#
#   evenkeel plan upgrade --to 1.36.2 --playbook playbooks/kubeadm-upgrade-bundle.yaml \
#     --input BUNDLE=/srv/bundle.tar.gz --save plan.json
#   evenkeel run plan.json
#
# The steps are those of kubeadm-upgrade.yaml, which says what you need, and which you can use in place of this file.
name: kubeadm-upgrade-bundle
description: kubeadm, kubelet, kubectl and images to the target version, from a bundle that is sent along
# The files have the full version in their names: use --to 1.36.2, not --to 1.36.
needsPatch: true

inputs:
  PACKAGE_DIR:
    description: folder on the node that has the packages of kubeadm, kubelet and kubectl, or gets those of the bundle
    default: /var/lib/evenkeel/bundle
  BUNDLE:
    description: path of a bundle on the machine where you run Evenkeel
    required: true
  EXTRA:
    description: another file in that folder to install with the kubelet, for example kubernetes-cni-1.8.0-1.x86_64.rpm
  FREE_MIB:
    description: how much disk space images need, in MiB
    default: "0"
  SNAPSHOT_DIR:
    description: folder on the first control-plane node for the etcd snapshot
    default: /var/backups/evenkeel
  ALLOW_GATES:
    description: only for an upgrade with a way back, `yes` if you know that your feature gates exist in both versions
    default: "no"
  LOCK_WAIT:
    description: how many seconds to wait if another package manager is active
    default: "120"

stages:
  # Before any node leaves service:
  - roles: [firstControlPlane, controlPlane, worker]
    prepare:
      - name: make the folder
        check: |
          test -z "$BUNDLE"
        run: |
          umask 022
          mkdir -p "$PACKAGE_DIR"

      # Root uses what is in this folder, so nobody else may change it. The link leads the other steps to what was
      # checked.
      - name: packages are safe
        run: &safe |
          umask 022
          folder=$PACKAGE_DIR
          # The folder of earlier versions.
          if [ "$folder" = /var/lib/evenkeel/packages ] && [ ! -e "$folder" ]; then folder=/var/tmp/evenkeel; fi
          if [ ! -d "$folder" ]; then
            echo "there is no folder $PACKAGE_DIR: make it as root, and copy the files to it" >&2
            exit 1
          fi
          folder=$(readlink -f "$folder")
          {
            printf '%s\n' "$folder"
            find "$folder" -type l -exec test -e {} \; -exec readlink -f {} \;
          } | while read -r path; do
            all=" -R"
            bad=$(find "$path" ! -type l \( ! -user 0 -o -perm -0020 -o -perm -0002 \) | head -n 1)
            while [ -z "$bad" ] && [ "$path" != / ]; do
              path=$(dirname "$path") all=
              bad=$(find "$path" -prune \( ! -user 0 -o ! -perm -1000 \( -perm -0020 -o -perm -0002 \) \))
            done
            if [ -n "$bad" ]; then
              echo "others than root may change $bad: check it, then run" \
                "\`chown$all root:root '$path' && chmod$all go-w '$path'\`" >&2
              exit 1
            fi
          done
          mkdir -p /var/lib/evenkeel
          ln -sfn "$folder" /var/lib/evenkeel/checked

      # The file `unpacked` gets the version last. So a bundle that was unpacked half-way is unpacked again.
      - name: bring the bundle
        check: |
          test -z "$BUNDLE" || test "$(cat /var/lib/evenkeel/checked/unpacked 2>/dev/null)" = "$TARGET_VERSION"
        upload:
          file: ${BUNDLE}
          to: ${PACKAGE_DIR}/bundle.tar.gz
        run: |
          cd /var/lib/evenkeel/checked
          if [ -e unpacked ]; then rm -rf ./*.deb ./*.rpm images; fi
          echo half-way >unpacked
          tar --extract --gzip --no-same-owner --no-same-permissions --file bundle.tar.gz
          ls ./kubeadm[_-]"${TARGET_VERSION#v}"-* >/dev/null
          rm bundle.tar.gz
          printf '%s' "$TARGET_VERSION" >unpacked
        undo: |
          cd /var/lib/evenkeel/checked
          if [ -e unpacked ]; then rm -rf ./*.deb ./*.rpm images unpacked bundle.tar.gz; fi
        timeout: 20m

      # The files have the version without the v, and any package revision: kubeadm_1.36.2-1.1_amd64.deb. The way back
      # needs kubeadm of the old version, and no kubelet changes before the upgrade is confirmed.
      - name: packages and free disk are there
        run: |
          cd /var/lib/evenkeel/checked
          new=${TARGET_VERSION#v}
          case $UPGRADE_STEP in
          trial) set -- "kubeadm $new" "kubeadm ${FROM_VERSION#v}" ;;
          back) set -- "kubeadm $new" ;;
          *) set -- "kubeadm $new" "kubelet $new" "kubectl $new" ;;
          esac
          for package in "$@"; do
            if ! ls "${package% *}"[_-]"${package#* }"-* >/dev/null 2>&1; then
              echo "$package is missing: copy its .deb or .rpm file to $(pwd -P)" >&2
              exit 1
            fi
          done
          free=$(df --output=avail --block-size=1M /var/lib | tail -n 1)
          if [ "$free" -lt "$FREE_MIB" ]; then
            echo "only $free MiB are free in /var/lib, and $FREE_MIB are wanted" >&2
            exit 1
          fi

      # kubeadm upgrades kube-proxy and CoreDNS on all nodes at once, with the last control-plane node. So their images
      # must be there before. The new kubeadm knows from the cluster's settings which images it needs: it is unpacked
      # for this, but not installed yet. A bundle brings its images, and a trial changes none of these.
      #
      # crictl and kubeadm pull through the CRI, so the runtime's mirrors and credentials apply; `ctr pull` ignores
      # them. kubeadm can only pull all of its images, so it is used where crictl is missing and an image is missing.
      - name: bring the images
        run: |
          socket=$(cd /var/lib/kubelet && cat kubeadm-flags.env instance-config.yaml config.yaml 2>/dev/null |
            sed -n -e 's/.*--container-runtime-endpoint[= ]\([^ "]*\).*/\1/p' \
              -e 's/^containerRuntimeEndpoint: *"*\([^"][^"]*\)"*$/\1/p' | grep / | head -n 1)
          for images in /var/lib/evenkeel/checked/images/*.tar; do
            [ -e "$images" ] || continue
            case $socket in
            *crio*) podman load --input "$images" ;;
            *) ctr --namespace k8s.io images import "$images" ;;
            esac
          done
          case $BUNDLE$UPGRADE_STEP in '' | confirm) ;; *) exit 0 ;; esac
          work=$(mktemp -d /var/lib/evenkeel/kubeadm.XXXXXX)
          trap 'rm -rf "$work"' EXIT
          set -- /var/lib/evenkeel/checked/kubeadm_"${TARGET_VERSION#v}"-*.deb
          if [ -e "$1" ] && command -v dpkg-deb >/dev/null; then
            dpkg-deb --extract "$1" "$work"
          else
            rpm2cpio /var/lib/evenkeel/checked/kubeadm-"${TARGET_VERSION#v}"-*.rpm |
              (cd "$work" && cpio --extract --make-directories --quiet)
          fi
          kubectl --kubeconfig /etc/kubernetes/kubelet.conf --namespace kube-system get configmap kubeadm-config \
            --output 'jsonpath={.data.ClusterConfiguration}' >"$work/cluster"
          sed "s/^kubernetesVersion:.*/kubernetesVersion: v${TARGET_VERSION#v}/" "$work/cluster" >"$work/target"
          "$work/usr/bin/kubeadm" config images list --config "$work/target" >"$work/images"
          if [ "$ROLE" = worker ]; then sed -i '/kube-proxy\|coredns\|pause/!d' "$work/images"; fi
          if command -v crictl >/dev/null; then
            while read -r image; do
              crictl inspecti "$image" >/dev/null 2>&1 || crictl pull "$image" >/dev/null
            done <"$work/images"
            exit 0
          fi
          has_image() {
            case $socket in
            *crio*) podman image exists "$1" ;;
            *) ctr --namespace k8s.io images list --quiet | grep --quiet --line-regexp --fixed-strings "$1" ;;
            esac
          }
          printf '\n---\n%s\nkind: InitConfiguration\nnodeRegistration: {criSocket: "%s"}\n' \
            "$(grep '^apiVersion:' "$work/cluster")" "$socket" >>"$work/target"
          for image in $(cat "$work/images"); do
            if has_image "$image" 2>/dev/null; then continue; fi
            "$work/usr/bin/kubeadm" config images pull --config "$work/target"
            break
          done
        timeout: 30m
        retries: 2

  - roles: [firstControlPlane, controlPlane]
    prepare:
      # A feature gate that only one of the versions has stops the start of the control plane.
      - name: the way back is open
        check: |
          test -z "$UPGRADE_STEP"
        run: |
          cd /etc/kubernetes/manifests
          if [ "$UPGRADE_STEP" = trial ] && [ "$ALLOW_GATES" != yes ] &&
            grep -H -e --feature-gates -e --runtime-config -- kube-*.yaml; then
            echo "feature gates are set: check that both versions have them, then plan again with" \
              "--input ALLOW_GATES=yes" >&2
            exit 1
          fi
          if [ "$UPGRADE_STEP" = back ] &&
            ! grep --quiet -e --emulated-version= -e "image: .*:v${TARGET_VERSION#v}$" kube-apiserver.yaml; then
            echo "the API server of $NODE no longer behaves as the old version: there is no safe way back" >&2
            exit 1
          fi

  # With a snapshot you can restore the cluster. It is a step, so each minor of a plan gets a snapshot of the state just
  # before it. A repeated step keeps the first one. If etcd runs on other machines, there is no static pod.
  - roles: [firstControlPlane]
    prepare:
      - name: reach etcd if it runs on this node
        run: |
          manifest=/etc/kubernetes/manifests/etcd.yaml
          test -e "$manifest" || exit 0
          etcdctl() {
            pki=/etc/kubernetes/pki/etcd
            set -- etcdctl --endpoints "$(sed -n 's/.*- --listen-client-urls=\([^,]*\).*/\1/p' "$manifest")" \
              --cacert "$pki/ca.crt" --cert "$pki/server.crt" --key "$pki/server.key" "$@"
            if command -v crictl >/dev/null; then
              crictl exec "$(crictl ps --name '^etcd$' --state Running --quiet | head -n 1)" "$@"
            else
              kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system exec "etcd-$NODE" -- "$@"
            fi
          }
          mkdir -p -m 700 "$SNAPSHOT_DIR"
          etcdctl endpoint health
    steps:
      - name: take an etcd snapshot if etcd runs on this node
        run: |
          manifest=/etc/kubernetes/manifests/etcd.yaml
          if [ ! -e "$manifest" ]; then
            echo "evenkeel-notice: no etcd snapshot was taken, because etcd does not run on $NODE"
            exit 0
          fi
          etcdctl() {
            pki=/etc/kubernetes/pki/etcd
            set -- etcdctl --endpoints "$(sed -n 's/.*- --listen-client-urls=\([^,]*\).*/\1/p' "$manifest")" \
              --cacert "$pki/ca.crt" --cert "$pki/server.crt" --key "$pki/server.key" "$@"
            if command -v crictl >/dev/null; then
              crictl exec "$(crictl ps --name '^etcd$' --state Running --quiet | head -n 1)" "$@"
            else
              kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system exec "etcd-$NODE" -- "$@"
            fi
          }
          snapshot=$SNAPSHOT_DIR/etcd-$RUN_ID-before-v${TARGET_VERSION#v}.db
          if [ ! -e "$snapshot" ]; then
            # The pod of etcd shares only its data folder with the node.
            saved=$(sed -n 's/.*- --data-dir=//p' "$manifest")/evenkeel.db
            etcdctl snapshot save "$saved"
            mkdir -p -m 700 "$SNAPSHOT_DIR"
            mv "$saved" "$snapshot.part"
            mv "$snapshot.part" "$snapshot"
          fi
          echo "evenkeel-notice: the etcd snapshot is $snapshot"
        timeout: 10m

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: packages are still safe
        run: *safe

      # apt and dnf use no other source than these files. Many repositories exclude the packages of Kubernetes, so that
      # no normal update installs them.
      #
      # apt ends the hold of a package that it changes, so the step sets the holds again, also after a failure. The file
      # `holds` keeps them if the step is killed.
      - name: install kubeadm
        check: |
          test ! -e /var/lib/evenkeel/holds
          test "$(kubeadm version --output short)" = "v${TARGET_VERSION#v}"
        run: |
          cd /var/lib/evenkeel/checked
          set -- ./kubeadm_"${TARGET_VERSION#v}"-*.deb
          if [ -e "$1" ] && command -v apt-get >/dev/null; then
            export DEBIAN_FRONTEND=noninteractive
            apt() {
              end=$(($(date +%s) + LOCK_WAIT))
              until text=$(LC_ALL=C apt-get --yes --option DPkg::Lock::Timeout="$LOCK_WAIT" "$@" 2>&1); do
                case $text in *"ould not get lock"*) ;; *) end=0 ;; esac
                if [ "$(date +%s)" -ge "$end" ]; then printf '%s\n' "$text" >&2; exit 100; fi
                sleep 2
              done
              printf '%s\n' "$text"
            }
            hold_again() {
              for package in $(sort -u /var/lib/evenkeel/holds); do
                apt-mark showhold | grep --quiet --line-regexp --fixed-strings "$package" || apt-mark hold "$package"
              done
              rm /var/lib/evenkeel/holds
            }
            mkdir -p /var/lib/evenkeel
            apt-mark showhold >>/var/lib/evenkeel/holds
            trap hold_again EXIT
            trap 'exit 143' TERM
            if [ -n "$UPGRADE_STEP" ]; then set -- --allow-downgrades "$@"; fi
            apt install --allow-change-held-packages \
              --option Dir::Etc::SourceList=/dev/null --option Dir::Etc::SourceParts=/dev/null "$@"
          else
            dnf install --assumeyes --disablerepo='*' --disableexcludes=all ./kubeadm-"${TARGET_VERSION#v}"-*.rpm
          fi
        verify: |
          test "$(kubeadm version --output short)" = "v${TARGET_VERSION#v}"

  - roles: [firstControlPlane, controlPlane]
    steps:
      # The API server, the controller manager and the scheduler must behave alike. kubeadm reads their flags from here.
      # Only a trial has --emulated-version. Every other upgrade removes it, or the new version would stay switched off.
      - name: say how the control plane behaves
        check: |
          test "$UPGRADE_STEP" != trial
          settings=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system get configmap \
            kubeadm-config --output 'jsonpath={.data.ClusterConfiguration}')
          case $settings in *emulated-version*) exit 1 ;; esac
        run: |
          work=$(mktemp -d)
          trap 'rm -rf "$work"' EXIT
          export KUBECONFIG=/etc/kubernetes/admin.conf
          kubectl --namespace kube-system get configmap kubeadm-config \
            --output 'jsonpath={.data.ClusterConfiguration}' >"$work/old"
          grep --quiet '^apiVersion: kubeadm.k8s.io/v1beta4' "$work/old" || {
            echo "the ConfigMap kubeadm-config is not of kubeadm.k8s.io/v1beta4: convert it with" \
              "kubeadm config migrate" >&2
            exit 1
          }
          minor=
          if [ "$UPGRADE_STEP" = trial ]; then minor=$(echo "${FROM_VERSION#v}" | cut -d . -f 1,2); fi
          awk -v minor="$minor" '
            function add() {
              print "  extraArgs:"; print "  - name: emulated-version"; print "    value: \"" minor "\""
              wanted = 0
            }
            /^  - name: emulated-version$/ { getline; next }
            wanted && /^  extraArgs:/ { add(); next }
            wanted && /^[^ ]/ { add() }
            minor != "" && /^(apiServer|controllerManager|scheduler):/ { sub(/ *\{\}$/, ""); wanted = 1 }
            { print }
            END { if (wanted) add() }
          ' "$work/old" >"$work/ClusterConfiguration"
          if [ -z "$minor" ] && grep --quiet '^[^#]*emulated-version' "$work/ClusterConfiguration"; then
            echo "cannot remove emulated-version from the ConfigMap kubeadm-config: remove it with kubectl edit" >&2
            exit 1
          fi
          kubectl --namespace kube-system create configmap kubeadm-config --dry-run=client --output yaml \
            --from-file "$work/ClusterConfiguration" | kubectl replace --filename - >/dev/null
          if [ -z "$UPGRADE_STEP" ]; then
            echo "evenkeel-notice: --emulated-version was removed from the ConfigMap kubeadm-config"
          fi

  - roles: [firstControlPlane]
    steps:
      # etcd, the API server, the controllers and the cluster's settings. kubeadm changes the API server early, and much
      # after it. So only the mark says that it has ended well; it may be repeated without harm. A trial leaves etcd,
      # DNS and kube-proxy as they are, because they cannot be downgraded.
      #
      # While kubeadm replaces the node's etcd, the node's API server keeps its connections and answers nothing, so the
      # kubelets that use it turn NotReady. `move_clients` ends it gracefully first, so its clients connect to the
      # other API servers. See "Considerations when upgrading etcd" in the kubeadm upgrade guide. A second SIGTERM ends
      # the watches that are left. The only API server of a cluster keeps running: its clients have no other one.
      #
      # A trial keeps the old kubelet and must allow the old kubeadm, so it keeps the kubelet's flags. kubeadm 1.34 also
      # removes the annotation with the CRI socket, which kubeadm 1.33 needs.
      - name: upgrade the control plane
        check: &upgraded |
          test "$(cat /var/lib/evenkeel/upgraded 2>/dev/null)" = "$RUN_ID $TARGET_VERSION $UPGRADE_STEP"
          kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz >/dev/null
        run: &upgrade |
          admin() { kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 10s "$@"; }
          move_clients() {
            manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
            others=$(admin --namespace kube-system get pods --selector component=kube-apiserver \
              --field-selector "spec.nodeName!=$NODE,status.phase=Running" --output name)
            [ -n "$others" ] || return 0
            address=$(sed -n 's/.*- \(--advertise-address=.*\)/\1/p' "$manifest")
            for process in $(grep -l -s -x kube-apiserver /proc/[0-9]*/comm | cut -d / -f 3); do
              grep -q -s -z -x -F -e "$address" "/proc/$process/cmdline" || continue
              echo "ending the API server before etcd is replaced"
              kill -TERM "$process"
              for second in $(seq 20); do [ ! -e "/proc/$process" ] || sleep 1; done
              kill -TERM "$process" 2>/dev/null || [ ! -e "/proc/$process" ]
            done
            host=$(sed -n 's/^ *host: //p' "$manifest" | head -n 1 | tr -d "\"'")
            case $host in *:*) host="[$host]" ;; esac
            server=https://$host:$(sed -n 's/.*- --secure-port=//p' "$manifest")
            end=$(($(date +%s) + 300))
            until answer=$(admin --server "$server" --tls-server-name kubernetes get --raw /readyz 2>&1); do
              if [ "$(date +%s)" -ge "$end" ]; then echo "the API server did not start again: $answer" >&2; exit 1; fi
              sleep 1
            done
          }
          if [ "$ROLE" = firstControlPlane ]; then set -- apply --yes "v${TARGET_VERSION#v}"; else set -- node; fi
          case "$UPGRADE_STEP ${TARGET_VERSION#v}" in
          "back 1.33."*)
            socket=$(cd /var/lib/kubelet && cat kubeadm-flags.env instance-config.yaml config.yaml 2>/dev/null |
              sed -n -e 's/.*--container-runtime-endpoint[= ]\([^ "]*\).*/\1/p' \
                -e 's/^containerRuntimeEndpoint: *"*\([^"][^"]*\)"*$/\1/p' | grep / | head -n 1)
            admin annotate --overwrite node "$NODE" \
              "kubeadm.alpha.kubernetes.io/cri-socket=${socket:-unix:///var/run/containerd/containerd.sock}" ;;
          esac
          case $UPGRADE_STEP in
          trial | back)
            flags=/var/lib/kubelet/kubeadm-flags.env kept=/var/lib/evenkeel/kubeadm-flags-$RUN_ID.env
            if [ -e "$flags" ] && [ ! -e "$kept" ]; then cp -p "$flags" "$kept.part" && mv "$kept.part" "$kept"; fi
            code=0
            kubeadm upgrade "$@" --etcd-upgrade=false --skip-phases=addon || code=$?
            if [ -e "$kept" ]; then cat "$kept" >"$flags" && rm "$kept"; fi
            [ "$code" = 0 ] || exit "$code" ;;
          *)
            if [ -e /etc/kubernetes/manifests/etcd.yaml ]; then move_clients; fi
            kubeadm upgrade "$@" ;;
          esac
          echo "$RUN_ID $TARGET_VERSION $UPGRADE_STEP" >/var/lib/evenkeel/upgraded
        verify: &ready |
          kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz >/dev/null
        timeout: 20m

  # The other control-plane nodes upgrade their own static pods to the same version. The last one also upgrades DNS and
  # kube-proxy.
  - roles: [controlPlane]
    steps:
      - name: upgrade the control plane's pods
        check: *upgraded
        run: *upgrade
        verify: *ready
        timeout: 20m

  # You can repeat this command without harm, so the step needs no check.
  - roles: [worker]
    steps:
      - name: upgrade the kubelet's settings
        run: |
          kubeadm upgrade node

  # Kubelets never run ahead of what the API servers behave as, so they wait for the confirmation of a trial.
  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: install kubelet and kubectl
        check: |
          case $UPGRADE_STEP in trial | back) exit 0 ;; esac
          test ! -e /var/lib/evenkeel/holds
          test "$(kubelet --version)" = "Kubernetes v${TARGET_VERSION#v}"
        run: |
          cd /var/lib/evenkeel/checked
          set -- ./kubelet_"${TARGET_VERSION#v}"-*.deb ./kubectl_"${TARGET_VERSION#v}"-*.deb
          if [ -e "$1" ] && command -v apt-get >/dev/null; then
            export DEBIAN_FRONTEND=noninteractive
            apt() {
              end=$(($(date +%s) + LOCK_WAIT))
              until text=$(LC_ALL=C apt-get --yes --option DPkg::Lock::Timeout="$LOCK_WAIT" "$@" 2>&1); do
                case $text in *"ould not get lock"*) ;; *) end=0 ;; esac
                if [ "$(date +%s)" -ge "$end" ]; then printf '%s\n' "$text" >&2; exit 100; fi
                sleep 2
              done
              printf '%s\n' "$text"
            }
            hold_again() {
              for package in $(sort -u /var/lib/evenkeel/holds); do
                apt-mark showhold | grep --quiet --line-regexp --fixed-strings "$package" || apt-mark hold "$package"
              done
              rm /var/lib/evenkeel/holds
            }
            mkdir -p /var/lib/evenkeel
            apt-mark showhold >>/var/lib/evenkeel/holds
            trap hold_again EXIT
            trap 'exit 143' TERM
            if [ -n "$EXTRA" ]; then set -- "$@" "./$EXTRA"; fi
            apt install --allow-change-held-packages \
              --option Dpkg::Options::=--force-confdef --option Dpkg::Options::=--force-confold \
              --option Dir::Etc::SourceList=/dev/null --option Dir::Etc::SourceParts=/dev/null "$@"
            apt-mark hold kubeadm kubelet kubectl
            find /etc -name '*.dpkg-dist' -o -name '*.ucf-dist' |
              sed 's/.*/evenkeel-notice: & is a new configuration file that is not in use: compare it with yours/'
          else
            set -- ./kubelet-"${TARGET_VERSION#v}"-*.rpm ./kubectl-"${TARGET_VERSION#v}"-*.rpm
            if [ -n "$EXTRA" ]; then set -- "$@" "./$EXTRA"; fi
            dnf install --assumeyes --disablerepo='*' --disableexcludes=all "$@"
            find /etc -name '*.rpmnew' |
              sed 's/.*/evenkeel-notice: & is a new configuration file that is not in use: compare it with yours/'
            find /etc -name '*.rpmsave' |
              sed 's/.*/evenkeel-notice: & is your configuration file, which a package has replaced: compare them/'
          fi
        verify: |
          test "$(kubelet --version)" = "Kubernetes v${TARGET_VERSION#v}"

      # kubeadm wrote flags that later kubelets refuse: --container-runtime until 1.26, --pod-infra-container-image
      # until 1.34. Only one release of kubeadm takes each of them out, and workers may skip it. With --version a
      # kubelet reads its flags, and does nothing.
      #
      # systemd starts a kubelet that ends at once again and again, and each time calls it active for a moment.
      - name: restart kubelet
        check: |
          case $UPGRADE_STEP in trial | back) exit 0 ;; *) exit 1 ;; esac
        run: |
          flags=/var/lib/kubelet/kubeadm-flags.env
          if [ -e "$flags" ]; then
            set -f
            kept= gone=
            for flag in $(sed -n 's/^KUBELET_KUBEADM_ARGS="*\([^"]*\)"*$/\1/p' "$flags"); do
              case $(kubelet "$flag" --version 2>&1 || :) in
              *"unknown flag: ${flag%%=*}"*) gone="$gone $flag" ;;
              *) kept="$kept $flag" ;;
              esac
            done
            if [ -n "$gone" ]; then
              echo "taken out of $flags, as this kubelet does not know it:$gone"
              printf 'KUBELET_KUBEADM_ARGS="%s"\n' "${kept# }" >"$flags.new"
              mv "$flags.new" "$flags"
            fi
          fi
          systemctl daemon-reload
          systemctl restart kubelet
        verify: |
          for attempt in 1 2 3 4 5 6 7 8 9 10 11 12; do
            process=$(systemctl show --property MainPID kubelet)
            sleep 5
            if systemctl is-active --quiet kubelet &&
              [ "$(systemctl show --property MainPID kubelet)" = "$process" ]; then exit 0; fi
          done
          echo "the kubelet does not stay up: see journalctl --unit kubelet" >&2
          exit 1
