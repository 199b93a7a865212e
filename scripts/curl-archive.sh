#!/usr/bin/env bash
# Builds a static libcurl for the release. The library supports only HTTP(S), and needs only OpenSSL and zlib.
#
#    curl-archive.sh FOLDER      writes libcurl.a, curl.copyright and curl.version into FOLDER, unless they exist
#
# Debian's static libcurl needs Kerberos and LDAP, for which Debian has no static libraries.
set -Eeuo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/private-apt.sh"

fail() { printf 'curl-archive: %s\n' "$*" >&2; exit 1; }
trap 'fail "stopped in line $LINENO: $BASH_COMMAND"' ERR

[ $# = 1 ] || fail "usage: curl-archive.sh FOLDER"
mkdir -p "$1"
folder=$(cd "$1" && pwd)
[ ! -e "$folder/curl.version" ] || exit 0

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
echo "curl-archive: building libcurl, which takes a minute"
set_up_private_apt
cd "$work"
private_apt get source --download-only --only-source curl >>apt.log 2>&1 || fail "$(tail -n 1 apt.log)"
# apt has checked the source's checksums against the signed index already.
dpkg-source --no-check --extract curl_*.dsc source >/dev/null
cd source
protocols=(dict file ftp gopher imap ldap ldaps mqtt pop3 rtsp smb smtp telnet tftp)
parts=(alt-svc cookies hsts manual netrc ntlm doh dateparse)
libraries=(brotli gssapi libidn2 libpsl librtmp libssh2 nghttp2 zstd ca-bundle ca-path)
./configure --disable-shared --with-openssl --with-zlib "${protocols[@]/#/--disable-}" "${parts[@]/#/--disable-}" \
    "${libraries[@]/#/--without-}" CFLAGS='-O2 -fPIC' >"$work/configure.log" 2>&1 ||
    fail "configure: $(tail -n 1 "$work/configure.log")"
make -C lib -j"$(nproc)" >"$work/make.log" 2>&1 || fail "make: $(grep -m 1 error "$work/make.log")"
cp lib/.libs/libcurl.a "$folder/"
cp debian/copyright "$folder/curl.copyright"
dpkg-parsechangelog --show-field Version >"$folder/curl.version"
