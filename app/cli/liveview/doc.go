// Package liveview shows the status of a running node: a view that is redrawn on a terminal,
// plain lines elsewhere.
//
// It computes nothing about the node. Render and Lines are pure functions of the messages of
// smeshery.v1: the view of one status, and the changes between two.
//
// A layer is settled once it is applied, and is either certified or over.
package liveview
