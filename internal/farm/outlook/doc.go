// Package outlook applies package forecast to a node (ADR 0060): from the measurements of its disks and the schedules
// of its identities, it derives each disk's margin to the end of each gap, and what to do if a margin is negative.
//
//	Node.Forecast   margins before and during gaps, for the status
//	Node.Paces      the rates by which auto divides disks among schedules
//	Plans           the same for hardware that does not exist yet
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
package outlook
