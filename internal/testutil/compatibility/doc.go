// Package compatibility compares the working tree with the last release: its migrations, SQL statements, subjects,
// settings, resources and chart values must still work. docs/releasing.md has the rules.
//
// If scripts/last-release calls the upgrade breaking, differences are only logged, and the last release must refuse the
// new schemas instead.
//
// The tests need the repository's history, so they have the build tag history. Run them with make compatibility.
package compatibility
