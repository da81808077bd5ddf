// Package liveview shows what changes: a view that is redrawn on a terminal, and plain lines elsewhere.
//
// It computes nothing about the node. Render and Lines are pure functions of the messages of smeshery.v1: the view of
// one status, and the changes between two. A layer is settled once it is applied, and is either certified or over.
//
// A view is never higher than its terminal, because the lines above the screen could not be redrawn. Problems get their
// room first, and whatever is left out is counted. Repaint shows any other view, and Watchable makes a view of the
// output of any command.
package liveview
