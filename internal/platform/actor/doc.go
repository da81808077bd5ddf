// Package actor starts, wakes and restarts the goroutines of a service.
//
// An actor is a goroutine that owns some state, such as the worker of an identity, the driver of hare, or the holder of
// leases. It is a plain function with a loop, and implements no interface. Most actors receive no messages: others
// change rows or fields, and notify a Signal. The actor then reads what there is to do, and stores each step.
//
//	Signal.Notify ──┐
//	                ├──► Signal.Every ──► read, act, store
//	interval ───────┘
//
// The interval repairs what no notification has announced, so it is long (docs/design/services.md). Requests of other
// services wait in the bounded queues of package bus.
//
// Failure: after a panic or an error of an actor, a Supervisor waits for a backoff, and calls the function again, which
// starts from stored data. The step that was in progress is lost, as in a crash, so steps must be idempotent.
//
// A step that hangs neither fails nor panics. So actors enter their steps into Deadlines, by which a replica learns
// that it should step down, and a process that it should be restarted.
//
// There is one policy for panics. Every goroutine starts through a Group, which continues a panic
// in the goroutine that waits for it. So a panic rises to the nearest supervisor: the supervisor of an
// identity's worker, a server that fails the request, or the node, which restarts the service.
// Backoff and Sleep are the only ways to pause before a retry.
//
// The package works under testing/synctest.
package actor
