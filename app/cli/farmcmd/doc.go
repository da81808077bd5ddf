// Package farmcmd has the commands disk and worker, with which an operator manages the disks and the machines of a
// running node. Each task is one command, and restarts nothing. docs/operations/disks.md explains them.
package farmcmd
