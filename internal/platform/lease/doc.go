// Package lease grants exclusive leases on names, such as an identity or the leadership of
// a service, to one process at a time. Postgres decides.
//
// A lease is a row with a name, its holder and a term, and changes only when it moves. Each acquisition increments the
// term, and rows are never deleted, so that a term is never used twice. A holder has one more row, its heartbeat, with
// the expiry of all its leases by the database's clock. A renewal writes only that row (docs/design/services.md). It is
// also written without any lease, because it is the only sign of life of a replica.
//
//	       acquire (expired or never held): term+1
//	free ──────────────────────────────────────────► held ─┐ renew: same term
//	  ▲                                                │   ◄┘
//	  └── resign, or TTL without a renewal ◄───────────┘
//
// Two mechanisms protect what a lease is for:
//
//  1. The trust window. A holder trusts a lease until
//     start of its last successful renewal + TTL - Margin, by the local clocks.
//     Term returns the lease only within the window. The database starts to count the TTL
//     later, so that the window ends before another process can acquire the lease. It
//     protects actions without a row, such as publishing.
//
//  2. The term as a fencing token, in the same statement as each guarded write. It protects
//     rows from a holder whose clock is wrong:
//
//     WITH held AS (
//     SELECT name FROM lease WHERE name = $1 AND term = $2 FOR SHARE
//     )
//     INSERT INTO guard (…) SELECT … FROM held
//
// Zero affected rows mean that the lease is lost. FOR SHARE is required: it blocks the next
// acquisition until this transaction has committed, and makes this statement read the row
// again after it waited for an acquisition. A check in an earlier statement, or without the
// lock, is not safe.
//
// A heartbeat must not restore the trust in a lease that has moved. So an acquisition locks the heartbeat of the
// expired holder, and each move changes the revision in that row. A holder that finds another revision reads its leases
// before it trusts any. It then also releases strays: leases that the table has for it, but that it does not hold,
// because a reply was lost, a release has failed, or an earlier process had the same ExclusiveID.
//
// Clocks. The window is measured by the monotonic clock that includes suspended time, and by
// the wall clock; the longer duration counts. A clock that jumps ahead ends the trust until
// the next renewal; one that jumps back has no effect. A test replaces both clocks and the timers with
// Process.LeaseClock. The clock of the protocol, which services receive, is never used here.
//
// A lease means that its holder can work. A process that is not Config.Able lets its leases expire, and keeps their
// terms if no other process is able either. A leader that fails repeatedly releases its lease for a moment.
// A holder that is Config.Impaired has no trust window, because any process that is not may take its leases at once.
//
// Those are causes, and no list of causes is complete. So a holder that has Config.Missed its duty, for whatever
// reason, offers its leases: again and again it is impaired for a moment. Its term goes on unless another process
// takes the offer. It is then reluctant for some time: it declines offers, but still succeeds a dead holder.
//
// Failure: without Postgres the trust window ends. When Postgres is available again, the
// lease is renewed under the same term, or, if another process acquired it, reported as lost
// and requested again. If the reply to an acquisition was lost, the next attempt of the same
// process acquires the lease under a new term.
//
// A lease is contested if another process held it at the last attempt. The lag is 0 for a healthy holder, and a whole
// TTL for an impaired one, whose heartbeat is therefore written as already expired.
package lease
