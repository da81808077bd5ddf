# The same targets as .ci/run, in jobs that run side by side. A test compares the two files. A push runs the suite that
# its commit selects. A pull request runs the suites of its changed paths instead.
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
      targets: ${{ steps.select.outputs.targets }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the base of a pull request is in the history
          persist-credentials: false
      - id: select
        shell: bash
        env:
          ALWAYS: '["build test test-integration", "lint verify compatibility e2e SUITE=chart"]'
          BASE: ${{ github.event.pull_request.base.sha }}
        run: |
          if [[ $BASE ]]; then
            suites=$(scripts/e2e changed "$BASE")
          else
            suites=$(scripts/e2e select)
          fi
          targets=$(xargs jq -nc "$ALWAYS"' + ["e2e SUITE=" + $ARGS.positional[]]' --args <<<"$suites")
          echo "targets=$targets" >>"$GITHUB_OUTPUT"

  checks:
    needs: select
    uses: ./.github/workflows/checks.yml
    with:
      targets: ${{ needs.select.outputs.targets }}
