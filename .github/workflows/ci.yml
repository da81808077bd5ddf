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
  select:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      slice: ${{ steps.select.outputs.slice }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: select
        run: echo "slice=$(scripts/checks select)" >>"$GITHUB_OUTPUT"

  checks:
    needs: select
    uses: ./.github/workflows/checks.yml
    with:
      targets: '["build test", "lint verify compatibility chart-test", "${{ needs.select.outputs.slice }}"]'
