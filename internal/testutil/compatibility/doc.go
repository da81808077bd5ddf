// Package compatibility compares the working tree with the last release: its migrations, SQL statements, subjects,
// settings, resources and chart values must still work. docs/releasing.md has the rules.
//
// Before the first published release there is no baseline. The working tree is then compared with itself, which forbids
// no change, but keeps the comparisons working.
//
// The tests need the repository's history, so they have the build tag history. Run them with make compatibility.
package compatibility
