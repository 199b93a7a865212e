# shellcheck shell=sh
# evenkeel include=reboot.sh
# Reads from GRUB's menu what the next boot loads. Call find_grub first.

# Sets $grub to the prefix of GRUB's programs, and $grub_folder to the folder of its menu. Fails if GRUB has not started
# this system. With UEFI, RHEL 8 has the menu on the EFI partition, and all others have only a pointer there.
find_grub() {
  grep -q '^BOOT_IMAGE=' /proc/cmdline && [ ! -e /run/systemd/container ] || return 1
  grub=grub2
  command -v grub2-editenv >/dev/null || grub=grub
  set -- /boot/$grub/grub.cfg
  [ ! -d /sys/firmware/efi ] || set -- /etc/grub2-efi.cfg "$@"
  for grub_menu_file; do
    grep -qs 00_header "$grub_menu_file" || continue
    grub_folder=$(dirname "$(readlink -f "$grub_menu_file")")
    return 0
  done
  return 1
}

grub_variable() { "$grub-editenv" "$grub_folder/grubenv" list 2>/dev/null | sed -n "s/^$1=//p" | tail -n 1; }

# Prints the entry that somebody else has chosen for one boot.
grub_next_entry() { grub_variable next_entry | sed '/^evenkeel-trial$/d'; }

# Prints the site's own lines of custom.cfg.
grub_custom_lines() { sed '/^# BEGIN evenkeel-trial/,/^# END evenkeel-trial/d' "$grub_folder/custom.cfg" 2>/dev/null || :; }

