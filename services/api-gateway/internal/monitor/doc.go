// Package monitor answers "is all well, and what do I do?". It reads the rows and replies of the services, and changes
// nothing. It implements smeshery.v1.NodeService, whose messages the console and the commands show
// (docs/design/services.md).
//
// # Snapshots
//
// The Monitor reads a Snapshot about once a second. All clients share it, so it is immutable. It has three parts, and
// the costly parts are read less often:
//
//	nodeHealth  services, peers, layers, settings     every second
//	FarmView    identities, tasks, disks, forecasts   1 s, and 1 s more for each 1,000 identities
//	earnings    eligibilities, rewards, income        2 s, and 6 s more for each 1,000 identities
//
// Without clients the monitor slows down. A part that cannot be read keeps its last values, and the status
// names it as unknown. newFarmView computes a FarmView from farmRows, without I/O.
//
// Only Run refreshes, and a refresh ends within four seconds. The farm and the earnings are read beside it,
// for as long as they need. Clients only request snapshots and wait for them, so each can leave at its own deadline.
//
// # The farm
//
// An identity is a key with PoST data. That data consists of labels, and its size is counted in units. It is on a disk
// of a storage worker, or at a remote post-service. Each directory with such data is a copy, and a dataset is all
// copies of one identity. Package inventory decides a plan for each dataset. Draining a disk moves its data to other
// disks. Workers run tasks: PostInit writes new, grown or moved data, and PostProve reads the data for a proof.
//
// In each epoch an identity goes through steps. It registers with the PoETs of its schedule, and waits for their round.
// In the cycle gap before the next round, it proves its data and publishes an ATX. The ATX counts in the next epoch,
// which is its target. Its weight is the identity's units times the PoET's ticks. That weight gives eligibilities:
// layers in which the identity may publish a proposal, and so earn a part of the epoch's subsidy.
//
// # Problems
//
// As in Ceph, health checks raise problems from a catalogue, which is in package problems. A finding is the
// problem of one identity, and all findings with the same cause become one problem. Other processes report their own
// problems over the bus. A problem is due for an alert when it has lasted for its delay.
//
// The problems are then folded into trees: each stands below a problem that can cause it, began before it, and concerns
// the same objects. The timeline knows when each began. A tree is only a notice while a healthy node could
// have it too, and if its cause has ended. A problem whose own error does not fit a tree begins another.
//
// A node that is synced and works may find that the whole network has paused. That needs evidence of a cause: an epoch
// without ATXs or without a beacon, or too few votes. The pause then replaces the problems of the layers (pauseWatch).
//
// # Fields of the rows
//
//   - Of a step: Remote means that a post-service must bring the data, and Connected that it is there. Message is why
//     the identity does not advance. Publish is the epoch of the ATX that it works on. Silent means halted or retired.
//   - Of a task: Advanced is when its progress last changed, and Reserved are the units that count on its disk already.
//   - Of a disk: its place is WORKER:DISK, and its free space is what remains once all its data is complete. A
//     clone is a second disk with the same name. A placement is an identity's option that restricts its disks.
//   - Of a plan: Home is the disk with the data, Work the task that the data needs, and Growing a size that it grows
//     to.
//   - Of the health: signs are the heartbeats of the services, peers is gossip's status, and tip has the newest layers.
package monitor
