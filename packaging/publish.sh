#!/usr/bin/env bash
# Uploads the files that dist/SHA256SUMS names, with that file and its signature, as a release on GitHub:  publish.sh TAG
. "$(dirname "$0")/release.sh"

tag=${1:-}
[ "$tag" = "v$version" ] || fail "the program has the version $version, so the tag must be v$version, not '$tag'"
tagged=$(git -C "$project" rev-parse --verify --quiet "refs/tags/$tag^{commit}") || fail "there is no tag $tag"
[ "$commit" = "${tagged:0:8}" ] || fail "the program is built from $commit, but $tag is ${tagged:0:8}: run make packages there"

cd "$dist"
grep -qs '\.deb$' SHA256SUMS || fail "dist has no packages: run make packages"
sha256sum --check --quiet SHA256SUMS || fail "a file in dist has changed: run make packages again"
mapfile -t files < <(cut -d ' ' -f 3 SHA256SUMS)
gh release create "$tag" --title "Evenkeel $version" --generate-notes "${files[@]}" SHA256SUMS*
