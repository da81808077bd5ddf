// Package conformance runs the Go API of github.com/spacemeshos/post with this repository's libpost. Its tests compile
// only with that library, so they have the build tag libpost. `make e2e SUITE=conformance` builds it and runs them.
package conformance
