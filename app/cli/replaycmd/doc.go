// Package replaycmd has the command replay, which feeds the history of another node to a new node, and prints where
// their results differ. The source of that history is a recording or a state.sql. Package replay does the work.
package replaycmd
