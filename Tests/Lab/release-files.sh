#!/usr/bin/env bash
# Checks the SBOM in dist/ and the workflows with their public checkers. The first run downloads these into .build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
tools=$PWD/.build/release-checkers

if [ ! -x "$tools/python/bin/ntia-checker" ]; then
    python3 -m venv "$tools/python"
    "$tools/python/bin/pip" install --quiet ntia-conformance-checker
fi
[ -x "$tools/conda/bin/actionlint" ] ||
    micromamba create --yes --quiet --root-prefix "$tools/mamba" --prefix "$tools/conda" --channel conda-forge actionlint

"$tools/python/bin/pyspdxtools" --infile dist/evenkeel.spdx.json
"$tools/python/bin/ntia-checker" dist/evenkeel.spdx.json
"$tools/conda/bin/actionlint" -verbose .github/workflows/*.yml
