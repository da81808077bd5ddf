// Package needs lets a test say what it needs beyond Go, a C compiler, PostgreSQL and RandomX. A test that lacks
// something skips with the reason, so that `go test ./...` passes on every machine that can run a node.
//
// Two things select tests on purpose: the flag -short, and the build tag e2e. Each function of this package skips under
// -short, so that `make test` runs the same tests on every machine.
//
// If the variable SMESHERY_TEST_NO_SKIP is set, a selected test fails for what the machine lacks. The end-to-end suites
// set it, so that an incomplete run cannot pass for a complete one.
package needs
