# The slices of make test-all, side by side.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  select:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      slices: ${{ steps.select.outputs.slices }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: select
        run: echo "slices=$(scripts/checks list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  checks:
    needs: select
    uses: ./.github/workflows/checks.yml
    with:
      targets: ${{ needs.select.outputs.slices }}
