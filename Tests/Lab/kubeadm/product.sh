#!/bin/bash
# product.sh PROGRAM: packages the program under test with the scripts of packaging/, into the lab's folder `product`:
#    evenkeel.deb    the package
#    libraries.tar   the shared libraries that the nodes lack; a release links them statically
#    image.tar       the container image
#    chart.tgz       the Helm chart
# The results are cached until the program or the packaging changes.
set -euo pipefail
# shellcheck source=Tests/Lab/kubeadm/folders.sh
. "$(dirname "$0")/folders.sh"
program=$(readlink -f "$1") project=$(readlink -f "$here/../../..") product=$lab/product
recipe=$(find "$program" "$project/packaging" "$here/product.sh" -type f -exec cat {} + | sha256sum)
if [ -e "$product/recipe" ] && [ "$(cat "$product/recipe")" = "$recipe" ]; then exit 0; fi

"$here/../../../scripts/debian-packages.sh" binutils:strip jq:jq rpm:rpmbuild
[ -x "$project/.build/debug/generate-manual" ] || "$project/scripts/build.sh" --product generate-manual
umask 022
work=$(mktemp -d "$lab/work.XXXXXX")
trap 'rm -rf "$work"' EXIT
# The scripts work in a copy of the project, so that a release in its dist/ stays as it is.
cp -r "$project"/{packaging,scripts,playbooks,docs,LICENSE} "$project"/*.md "$work"
ln -s "$project"/{.build,.git,Benchmarks,Sources,Tests} "$work"
mkdir "$work/dist"
strip -o "$work/dist/evenkeel" "$program"
# Only `make program` lists the linked parts, and no case reads that list.
touch "$work"/dist/{NOTICES.txt,evenkeel.spdx.json}
"$project/scripts/manual-pages.sh" "$work/dist/evenkeel" "$work/dist/man"

# The usual compression of the packages would take minutes.
echo '%_binary_payload w0.gzdio' >"$work/.rpmmacros"
"$work/packaging/image.sh"
HOME=$work DPKG_DEB_COMPRESSOR_LEVEL=0 "$work/packaging/build.sh"

rm -rf "$product"
mkdir "$product"
mv "$work"/dist/*.deb "$product/evenkeel.deb"
mv "$work"/dist/*.oci.tar "$product/image.tar"
mv "$work"/dist/*.tgz "$product/chart.tgz"
for library in $(ldd "$program" | grep -o '/[^ ]*'); do
  chroot "$lab/root" test -e "$library" || echo "${library#/}"
done | tar --create --file "$product/libraries.tar" --dereference --directory / --files-from -
echo "$recipe" >"$product/recipe"
