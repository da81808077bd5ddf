version: "2"

run:
  timeout: 15m
  tests: true
  build-tags: [helm, history, kubernetes]
  allow-parallel-runners: true
  modules-download-mode: readonly

linters:
  default: none
  enable:
    - bodyclose
    - containedctx
    - copyloopvar
    - durationcheck
    - errcheck
    - errorlint
    - exhaustive
    - gocheckcompilerdirectives
    - gocognit
    - gocritic
    - govet
    - ineffassign
    - misspell
    - nestif
    - nilerr
    - noctx
    - nolintlint
    - reassign
    - revive
    - rowserrcheck
    - sqlclosecheck
    - staticcheck
    - testifylint
    - unconvert
    - unused
    - usestdlibvars
    - wastedassign
  settings:
    errcheck:
      check-type-assertions: false
    exhaustive:
      default-signifies-exhaustive: true
      # We handle only a few values of these enums of libraries.
      ignore-types: '(codes\.Code|protowire\.Type)$'
    gocognit:
      min-complexity: 15
    nestif:
      min-complexity: 4
    gocritic:
      # The default set of diagnostics; style is the formatter's and the reader's.
      disabled-checks:
        - badCond
        - singleCaseSwitch
        - ifElseChain
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: dot-imports
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: exported
          arguments: [disableStutteringCheck]
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: waitgroup-by-value
    testifylint:
      disable-all: true
      enable:
        # An assertion that fails outside of the test's goroutine hangs it until the time limit.
        - go-require
    staticcheck:
      checks:
        - all
        # Message fields keep the spec's names (MsgId, Ids); methods of a
        # message say Code where its comment says what spec section lays it out.
        - -ST1000
        - -ST1003
        - -ST1020
        - -ST1021
        - -ST1022
        # Rewrites that are a matter of taste.
        - -QF*
  exclusions:
    # Generated files are known by their names. To know them by their first line, the linter would open the file of each
    # finding, and for a file with cgo the caches may name another checkout, which may be gone.
    generated: disable
    paths: ['\.pb(_test)?\.go$', 'zz_generated']
    # Closing what was only read may fail unseen.
    presets: [std-error-handling]
    rules:
      # A test may drop what its assertions do not need.
      - path: _test\.go
        linters: [bodyclose, durationcheck, errcheck, noctx]
      # Each subtest counts as a level of nesting, so these measures would punish tests for naming their cases.
      # A test also handles only the values of an enum that it produces.
      - path: _test\.go
        linters: [exhaustive, gocognit, nestif]
      # The harness runs only in tests, whose time limit ends its calls.
      - path: test/e2e/harness/
        linters: [noctx]
      # Grafana's SDK prefers a model of dashboards that only the newest Grafana reads.
      - path: deploy/monitoring/
        linters: [staticcheck]
        text: "SA1019.*dashboardv2"
      # Users have X25519 keys, and Debian's age-keygen generates no others.
      - linters: [staticcheck]
        text: "SA1019.*age.*X25519"
      # What cgo makes of calls.
      - path: _cgo\.go
        linters: [gocritic]
      # A constant of a group says what it means, without its name in front.
      - linters: [revive]
        text: "comment on exported const"
      - path: _test\.go
        linters: [revive]
        text: "exported:"

formatters:
  enable:
    - gofmt
    - goimports
  settings:
    goimports:
      local-prefixes:
        - github.com/smeshery/smeshery

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
