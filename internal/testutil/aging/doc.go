// Package aging tests that the work of a statement does not grow with the age of a node. It fills each table that
// tables.tsv marks as growing, runs each statement that names such a table, and lets Postgres count the rows that it
// reads. A new statement is tested without any change here.
package aging
