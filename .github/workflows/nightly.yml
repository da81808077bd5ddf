# All end-to-end suites, side by side.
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
      suites: ${{ steps.select.outputs.suites }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: select
        run: echo "suites=$(scripts/e2e list | jq -Rnc '["e2e SUITE=" + inputs]')" >>"$GITHUB_OUTPUT"

  checks:
    needs: select
    uses: ./.github/workflows/checks.yml
    with:
      targets: ${{ needs.select.outputs.suites }}
