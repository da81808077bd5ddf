# Runs targets of make in jobs side by side. The workflows CI and Nightly call it.
name: Checks
on:
  workflow_call:
    inputs:
      targets:
        description: A JSON list. Each entry is a job, and has the arguments of make for it.
        type: string
        required: true
permissions:
  contents: read

jobs:
  make:
    name: ${{ matrix.targets }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        targets: ${{ fromJSON(inputs.targets) }}
    # The suites that need Docker or create a system run on the machine itself, and all others in Debian.
    container:
      image: ${{ !contains(matrix.targets, 'kind') && !contains(matrix.targets, 'packages') && !contains(matrix.targets, 'docker') && !contains(matrix.targets, 'bare') && 'golang:1.27-bookworm' || '' }}
      options: --privileged # some tests mount disks and create network namespaces
    env:
      RANDOMX_URL: https://deb.debian.org/debian/pool/main/libr/librandomx/librandomx_1.1.10.orig.tar.gz
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the last release is in the history
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$PWD"
      - shell: bash
        run: |
          root=()
          [[ $(id -u) == 0 ]] || root=(sudo --preserve-env env "PATH=$PATH")
          "${root[@]}" make --keep-going ${{ matrix.targets }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.targets }}
          include-hidden-files: true
          path: |
            .build/e2e
            **/testdata/fuzz
