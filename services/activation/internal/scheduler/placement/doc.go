// Package placement stores the disk that each open initialization is to get, and hands workers the initializations that
// are placed on their disks (docs/design/storage.md).
//
// Update calls farm.Place for all open initializations, and stores what has changed. It runs when tasks or disks
// change, and regularly while any initialization is open. The result follows from other rows alone, so any replica may
// compute it, and a stale result does no harm: farm.MayStart checks it again when a worker takes the task.
//
// Of the tasks that are placed on its disks, a worker gets lost data first, then moves, and then the new data that can
// reach the earliest PoET registration.
package placement
