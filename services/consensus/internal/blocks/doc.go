// Package blocks makes blocks of hare's outputs: it plans a layer's block, has it
// executed or stored, adopts it as this node's output, signs certify messages for it, and
// has the layer processed (spec 06 §10, §11.2, §12.4).
//
//	Enqueue ─▶ plan ─┬─ optimistic: waits for the layer below ─▶ execute ─┐
//	                 └─ else ─▶ store ────────────────────────────────────┴─▶ adopt ─▶ process
//	                                                                          └─▶ certify
//
// An output is the set of proposals that hare has agreed on, and the parts of a block are these proposals. A plan has
// the rewards and transactions that they give. An optimistic plan is executed first, and its block results from that.
//
// Invariants:
//   - One worker handles outputs in the order of their arrival, and waiting layers in
//     the order of layers.
//   - A layer is executed ahead of its block only if it is the one after the last that
//     the state applied.
//   - A layer that gets no block is removed from hare's layers, so that sync or votes
//     decide it.
//
// Failure: a layer that cannot be planned is decided by its certificate. While Postgres
// or state are unavailable, waiting layers are retried with each poll. An output that was
// not adopted is lost in a crash, and votes decide the layer.
package blocks
