// Package scheduler is the part of activation that leads local identities to an ATX in each epoch,
// and assigns the PoST work that they need (spec 04 §4–6).
//
//	smeshing      a worker for each identity that this process holds
//	  ├─ poets    registrations, certificates and proofs of PoET servers
//	  ├─ schedules   which PoET schedule each identity has
//	  └─ storage  the inventory of disks and PoST data, and the tasks that follow from it
//	       ├─ placement   the disk that each initialization gets
//	       └─ tasks       the queue of PoST work, for post-workers and for post-services (package postservice)
//
// This package connects them, and applies what operators set (package settings): whether identities
// smesh, their coinbase, and the options of their PoST data. The supervised identity has the key file local.key. As in
// go-spacemesh, the configuration can make it wait until an operator starts smeshing.
//
// It has no keys: Keys signs, and reports which identities are held. It stores no ATX or PoET proof
// itself: the validator's intake does. A node with neither post-workers nor post-services runs only
// the queue.
//
// Failure: all progress is in rows, from which an identity resumes in any process.
//
// In the configuration, Off makes the supervised identity wait, InitKeys selects the identities whose data this node
// initializes, and ExclusiveID is set if no other activation can run. The smesher is nil if only the queue runs.
package scheduler
