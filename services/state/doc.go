// Package state is the service that owns accounts: it stores blocks and transactions,
// applies agreed layers to accounts, reverts them when consensus changes its decision,
// and holds the mempool (spec 06 §10.7, §13; spec 07 §7–§10, §13–§15).
//
//	gossip, fetches, clients ─► intake ─► transactions, blocks ─► feed to consensus
//	                               └────► pool ─► proposals
//	consensus ─► execute, revert ─► ledger ─► accounts, rewards, results, layers
//
// States: starting (schema, genesis), standby (another replica holds the lease), ready,
// draining. One replica at a time serves requests. Each write of layers or transactions
// checks the lease's term, so that a replica that lost the lease cannot write.
//
// The packages in internal state the invariants: ledger (a layer is one transaction),
// intake (validated once, stored by hash), pool (knows each pending nonce).
//
// Failure: after kill -9 at any instruction, everything that was confirmed to a caller is
// stored, and nothing is stored in part. Requests are idempotent, so callers retry them.
// Without Postgres requests fail, without NATS none arrive; the service resumes when they
// return.
//
// The lists are tables that only the API's paged queries need; they follow the applied layers a little later. The relay
// publishes the messages of the outbox table. A layer is executed optimistically if its block is made from the result.
// The origin is the first state: the genesis accounts, or a checkpoint.
package state
