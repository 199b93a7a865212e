# shellcheck shell=sh disable=SC2154  # packages.sh sets $scratch.
# evenkeel include=packages.sh
# Makes a package file of an installed package. The programs for that, dpkg-repack and rpmbuild, are on few servers.
#
#    FORMAT_repack NAME VERSION ARCHITECTURE FILE
#
# An edited configuration file gets one more line end in the package. Otherwise the package manager would take the edited
# file for the original, and a later update would replace it without a word.

deb_can_repack() { true; }

deb_repack() (
  package=$1:$3 work=$scratch/repack
  rm -rf "$work" && mkdir -p "$work/control" "$work/other" && cd "$work" || exit
  dpkg-query --status "$package" | awk '/^[^ ]/ { skips = /^(Status|Conffiles|Config-Version|Triggers-[A-Za-z]*):/ } !skips' \
    >control/control
  for name in $(dpkg-query --control-list "$package" | grep -vx conffiles); do
    cp -p "$(dpkg-query --control-path "$package" "$name")" "control/$name" || exit
  done
  deb_sort_paths "$package" || exit
  tar --create --gzip --owner 0 --group 0 --file control.tar.gz --directory control . || exit
  # tar exits with 1 if a file has changed while it was read.
  tar --create --format gnu --use-compress-program 'gzip -1' --file "$4.data" --no-recursion --hard-dereference \
    --no-unquote --transform 'flags=r;s,/\.$,,' --directory / --files-from "$work/in-place" \
    --directory "$work/other" --files-from "$work/copied" || [ $? = 1 ] || exit
  echo 2.0 >debian-binary
  { echo '!<arch>' && ar_member debian-binary debian-binary && ar_member control.tar.gz control.tar.gz &&
    ar_member data.tar.gz "$4.data"; } >"$4" && rm "$4.data"
)

# deb_sort_paths PACKAGE: writes control/conffiles, and the two lists of paths `in-place` and `copied`. A file that is
# diverted or edited is copied to the folder `other`.
deb_sort_paths() {
  dpkg-query --show --showformat='${Conffiles}\n' "$1" >settings && LC_ALL=C dpkg-query --listfiles "$1" >paths || return
  awk 'FILENAME == "settings" { if (NF) sum[$1] = NF > 2 ? "obsolete" : $2; next }
    /^\/./ && $0 != "/." { path[++count] = $0; parent = $0; sub(/\/[^\/]*$/, "", parent); is_folder[parent] }
    /^(locally )?diverted .*to: / { sub(/^[^:]*: /, ""); diverted[count] = $0 }
    END {
      for (i = 1; i <= count; i++) {
        kind = path[i] in is_folder ? "folder" : path[i] in sum ? sum[path[i]] : "file"
        if (kind != "obsolete") printf "%s\t%s\t%s\n", kind, path[i], (i in diverted ? diverted[i] : path[i])
      }
    }' settings paths | while IFS='	' read -r kind path source; do
    [ -e "$source" ] || [ -L "$source" ] || continue
    is_edited=
    case $kind in
    # A folder of the package can be a link on the machine, as /bin is.
    folder) printf '.%s/.\n' "$path" && continue ;;
    file) ;;
    *)
      printf '%s\n' "$path" >>control/conffiles
      [ ! -L "$source" ] && [ "$(md5sum <"$source")" = "$kind  -" ] || is_edited=yes
      ;;
    esac
    if [ "$source$is_edited" = "$path" ]; then printf '.%s\n' "$path" && continue; fi
    mkdir -p "other${path%/*}" && cp -a ${is_edited:+-L} "$source" "other$path" || exit
    if [ -n "$is_edited" ] && [ -f "other$path" ]; then echo >>"other$path"; fi
    printf '.%s\n' "$path" >&3
  done >in-place 3>copied
}

# ar_member NAME FILE: prints a member of an archive, as deb(5) describes it.
ar_member() {
  size=$(stat -c %s "$2")
  printf '%-16s%-12s%-6s%-6s%-8s%-10s`\n' "$1" 0 0 0 100644 "$size" && cat "$2" && { [ $((size % 2)) = 0 ] || echo; }
}

find_python() { command -v python3 || command -v /usr/libexec/platform-python; }

rpm_can_repack() { find_python >/dev/null; }

