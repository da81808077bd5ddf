// Package clocktest has a clock that changes only when a test moves it. storetest.Clock returns such a clock that is
// also the time of a database.
//
// Set fires the timers that are due and returns at once. It is for the time of the protocol.
//
// Advance and Elapse also wait for what they have woken, which is done when it stops its timer. They are for the loops
// of clock.Timer.Every, such as the renewal of leases. Advance jumps, so that everything expires that is due. Elapse
// stops at each timer, so that only those leases and heartbeats expire that no running process renews.
package clocktest
