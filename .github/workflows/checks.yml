name: Checks

on:
  pull_request:

permissions:
  contents: read

concurrency:
  group: checks-${{ github.ref }}
  cancel-in-progress: true

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      # The tests make their own PID and network namespaces.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install --yes make
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: make lint
      - run: make test