# The database has the package's original header. The program corrects its sizes and digests, and adds the files. The
# format is described at https://rpm-software-management.github.io/rpm/manual/format_v4.html.
rpm_repack() {
  rpm --query --queryformat '%{HEADERIMMUTABLE}' "$1-$2.$3" >"$scratch/header" || return
  "$(find_python)" - "$scratch/header" "$4" <<'END'
import bz2, gzip, hashlib, lzma, os, stat, struct, sys
from typing import Iterator, List, Tuple

SIZES, MODES, DIGESTS, LINKS, FLAGS, INODES, FOLDER_INDEXES, NAMES, FOLDERS = 1028, 1030, 1035, 1036, 1037, 1096, 1116, 1117, 1118
COMPRESSOR, LONG_SIZES, FILE_DIGEST_ALGORITHM, PAYLOAD_SIZE, PLAIN_PAYLOAD_SIZE = 1125, 5008, 5011, 5112, 5113
# The tags of the digests of the compressed payload, and of the plain one. Only rpm 6 has the last two.
PAYLOAD_DIGESTS = {"sha256": (5092, 5097), "sha512": (5121, 5122), "sha3_256": (5123, 5124)}
IS_CONFIG, IS_GHOST, MAGIC = 1, 64, b"\x8e\xad\xe8\x01\0\0\0\0"
header = bytearray.fromhex(open(sys.argv[1]).read())
count = struct.unpack_from(">I", header)[0]
entries = {tag: (8 + 16 * count + at, n) for tag, _, at, n in struct.iter_unpack(">IIiI", header[8 : 8 + 16 * count])}

def numbers(tag: int, code: str = "I") -> Tuple[int, ...]:
    at, n = entries.get(tag, (0, 0))
    return struct.unpack_from(">%d%s" % (n, code), header, at)

def strings(tag: int) -> List[bytes]:
    at, n = entries.get(tag, (0, 0))
    return bytes(header[at:]).split(b"\0", n)[:n]

def put(tag: int, offset: int, value: bytes) -> None:
    if tag in entries:
        at = entries[tag][0] + offset
        header[at : at + len(value)] = value

def cpio(name: bytes, inode: int, mode: int, content: bytes) -> bytes:
    fields = (inode, mode, 0, 0, 1, 0, len(content), 0, 0, 0, 0, len(name) + 1, 0)
    head = b"070701" + b"%08x" * 13 % fields + name + b"\0"
    return head + bytes(-len(head) % 4) + content + bytes(-len(content) % 4)

def payload() -> Iterator[bytes]:
    algorithm = {1: "md5", 2: "sha1", 8: "sha256", 9: "sha384", 10: "sha512"}[(numbers(FILE_DIGEST_ALGORITHM) or (1,))[0]]
    folders, next_digest = strings(FOLDERS), 0
    files = zip(numbers(FOLDER_INDEXES), strings(NAMES), numbers(MODES, "H"), numbers(FLAGS), strings(DIGESTS), strings(LINKS))
    for index, (folder, name, mode, flags, digest, content) in enumerate(files):
        path, digest_at, next_digest = folders[folder] + name, next_digest, next_digest + len(digest) + 1
        # With its own inode, no file is a hard link.
        put(INODES, 4 * index, struct.pack(">I", index + 1))
        if flags & IS_GHOST or stat.S_ISREG(mode) and not os.path.isfile(path):
            put(FLAGS, 4 * index, struct.pack(">I", flags | IS_GHOST))
            continue
        if stat.S_ISREG(mode):
            content = open(path, "rb").read()
            if flags & IS_CONFIG and hashlib.new(algorithm, content).hexdigest().encode() != digest:
                content += b"\n"
            put(DIGESTS, digest_at, hashlib.new(algorithm, content).hexdigest().encode()[: len(digest)])
            put(SIZES, 4 * index, struct.pack(">I", len(content)))
            put(LONG_SIZES, 8 * index, struct.pack(">Q", len(content)))
        yield cpio(b"." + path, index + 1, mode, content)
    yield cpio(b"TRAILER!!!", 0, 0, b"")

def signature() -> bytes:
    digest = hashlib.sha256(MAGIC + header).hexdigest().encode() + b"\0"
    region, sha256, binary, string = 62, 273, 7, 6
    index = struct.pack(">IIiIIIiI", region, binary, len(digest), 16, sha256, string, 0, 1)
    block = MAGIC + struct.pack(">II", 2, len(digest) + 16) + index + digest + struct.pack(">IIiI", region, binary, -32, 16)
    return block + bytes(-len(block) % 8)

# The name of the compressor must keep its length.
compressor = {2: b"xz", 4: b"gzip", 5: b"bzip2"}[len((strings(COMPRESSOR) or [b"gzip"])[0])]
compress = {b"xz": lambda f: lzma.open(f, "wb", preset=0), b"gzip": lambda f: gzip.open(f, "wb", 1), b"bzip2": lambda f: bz2.open(f, "wb", 1)}
put(COMPRESSOR, 0, compressor)
lead = struct.pack(">4sBBhh66shh16s", b"\xed\xab\xee\xdb", 3, 0, 0, 1, b"", 1, 5, b"")
start = len(lead + signature() + MAGIC + header)
digests = {tags: (hashlib.new(name), hashlib.new(name)) for name, tags in PAYLOAD_DIGESTS.items() if tags[0] in entries}
with open(sys.argv[2], "w+b") as file:
    file.seek(start)
    with compress[compressor](file) as stream:
        for part in payload():
            for _, plain in digests.values():
                plain.update(part)
            stream.write(part)
        put(PLAIN_PAYLOAD_SIZE, 0, struct.pack(">Q", stream.tell()))
    put(PAYLOAD_SIZE, 0, struct.pack(">Q", file.tell() - start))
    file.seek(start)
    for part in iter(lambda: file.read(1 << 20), b""):
        for packed, _ in digests.values():
            packed.update(part)
    for tags, pair in digests.items():
        for tag, digest in zip(tags, pair):
            put(tag, 0, digest.hexdigest().encode())
    file.seek(0)
    file.write(lead + signature() + MAGIC + header)
END
}
