# shellcheck shell=sh disable=SC2154  # kubeadm-settings.sh sets $api, $address and $is_other_minor.
# Compares the settings of a Kubernetes component in the JSON that kubectl prints, and says how to keep each one.
# In awk, the parameters after the wide gap are local variables.

# list_settings COMPONENT FILE: prints a line for each setting, with tabs between these columns:
#    name, normalized value, JSON value, patch text before the value, patch text after it, entry for extraVolumes
list_settings() {
  awk -v component="$1" -v file="$2" '
    # Stores each value under its path, as JSON on one line. An empty value counts as absent, except in a label.
    function parse(path, text,    line, key, count, value, all) {
      if (text != "{" && text != "[") {
        if (text ~ /^(null|"0s"|\{\}|\[\])$/ || path ~ /readOnly$/ && text == "false") text = ""
        return json[path] = text == "\"\"" && path !~ /nodeSelector|labels/ ? "" : text
      }
      while ((getline line <file) > 0 && line !~ /^ *[]}],?$/) {
        sub(/^ +/, "", line); sub(/,$/, "", line); key = ++count
        if (text == "{") { key = substr(line, 2, index(line, "\": ") - 2); line = substr(line, length(key) + 5) }
        child[path, count] = key
        value = parse(path SUBSEP key, line)
        if (value != "") all = all (all == "" ? "" : ", ") (text == "{" ? "\"" key "\": " : "") value
      }
      size[path] = count
      return json[path] = all == "" ? "" : text all (text == "{" ? "}" : "]")
    }
    function bare(text) { gsub(/^"|"$/, "", text); return text }
    function nameless(text) { gsub(/"name": "[^"]*"|, /, "", text); return text }
    # kubeadm writes 1024Mi as 1Gi, and 90s as 1m30s.
    function canonical(name, text,    units, factors, unit, sum, number) {
      if (text !~ /^([0-9.]+(ms|[hmskMG]|[KMG]i)?)+$/ || text ~ /\..*\./) return text
      split("ms s m h k M G Ki Mi Gi", units)
      split("0.001 1 " (name ~ /^resources/ ? 0.001 : 60) " 3600 1e3 1e6 1e9 1024 1048576 1073741824", factors)
      while (match(text, /^[0-9.]+/)) {
        number = substr(text, 1, RLENGTH); text = substr(text, RLENGTH + 1); match(text, /^[a-zA-Z]*/)
        for (unit in units) if (units[unit] == substr(text, 1, RLENGTH)) number *= factors[unit]
        sum += number; text = substr(text, RLENGTH + 1)
      }
      return sprintf("%.3f", sum)
    }
    function show(name, compared, value, before, after, entry) {
      if (value != "") print name "\t" compared "\t" value "\t" before "\t" after "\t" entry
    }
    function flags(path,    i, name, value, at) {
      for (i = 1; i <= size[path]; i++) {
        name = bare(json[path, i]); value = "true"
        if (name !~ /^-/) { show("command", name, json[path, i]); continue }
        sub(/^--?/, "", name)
        if ((at = index(name, "="))) { value = substr(name, at + 1); name = substr(name, 1, at - 1) }
        else if (i < size[path] && json[path, i + 1] !~ /^"-/) value = bare(json[path, ++i])
        show("--" name, value == "" ? "\"\"" : value, "\"" value "\"")
      }
    }
    # A mount and its volume are one setting. The name that joins them does not matter.
    function mount(item, before, after,    i, volume, entry) {
      for (i = 1; i <= size[pod, "volumes"]; i++) {
        if (json[pod, "volumes", i, "name"] == json[item, "name"]) volume = pod SUBSEP "volumes" SUBSEP i
      }
      if (json[volume, "hostPath"] != "" && json[item] !~ /"(subPath|mountPropagation)/) {
        entry = "{\"name\": " json[item, "name"] ", \"hostPath\": " json[volume, "hostPath", "path"]
        entry = entry ", \"mountPath\": " json[item, "mountPath"]
        if (json[item, "readOnly"] != "") entry = entry ", \"readOnly\": true"
        if (json[volume, "hostPath", "type"] != "") entry = entry ", \"pathType\": " json[volume, "hostPath", "type"]
        entry = entry "}"
      }
      show("mount" bare(json[item, "mountPath"]), nameless(json[item]) nameless(json[volume]),
        "\"volumeMounts\": [" json[item] "]}], \"volumes\": [" json[volume] "]", before, substr(after, 3), entry)
    }
    function walk(path, name, before, after,    i, key, item, inside, image) {
      for (i = 1; i <= size[path]; i++) {
        key = child[path, i]; item = path SUBSEP key; inside = before "\"" key "\": "
        # Skip probe addresses, which differ between kubeadm releases, and volumes, which are compared with their
        # mounts.
        if (key ~ /^(kind|apiVersion|status|creationTimestamp|replicas|httpGet|volumes)$|restartedAt$/) continue
        if (item == SUBSEP "metadata" && json["", "kind"] != "\"Pod\"") continue
        if (key == "command" || key == "args") flags(item)
        else if (key ~ /^(containers|env|volumeMounts|ports)$/) list(item, key, before, after)
        else if (key == "image") {
          # Ignore the tag, because the upgrade is expected to change it.
          image = bare(json[item]); sub(/(:[^:\/@]*)?(@.*)?$/, "", image); show("image", image, "\"" image "\"")
        } else if (json[item] ~ /^\{/) walk(item, name key ".", inside "{", "}" after)
        else show(name key, canonical(name, bare(json[item])) ".", json[item], inside, after)
      }
    }
    function list(path, key, before, after,    i, item, name, inside) {
      for (i = 1; i <= size[path]; i++) {
        item = path SUBSEP i; name = bare(json[item, "name"]); inside = before "\"" key "\": ["
        if (key == "volumeMounts") mount(item, before, after)
        else if (key == "containers" && name == component) {
          walk(item, "", inside "{\"name\": \"" name "\", ", "}]" after)
        } else if (key != "ports" || name !~ /probe/) {
          name = key == "env" ? "env/" name : key == "ports" ? "port/" json[item, "containerPort"] : "container/" name
          show(name, json[item], json[item], inside, "]" after)
        }
      }
    }
    BEGIN {
      if ((getline first <file) <= 0 || parse("", first) == "") exit 1
      pod = SUBSEP "spec" (json["", "kind"] == "\"Pod\"" ? "" : SUBSEP "template" SUBSEP "spec")
      walk("", "", "{", "}")
    }'
}

# report_lost_settings COMPONENT PLACE: compares present.json with patched.json, which an upgrade would write.
# configured.json is the same without patches, and default.json has only the defaults of kubeadm. For the kubelet,
# stated.json is its ConfigMap: kubeadm omits a key from there if its value is zero, or if it does not know the key.
report_lost_settings() {
  sides="present default configured patched"
  if [ "$1" = kubelet ]; then sides="$sides stated"; fi
  for side in $sides; do list_settings "$1" "$side.json" >"$side.list"; done
  for side in $sides; do awk -v side="$side" '{ print side "\t" $0 }' "$side.list"; done >settings
  awk -F '\t' -v component="$1" -v place="$2" -v api="$api" -v address="$address" -v is_other_minor="$is_other_minor" '
    # Ignore --emulated-version, which the playbook sets, and flags that depend on how and when kubeadm wrote the file.
    $2 ~ /^--(emulated-version|initial-cluster(-state)?)$/ { next }
    ($2 "=" $3) ~ /^--(experimental-)?(initial-corrupt-check=true|watch-progress-notify-interval=5s)$/ { next }
    ($2 "=" $3) == "--feature-gates=InitialCorruptCheck=true" { next }
    {
      if (!($2 in seen)) names[++count] = $2
      seen[$2]; last[$1, $2] = $3; all[$1, $2] = all[$1, $2] "\t" $3 "\t"
      value[$1, $2] = value[$1, $2] (value[$1, $2] == "" ? "" : "\037") $4
      if ($1 == "present" || !($2 in before)) { before[$2] = $5; after[$2] = $6; volume[$2] = $7 }
    }
    # A patch can repeat a flag, and then the last one counts.
    function is_in(side, name,    values, i) {
      for (i = split(all["present", name], values, "\t"); i > 0; i--) {
        if (values[i] != "" && !index(all[side, name], "\t" values[i] "\t")) return 0
      }
      return last[side, name] "" == last["present", name] ""
    }
    function is_secret(name, text) {
      if (name ~ /^(env|container)\/|command|[cC]ontainers|exec|Header/ || text ~ /:\/\/[^"]*[@?]/) return 1
      if (text ~ /^"?(true|false)"?$/ || name ~ /^mount/ && text ~ /"hostPath"/) return 0
      if (text ~ /^"\/[-.\/_a-zA-Z0-9]*"$/ && name ~ /([fF]ile|[pP]ath|[dD]ir|[cC]onfig)$/) return 0
      if (tolower(name "=" text) ~ /(secret|passw|token|key|credential)[^=,"]*(=|":)/) return 1
      # A long word with letters and digits can be a key.
      for (; match(text, /[a-zA-Z0-9+]+/); text = substr(text, RSTART + RLENGTH)) {
        if (RLENGTH >= 16 && substr(text, RSTART, RLENGTH) ~ /[0-9]/) return 1
      }
      return 0
    }
    function shown(side, name) { return is_secret(name, value[side, name]) ? "VALUE" : value[side, name] }
    function described(side, name,    text) {
      if (name ~ /^(mount|env|container|port)\//) {
        text = name; sub(/^mount/, "the mount ", text); sub(/^env\//, "the variable ", text)
        sub(/^container\//, "the container ", text); sub(/^port\//, "the port ", text)
        return text
      }
      text = shown(side, name); gsub(/\037/, ", ", text)
      return name (text == "VALUE" ? "" : " " text)
    }
    function patch(text, suffix) {
      return text " to " (component in target ? target[component] : component) suffix ".yaml in the folder of PATCHES"
    }
    function way_to_keep(name,    text, values, entries, i, n) {
      text = shown("present", name)
      if (component == "kube-proxy" || component == "coredns" && before[name] == "") {
        return "add {\"" (component == "coredns" ? "dns" : "proxy") "\": {\"disabled\": true}} to " config \
          ", and upgrade " component " yourself"
      }
      if (name == "image") return "set imageRepository in " config ", or " patch("add the image")
      if (name == "command") return patch("add a JSON patch with the command", "+json")
      if (name ~ /^--/) {
        n = split(text, values, "\037")
        # kubeadm-config is for all nodes, so a flag with the address of this node needs a patch.
        if (index(text, address) && n == 1) {
          return patch("add [{\"op\": \"add\", \"path\": \"/spec/containers/0/command/-\", \"value\": \"" name "=" \
            substr(text, 2) "}]", "+json")
        }
        for (i = 1; i <= n; i++) {
          entries = entries (i > 1 ? ", " : "") (api ~ /v1beta3/ ? "{\"" substr(name, 3) "\": " : \
            "{\"name\": \"" substr(name, 3) "\", \"value\": ") values[i] "}"
        }
        return "add " entries " to " section[component] ".extraArgs in " config
      }
      if (component in section && name ~ /^env\// && api !~ /v1beta3/) {
        text = "{\"name\": \"" substr(name, 5) "\", \"value\": VALUE}"
        return "add " text " to " section[component] ".extraEnvs in " config
      }
      if (component ~ /^kube-/ && volume[name] != "") {
        return "add " volume[name] " to " section[component] ".extraVolumes in " config
      }
      text = before[name] text after[name]
      if (component != "kubelet") return patch("add " text)
      return "add " text " to the ConfigMap kubelet-config for all nodes, or for one node" patch("")
    }
    # kubeadm itself adds mounts for the existing CA certificate folders, and zero values in the kubelet configuration.
    function is_harmless_addition(name) {
      return is_other_minor || name ~ /^mount.*(ca-certificates|pki\/(ca-trust|tls\/certs))$/ ||
        component == "kubelet" && value["patched", name] ~ /^"?(0|false)"?$/
    }
    function report(kind, name, text, fix) {
      if (fix ~ /VALUE/) fix = fix ", with the present value for VALUE"
      sub(/^--/, "", name); sub(/^spec\.(template\.)?(spec\.)?/, "", name); gsub(/ /, "-", name)
      print kind "\t" component "/" name "\t" text "\t" fix
    }
    END {
      section["kube-apiserver"] = "apiServer"; section["kube-controller-manager"] = "controllerManager"
      section["kube-scheduler"] = "scheduler"; section["etcd"] = "etcd.local"
      target["kubelet"] = "kubeletconfiguration"; target["coredns"] = "corednsdeployment"
      config = "the ConfigMap kubeadm-config"
      for (i = 1; i <= count; i++) {
        name = names[i]; is_present = value["present", name] != ""; is_written = value["patched", name] != ""
        if (is_in("patched", name) || is_in("configured", name) || !is_written && is_in("stated", name)) continue
        if (is_in("default", name) && !(is_present && component == "kubelet")) {
          # Another check reports the flags that kubeadm-config adds.
          if (name ~ /^--/ && !is_present && component != "etcd") continue
          report("warning", name, "the upgrade writes " described("patched", name) " into " place \
            ", because its ConfigMap has it", "if this node must not get it, change the ConfigMap " \
            (component == "kubelet" ? "kubelet-config" : "kubeadm-config"))
        } else if (is_present) {
          text = (is_written ? "replace " : "remove ") described("present", name) (is_written ? " in " : " from ")
          is_plain = is_written && name !~ /^(mount|port)\// && shown("patched", name) != "VALUE"
          report("problem", name, "the upgrade would " text place (is_plain ? " with " value["patched", name] : ""),
            way_to_keep(name))
        } else if (!is_harmless_addition(name)) {
          report("problem", name, "the upgrade would add " described("patched", name) " to " place,
            component == "kube-proxy" ? way_to_keep(name) : \
            "add it now, or add a JSON patch that removes it" patch("", "+json"))
        }
      }
    }' settings >findings
  while IFS=$(printf '\t') read -r kind code text fix; do "report_$kind" "$code" "$text" "$fix"; done <findings
}
