// Package compatibility compares the working tree with the last release: its migrations, SQL statements, subjects,
// settings, resources and chart values must still work. docs/releasing.md has the rules.
//
// The tests need the repository's history, so they have the build tag history. Run them with make compatibility.
package compatibility
