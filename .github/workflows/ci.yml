# The same targets as .ci/run, in jobs that run side by side. A test compares the two files.
name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  debian:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: golang:1.26-bookworm
      # Some tests mount disks and create network namespaces.
      options: --privileged
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: lint
            commands: |
              make lint
              make lint-workflows
              make verify
              make compatibility
              make vuln
              make operator-verify
          - name: test
            commands: |
              make test
              make vectors
          - name: system
            commands: make test-system
          - name: kubernetes
            commands: |
              make chart-test
              make operator-test
              make snapshot IMAGES=false
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the last release is in the history
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$PWD"
      - run: make setup
      - run: ${{ matrix.commands }}

  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      RANDOMX_URL: https://deb.debian.org/debian/pool/main/libr/librandomx/librandomx_1.1.10.orig.tar.gz
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
      - uses: mamba-org/setup-micromamba@v2
      - run: make setup
      - run: .ci/with-docker make images-test sbom kind-test BUSY_MACHINE=1 SCENARIOS='upgrade addresses import tutorial'
