// Package outlook applies package forecast to a node (docs/design/storage.md): from the measurements of its disks and
// the schedules of its identities, it derives each disk's margin to the end of each gap, and what to do if a margin is
// negative.
//
//	Node.Forecast   margins before and during gaps, for the status
//	Node.Paces      the rates by which auto divides disks among schedules
//	Plans           the same for hardware that does not exist yet
//	ShortestTiming  the epoch and the gap that such hardware needs in a new network
//	Placement       whether one more identity on a disk would make proofs late
//	Ends            when the tasks end that are no proofs for ATXs
//
// A gap is the time in which the identities of a schedule must prove. Its margin is the time that is left after these
// proofs, and after their rivals from overlapping gaps. Speeds come from the costs of past proofs, and of rehearsals,
// which are short test runs. An identity's slowness is its time for a byte, relative to the mean of its disk: the inner
// tracks of a hard disk are slower than the outer ones. A server is a storage worker.
//
// Disks of one storage worker share its cores, and disks on one physical device share its reader. No storage worker's
// measurements affect the disks of another one.
//
// The package is pure: it has no I/O, clock or goroutine, and equal inputs give equal results.
//
// Further terms:
//   - A window has the times at which a gap opens and closes for one identity. A gap's own proofs belong to it; its
//     rivals are all proofs that may be made before it is done.
//   - A device's baseline rate comes from its rehearsals, if it has any. Its Rate also follows recent and running
//     proofs.
//   - An identity's Read is the bytes that its running proof has read, and Speed their rate. A disk's Provers has the
//     identity behind each of its Costs.
//   - More nonces shorten a proof's reading, and cost more k2pow (proof of work). With 0 nonces the worker chooses.
//     Remote cores and hash rates belong to k2pow workers on other machines.
//   - A lane is a group of tasks that wait for each other. Auto is the option by which the node chooses a schedule.
package outlook
