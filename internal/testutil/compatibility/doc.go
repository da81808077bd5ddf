// Package compatibility compares the working tree with the last release. What users see must still work, unless the
// changelog has the break. What they have stored must still open. docs/development/releasing.md has the rules.
//
// The tests need the repository's history, so they have the build tag history. Run them with make compatibility.
package compatibility