# Prints the entries that Red Hat's command `blscfg` makes, the newest first.
# shellcheck disable=SC2016  # GRUB expands $root.
grub_loader_entries() (
  left=$(grep -sH '^version ' /boot/loader/entries/*.conf | sed -E 's/^(.*):version +([^ ]*).*/\2 \1/')
  while [ -n "$left" ]; do
    line=$(echo "$left" | newest_line)
    left=$(echo "$left" | grep -vxF -e "$line" || :)
    values() { sed -n "s/^$1  */${2:-}/p" "${line#* }" | paste -s -d ' '; }
    echo "menuentry '$(values title)' $(values grub_arg) --id '$(basename "${line#* }" .conf)' {"
    printf '%s\n' load_video 'set gfxpayload=keep' 'insmod gzio' "linux $(values linux '($root)') $(values options)"
    printf '%s\n' "initrd $(values initrd)" '}'
  done
)

grub_menu() {
  if grep -qx '[[:space:]]*blscfg' "$grub_folder/grub.cfg"; then grub_loader_entries; fi
  cat "$grub_folder/grub.cfg"
  grub_custom_lines
}

# Prints the default entry as GRUB names it: numbers, titles or IDs, with `>` after a submenu. After the header, an
# indented line depends on a condition, such as Red Hat's count of failed boots.
grub_default() (
  default=$(grub_next_entry)
  [ -n "$default" ] || default=$(grub_menu |
    sed -n -e '1,/^### END .*00_header/s/^ *set default=//p' -e 's/^set default=//p' | tail -n 1 | tr -d "\"'")
  case $default in *saved_entry*) default=$(grub_variable saved_entry) ;; esac
  echo "${default:-0}"
)

# grub_entry [VERSION]: prints the default entry, or the first one of this kernel, without its closing brace. The lines of
# its submenus come first, as comments. An entry whose ID has the version wins, because only that ID keeps its meaning.
# Like GRUB, this takes the first entry if the default does not exist. SUSE's header has a submenu for snapshots.
grub_entry() {
  grub_menu | awk -v path="$(grub_default)" -v version="${1:-}" '
    function is_chosen(name, number) {
      if (name == "") return number == 0
      return name == number "" || index($0, "\047" name "\047") || index($0, "\"" name "\"") || index($0, "--id " name " ")
    }
    BEGIN { split(path, names, ">"); depth = 1; is_on_path[0] = 1 }
    /^### BEGIN .*00_header/, /^### END .*00_header/ { next }
    $1 == "menuentry" && $NF == "}" { count[depth]++; next }
    text != "" && $1 == "}" {
      if (first == "") first = text
      if (found == "" && (version == "" ? is_on_path[depth] : has_version)) found = text
      if (named == "" && has_version && version != "" && index(id, version)) named = text
      text = ""; has_version = 0
      next
    }
    text != "" {
      text = text "\n" $0
      if ($1 ~ /^\$?linux/ && substr($2, length($2) - length(version)) == "-" version) has_version = 1
      next
    }
    $1 == "menuentry" || $1 == "submenu" {
      number = count[depth]++
      is_on_path[depth] = is_on_path[depth - 1] && is_chosen(names[depth], number)
      id = $(NF - 1)
      if ($1 == "menuentry") text = submenus[depth] $0
      else { count[++depth] = 0; submenus[depth] = submenus[depth - 1] "#> " $0 "\n" }
    }
    $1 == "}" && depth > 1 { depth-- }
    END { if (named != "") print named; else if (found != "") print found; else if (version == "") print first }'
}

# Reads an entry, and prints the lines that open its submenus and itself.
entry_heads() { awk '$1 == "#>" || $1 == "menuentry"'; }

# Reads an entry, and prints the value of `default` that names it. Prints nothing if one of its parts has no ID.
entry_id() {
  entry_heads | awk '{ id = $(NF - 1); gsub("\047", "", id); ids = ids (NR > 1 ? ">" : "") id }
    $(NF - 2) !~ /^(--id|\$menuentry_id_option)$/ || id ~ /[^-A-Za-z0-9_.+~:\/]/ { is_unknown = 1 }
    END { if (!is_unknown) print ids }'
}

# Reads an entry. True if it loads one kernel, whatever GRUB's variables are, and has only the usual commands.
is_plain_entry() {
  awk '$1 ~ /^(#|menuentry$|$)/ { next }
    $1 == "if" && $NF != "fi" { depth++ }
    $1 == "fi" { depth-- }
    $1 ~ /^\$?(linux|initrd)(16|efi)?$/ { count[$1 ~ /linux/]++; if (depth || /[;#]/) is_unknown = 1; next }
    $1 !~ /^(if|else|fi|set|echo|insmod|search|cryptomount|devicetree|load_video|gfxmode|recordfail|savedefault)$/ ||
      $1 != "echo" && /[; \t]\$?(linux|initrd|boot|save_env)(16|efi)?([; \t]|$)/ { is_unknown = 1 }
    END { exit is_unknown || count[1] != 1 || count[0] > 1 }'
}

# Reads the heads of an entry. True if GRUB asks for a password at one of them. Red Hat's menu always has a line for
# superusers, and uses it only with the file user.cfg.
needs_password() {
  grep -qv -e --unrestricted || return 1
  grub_menu | sed '/^### BEGIN .*01_users/,/^### END .*01_users/{/^ /d;}' | grep -q '^[[:space:]]*set superusers=' ||
    grep -qs '^GRUB2_PASSWORD=.' "$grub_folder/user.cfg" || return 1
  ! grep -Eq '^[[:space:]]*set unrestricted_menu="?y' "$grub_folder/grub.cfg"
}

# Reads an entry, and prints the options of its kernel, one on each line.
entry_options() { awk '$1 ~ /^\$?linux(16|efi)?$/ { for (i = 3; i <= NF; i++) print $i; exit }'; }

# entry_files linux|initrd: reads an entry, and prints the paths of these files in the running system.
entry_files() {
  awk -v command="$1" '$1 ~ "^[$]?" command "(16|efi)?$" {
    for (i = 2; i <= (command == "linux" ? 2 : NF); i++) if (sub(/.*\//, "", $i)) print "/boot/" $i
    exit
  }'
}

# Reads an entry, and prints the version of its kernel. Prints nothing if the kernel's file is not named after it.
entry_kernel() { entry_files linux | xargs -r readlink -m | sed -En 's,^/boot/[A-Za-z]+-([0-9].*),\1,p; s,.*/modules/([^/]*)/.*,\1,p'; }

# Reads an entry, and prints the path of its kernel as GRUB sees it.
entry_image() { awk '$1 ~ /^\$?linux(16|efi)?$/ { sub(/^\(.*\)/, "", $2); print $2; exit }'; }

# Prints the folder of the EFI partition, if the machine has started with UEFI.
efi_partition() {
  [ ! -d /sys/firmware/efi ] || awk '$3 == "vfat" && $2 ~ /^(\/boot)?\/efi$/ { print $2; exit }' /proc/self/mounts
}
