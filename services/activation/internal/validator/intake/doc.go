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
// are known now. The results are those of verifying each ATX in its turn.
//
// ATXs see what previous ones in the batch changed (View's overlay). An ATX is validated
// after its dependencies, wherever they are in the batch. A batch is split after an ATX
// that marries identities, because that changes sets.
//
// A batch is committed under the lock of the feeds. If the heads of the feeds have moved
// since the batch was loaded, another process wrote, or another batch while proofs were
// verified: rows are loaded and everything is
// validated again, now under the lock; proofs stay verified.
//
// A Pipeline loads the next batches while one is written. Before such a batch is validated, it is loaded again if
// the rows that were stored meanwhile concern it.
//
// An internal error is the outcome's Err with an unknown action, or the error of Handle;
// then nothing of the failed part is stored.
package intake
