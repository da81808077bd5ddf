// Package intake validates and stores batches of ATXs, PoET proofs and malfeasance proofs.
//
//	decode, signatures ──► load ──► validate ──► PoST proofs ──► commit
//	   (all cores)          one      pkg/atx     (all cores)      one
//	                      round trip    ▲             │       transaction
//	                                    └── invalid ──┘
//
// A batch is validated on the assumption that every PoST proof is valid; then the proofs
// that the rules requested are verified on all cores. If all are valid, as among honest
// peers, the results stand; otherwise the batch is validated again with the results that
// are known now. The results are the same as if each ATX had been verified in its turn.
//
// An entry is an ATX during its validation. A View has the rows that a batch has loaded, and an overlay with what
// the batch's earlier ATXs add to them. An ATX is validated after its dependencies, wherever they are in the batch. A
// batch is stored in segments: a segment ends after an ATX that marries identities, because that changes their sets.
//
// A segment is committed under the lock of the feeds (package db). If the heads of the feeds have moved since it was
// loaded, another process or batch has written meanwhile. If those rows concern the segment, it is loaded and validated
// again under the lock; its proofs stay verified. A new ATX concerns a segment that names it, or that has an ATX of the
// same identity. A new proof of malfeasance concerns every segment, and so does any row where version 2 is involved.
// BenchmarkReplicas measures the work under the lock, which more replicas cannot share.
//
// A Pipeline loads the next batches while one is written. Before such a batch is validated, the same check decides
// whether it is loaded again.
//
// What costs an adversary nothing is kept only within limits: a proof of malfeasance against a key without an ATX (an
// accusation), and a PoET proof that no stored ATX has claimed.
//
// An internal error is the outcome's Err with an unknown action, or the error of Handle;
// then nothing of the failed part is stored.
//
// Deferred proofs are the proofs that a pass has assumed to be valid; the memo caches their results across batches. An
// outcome's Effects are what it stores. A post is one identity's share in an ATX. Married identities form a set, and
// may publish one merged ATX together. Of a view's rows, signed has the ATX that an identity has signed in an epoch,
// posted the ATX with its post in an epoch, and postedOn the ATX with its post on a previous ATX.
package intake
