// Package budget limits the cost of all calls together, so that the other services of a
// node have CPU time and memory however many clients there are and whatever they
// request.
//
//	a call ──► Unary: its request counts ──► Turn: it computes ──► Send: its response counts ──► read by the client
//
// Invariants:
//   - A client, which is an IP address or a /64 of IPv6, gets no more of a resource than
//     it leaves free. One client gets half, n greedy ones 1/(n+1) each, and as much is
//     left for a new one.
//   - Calls that compute have a turn, a slot of a fair scheduler. There are Limits.Cores
//     turns, and the client that used least CPU time recently gets the next one:
//     small calls do not wait for large ones.
//   - A call that waits for a client, another service or an event has no turn.
//   - A call that a limit refuses has had no effect (see Commit).
package budget
