// Package liveview shows the state of a running network: a view that is redrawn on a terminal,
// plain lines elsewhere.
//
// A Watcher reads a State from the services' tables, whenever the stream of events reports a
// change. Render and Lines are pure functions of states: the view of one, and the changes
// between two.
package liveview
