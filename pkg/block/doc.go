// Package block generates a layer's block from hare's output, validates blocks of
// peers, and collects certificates of hare's output (spec 06 §10, §11, §12.4).
//
//	hare output ─▶ Generate ─▶ Plan ──▶ Block, once the state is there
//	                                     │
//	certify messages ─▶ Certifier ◀──────┘ Register
//	                       └──▶ Save: rows of the layer, output for the tortoise
//
// Generate gives every honest node the same bytes. A plan is optimistic if most
// proposals agree on the state before the layer: then its transactions are executed
// first, and the block has those that were executed. Under the strict rules, each proposal fills a part
// of the block that follows its weight (docs/design/consensus.md).
//
// Invariants:
//   - A block does not depend on the order of the proposals (except with more than 100
//     transactions with the same principal and nonce, spec 06 §18).
//   - A certificate is saved once for a layer and block, and only with messages
//     that were signed by eligible identities.
//   - More than one valid certificate in a layer makes its output empty.
//   - Messages for unknown blocks are limited per identity and layer.
//
// The package has no I/O. Rows of a layer are arguments, changes are results; the
// caller writes them in one transaction before it processes anything else.
package block
