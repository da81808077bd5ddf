// Package snapshotcmd has the command snapshot. A snapshot is a file with the history of a network, from which a new
// node starts without a sync. Package snapshot does the work.
package snapshotcmd
