name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: swift:6.3-bookworm
      # The tests make their own namespaces, and install the packages in them.
      options: --privileged --init
    env:
      # The checkout belongs to the runner's user, and Git must read its commit as root.
      GIT_CONFIG_COUNT: "1"
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - run: apt-get update && apt-get install --yes make
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: make lint test
      - run: make packages
      - run: make test-installation
      - run: make publish TAG="$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
