// Package shell quotes the values in the commands that we print, so that users can paste them into a shell.
//
// Invariants:
//   - A shell reads a quoted word as exactly the original bytes, and expands nothing in it.
//   - A quoted word is one line of valid UTF-8, without backquotes or repeated spaces. So it stays intact in Postgres,
//     in a table on the terminal, and in the console's HTML.
package shell
