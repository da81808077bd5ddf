// Package monitor answers "is all well, and what do I do?". It reads the rows and replies of the services, and changes
// nothing. It implements smeshery.v1.NodeService, whose messages the console and the commands show
// (docs/design/services.md).
//
// The Monitor reads a Snapshot about once a second. All clients share it, so it is immutable. It has three parts, and
// the costly parts are read less often:
//
//	nodeHealth  services, peers, layers, settings     every second
//	FarmView    identities, tasks, disks, forecasts   1 s, and 1 s more for each 1,000 identities
//	earnings    eligibilities, rewards, income        2 s, and 6 s more for each 1,000 identities
//
// Without clients the monitor slows down. A part that cannot be read keeps its last values, and the status names it as
// unknown. Only Run refreshes, and a refresh ends within four seconds. The farm and the earnings are read beside it,
// for as long as they need. Clients only wait for snapshots, so each can leave at its own deadline.
//
// newFarmView computes a FarmView from rows, without I/O. It shows the placements that activation has stored, and the
// dry runs of actions call the same functions as activation does: farm.Place and inventory.Farm.Decide.
//
// Its checks raise problems from the catalogue in package problems. All identities with the same cause share one
// problem. Package triage groups them with the problems that processes report.
package monitor
