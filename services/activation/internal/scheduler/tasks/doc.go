// Package tasks is the queue of work for post-workers, and keeps the inventory of their PoST data. All state is in
// Postgres, so several activations may serve one queue. Go decides; SQL locks, loads and stores
// (docs/design/storage.md).
//
//   - A task is work of one kind for one identity. kinds.go declares what each kind needs. Submitting the same kind,
//     identity and key again finds the same task. A task is open while it is waiting or running, and has ended after.
//   - An attempt is one assignment of a task to a worker, which sends heartbeats until it finishes. Without heartbeats
//     the worker is lost. A post-service is a remote prover that is connected to this process and has its own data.
//   - A copy is a directory with an identity's labels, on a disk that is mounted at a place (WORKER:DISK). Workers
//     announce their copies. A task works on the copy that its identity uses, unless it is targeted at a certain copy.
//     A sample is a small check of a copy's labels, and a rehearsal measures how fast a disk would prove.
//   - A reconciliation is a transaction that changes copies or requests, asks package inventory for a plan for each
//     identity, and stores that plan: the copy to use, and the task that repairs, resizes or moves the data.
//   - A verification shows that the used copy has all labels of an unused copy, while that one is out of reach. Only
//     then is the unused copy spare, and only then is it deleted. verification.go has its stages.
//   - A confirmation is an operator's permission to delete or compute labels, or to use a disk. It holds only in the
//     database in which it was given (confirmations.go).
//
// A new task is waiting. Only these transitions change its state. Each is a statement in sql/transitions.sql, which is
// appended to a statement that selects the tasks: statement("select_late") + statement("fail").
//
//	transition   from                    to         when
//	take         open                    running    a worker asks; a running task only if its worker is lost
//	take_remote  open                    running    the same, for a post-service
//	retry        running                 waiting    the worker gives the task back, with a delay
//	reject       running                 waiting    the result is invalid, so other workers go first
//	requeue      open                    waiting    another copy is used, a task is preempted, or the node starts
//	restart      open                    waiting    the plan has changed the work, so the progress is void
//	complete     open,failed,cancelled   completed  the result is valid; only a proof counts after its attempt
//	fail         open                    failed     no worker can do it, or the deadline has passed
//	cancel       open                    cancelled  the result is no longer needed
//	resubmit     ended                   waiting    the task is submitted again
//	replace      open,ended              waiting    a K2Pow is needed again, or it or a trial gets another input
//
// The nearest deadline goes first. Initializations have none: they are ordered by the first PoET registration that they
// can reach, and new data gets its disk when a worker takes the task.
//
// Workers are not trusted. Each call has the authenticated worker as an argument, and the name of a disk is the hash of
// its secret. Proofs, proofs of work and VRF nonces are verified before they are stored. Workers wait for notices
// (notices.go). Provider implements smeshing.PostProvider with the queue.
//
// Further terms:
//   - A submission is the request for a task. Its input is the encoded message that tells the worker what to compute.
//     Its work (read.Work) says where: the target copy, a source to copy labels from, and the bytes that it may delete.
//     A task without work uses the identity's used copy.
//   - A completion stores the end of an attempt, from the worker's report. A remote report comes from a post-service.
//   - The home is the disk with an identity's data. The data on a draining disk moves to other disks.
//   - A trial proof is a targeted proof, by which a copy shows that it exists. A K2Pow is a proof of work, of
//     which a PoST proof needs one for each group of nonces.
//   - A phase is the time within each epoch at which an identity's PoET registration closes.
//   - A stamp changes whenever the files of a copy are written.
package tasks
