// Package monitor answers "is all well, and what do I do?" from the rows and replies of the
// services. It implements smeshery.v1.NodeService; the console, the live view, the
// commands and testnet render the same messages (ADR 0029).
//
// All pages share one immutable Snapshot, so the cost of reading does not grow with their number.
// It has three parts, which are read at intervals that grow with their cost:
//
//	status     services, layers, settings             every second
//	inventory  steps, tasks, disks, forecast          1 s, and 1 s more for 1,000 identities
//	earnings   eligibilities, rewards, income         2 s, and 6 s more for 1,000 identities
//
// Without an open page or a stream the intervals are up to ten times as long, and those of a small node
// grow to 30 s while no problem waits for its delay (ADR 0076). Actions read all parts
// at once. So do unary calls over gRPC, with up to 32 identities. With more they use the last snapshot, as pages do,
// unless an action has ended since.
//
// A part that cannot be read retains its last values, and the status names the service that is
// unavailable. The status has the problems that the monitor finds in these parts, and those that
// processes report. Package problems defines both (ADR 0030).
package monitor
