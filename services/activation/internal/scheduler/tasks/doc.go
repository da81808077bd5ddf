// Package tasks is the queue of work for post-workers (docs/design/storage.md). All state is in Postgres, so several
// activations may serve one queue. It knows nothing of what a result means: package storage decides that.
//
// A task is work of one kind for one identity. Submitting the same kind, identity and key again finds the same task. A
// task works on the copy that its identity uses, unless it is targeted at a certain copy.
//
// A new task is waiting. A worker takes it, sends heartbeats while it is running, and ends the attempt with a report.
// Without heartbeats the worker is lost, and the task stays with it until another worker takes it. Transition lists all
// changes of state.
//
// The nearest deadline goes first. Initializations have none, and package placement hands them out.
//
// Workers wait for notices instead of polling. A notice is only a hint, and Reap makes up for those that are lost.
package tasks
