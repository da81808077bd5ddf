// Package tasks is the queue of work for post-workers: PostInit, PostProve, K2Pow,
// PostCheck, PostRepair, PostRehearse and PostDelete (architecture §4).
//
// All state is in rows. Workers take tasks over the bus, send heartbeats while they work
// and finish them. Each assignment is a numbered attempt, and only the worker of the last one
// may send heartbeats or finish:
//
//	            take: attempt+1                finish: done, with the result
//	waiting ──────────────────────► running ─────────────────────────────► done
//	   ▲                               │ └──── finish: failed, cancelled, late ─► failed
//	   └── retry, an invalid result, or no heartbeat for WorkerTimeout ┘
//
// The nearest deadline goes first. A result is stored in the transaction that completes
// the task. An identity uses one copy of its data, and only workers with that one get its
// tasks. New data is placed when a worker with room takes its initialization; the one that
// can reach the earliest registration goes first (ADR 0055). A worker that asks for checks
// gets the sample that is due, and a check that finds wrong labels is followed by a repair.
// A post-service that is
// connected for an identity proves concurrently to the disk with its data, or instead of it
// if it proved before: the first proof is stored.
//
// Workers announce each copy of the data. Every transaction that changes this inventory has package inventory decide
// which copy is used, and which is repaired, resized or moved (ADR 0072).
//
// Workers are not trusted (ADR 0037). The names of a worker and of a disk are hashes of secrets
// in their requests. Proofs, proofs of work and VRF nonces are verified before they are stored.
// A worker creates no task, except for the proofs of work of its own proof, and repairs of its own disks.
// It is notified of each solved proof of work, so waiting for one costs no request.
//
// Notifications are best-effort; workers and waiters poll as well. Several activations may
// serve one queue.
//
// Provider implements smeshing.PostProvider with the queue.
package tasks
