package contract

import (
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Execute applies layers in one transaction. Layers must be applied in order; any but
// the next is Conflict. A repeat with the same block returns the reply for the first layer. With
// another block it is Conflict: call Revert first.
func Execute() Endpoint[ExecuteRequest, ExecuteReply] {
	return Endpoint[ExecuteRequest, ExecuteReply]{
		subject: "state.execute", owner: StateService, urgent: true,
		Request: message[ExecuteRequest](), Reply: message[ExecuteReply](),
	}
}

// ExecuteOptimistic applies a layer before its block exists: it executes the transactions
// in the given order, and makes a block of those that are effective (spec 07 §9.3). Block
// and layer are stored in one transaction. It fails like Execute; a repeat returns
// the stored block.
func ExecuteOptimistic() Endpoint[OptimisticRequest, OptimisticReply] {
	return Endpoint[OptimisticRequest, OptimisticReply]{
		subject: "state.execute_optimistic", owner: StateService, urgent: true,
		Request: message[OptimisticRequest](), Reply: message[OptimisticReply](),
	}
}

// LinkProposal records the transactions of a proposal (spec 07 §13.4). If some
// are not stored or not known to be valid, it returns these, to be fetched, and records
// none. A repeat changes nothing.
func LinkProposal() Endpoint[ProposedTransactions, SelectReply] {
	return Endpoint[ProposedTransactions, SelectReply]{
		subject: "state.link_proposal", owner: StateService, urgent: true,
		Request: message[ProposedTransactions](), Reply: message[SelectReply](),
	}
}

// Revert undoes the layers after To. A repeat changes nothing.
func Revert() Endpoint[RevertRequest, RevertReply] {
	return Endpoint[RevertRequest, RevertReply]{
		subject: "state.revert", owner: StateService, urgent: true,
		Request: message[RevertRequest](), Reply: message[RevertReply](),
	}
}

// Select selects transactions of the mempool for one proposal. It is read-only.
func Select() Endpoint[SelectRequest, SelectReply] {
	return Endpoint[SelectRequest, SelectReply]{
		subject: "state.select", owner: StateService, urgent: true,
		Request: message[SelectRequest](), Reply: message[SelectReply](),
	}
}

// SubmitTransaction validates, stores and publishes a transaction of a local client, given
// as its bytes. A repeat has the rule of a duplicate. After an error, the transaction may or may not be stored.
func SubmitTransaction() Endpoint[[]byte, validation.Result] {
	return Endpoint[[]byte, validation.Result]{
		subject: "state.submit", owner: StateService,
		Request: raw(), Reply: result(),
	}
}

// StoreBlock validates and stores a block that consensus made. A repeat is accepted.
func StoreBlock() Endpoint[wire.Block, validation.Result] {
	return Endpoint[wire.Block, validation.Result]{
		subject: "state.store_block", owner: StateService, urgent: true,
		Request: object[wire.Block](), Reply: result(),
	}
}

// Projected returns what accounts will hold once the mempool is executed (spec 09 §3.1).
// It is read-only.
func Projected() Endpoint[ProjectedRequest, ProjectedReply] {
	return Endpoint[ProjectedRequest, ProjectedReply]{
		subject: "state.projected", owner: StateService,
		Request: message[ProjectedRequest](), Reply: message[ProjectedReply](),
	}
}
