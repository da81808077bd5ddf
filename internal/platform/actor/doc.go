// Package actor runs protocol state machines: a bounded mailbox, a loop that handles one
// message at a time, and a supervisor that restarts it after failures.
//
// Actors are the concurrent parts of a service, such as identity workers, hare sessions
// and sync tasks. Each has one goroutine, which uses its state machine without locks. Slow
// work runs in other goroutines, which send their results to the mailbox.
//
//	Send ──► Mailbox ──► Actor.Handle ──► (one transaction) ──► effects
//	           │ full: Block, DropOldest or Reject
//
// Invariants:
//   - A mailbox has a limit for messages, and optionally for bytes. Its overflow policy has
//     no default.
//   - A mailbox is first in, first out.
//   - A closed mailbox accepts no messages; those that are in it can still be received.
//   - Supervisor.Wait returns only after all its goroutines have ended.
//
// Failure: after a panic or an error of an actor, the supervisor waits for a backoff, and
// starts a new actor from persisted data. Pending messages stay in the mailbox. The message
// that was being handled is lost, as in a crash, so handlers must be idempotent.
//
// There is one policy for panics. Every goroutine starts through a Group, which continues a panic
// in the goroutine that waits for it. So a panic rises to the nearest supervisor: that of an
// identity's worker, a server that fails the request, or the node, which restarts the service.
// Backoff and Sleep are the only ways to pause before a retry.
//
// The package works under testing/synctest.
package actor
