package contract

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ExecuteRequest names a layer to apply.
type ExecuteRequest struct {
	Layer wire.LayerID
	// Block is zero for a layer without one.
	Block wire.BlockID
	// Next has the blocks of the following layers, at most MaxNextLayers. State applies as many as
	// fit the same transaction, possibly none. A release without this field replies BadRequest.
	Next []wire.BlockID
}

// MaxNextLayers limits ExecuteRequest.Next.
const MaxNextLayers = 255

// ExecuteReply has the state root after the last applied layer.
type ExecuteReply struct {
	StateRoot wire.Hash32
	// Executed and Ineffective count the block's transactions.
	Executed, Ineffective uint32
	// Next is how many of the following layers were applied.
	Next uint8
}

// Execute applies layers in one transaction. Layers must be applied in order; any but
// the next is Conflict. A repeat with the same block returns the reply for the first layer. With
// another block it is Conflict: call Revert first.
func Execute() Endpoint[ExecuteRequest, ExecuteReply] {
	return Endpoint[ExecuteRequest, ExecuteReply]{
		subject: "state.execute", owner: StateService,
		Request: scale[ExecuteRequest](), Reply: scale[ExecuteReply](),
	}
}

// ExecuteOptimistic applies a layer before its block exists: it executes the transactions
// in the given order, and makes a block of those that are effective (spec 07 §9.3). Block
// and layer are stored in one transaction. Errors are those of Execute; a repeat returns
// the stored block.
func ExecuteOptimistic() Endpoint[OptimisticRequest, OptimisticReply] {
	return Endpoint[OptimisticRequest, OptimisticReply]{
		subject: "state.execute_optimistic", owner: StateService,
		Request: scale[OptimisticRequest](), Reply: scale[OptimisticReply](),
	}
}

// OptimisticRequest has the block as it would be if all transactions were effective.
type OptimisticRequest struct {
	Block wire.InnerBlock
}

// OptimisticReply has the block that was made.
type OptimisticReply struct {
	ID wire.BlockID
	// Body is the encoded block.
	Body      []byte
	StateRoot wire.Hash32
}

// ProposedTransactions are the transactions of a valid proposal.
type ProposedTransactions struct {
	Layer        wire.LayerID
	Transactions []wire.TransactionID
}

// LinkProposal marks the transactions of a proposal as packed (spec 07 §13.4). If some
// are not stored or not known to be valid, it returns these, to be fetched, and marks
// none. A repeat changes nothing.
func LinkProposal() Endpoint[ProposedTransactions, SelectReply] {
	return Endpoint[ProposedTransactions, SelectReply]{
		subject: "state.link_proposal", owner: StateService,
		Request: scale[ProposedTransactions](), Reply: scale[SelectReply](),
	}
}

// RevertRequest names the last layer that stays applied.
type RevertRequest struct {
	To wire.LayerID
}

// RevertReply has the state root after that layer.
type RevertReply struct {
	StateRoot wire.Hash32
}

// Revert undoes the layers after To. A repeat changes nothing.
func Revert() Endpoint[RevertRequest, RevertReply] {
	return Endpoint[RevertRequest, RevertReply]{
		subject: "state.revert", owner: StateService,
		Request: scale[RevertRequest](), Reply: scale[RevertReply](),
	}
}

// SelectRequest requests transactions for a proposal.
type SelectRequest struct {
	Layer wire.LayerID
	// Count is the most transactions to return.
	Count uint32
	// Seed makes the selection reproducible.
	Seed [32]byte
}

// SelectReply has the selected transactions in the order of the proposal.
type SelectReply struct {
	Transactions []wire.TransactionID
}

// Select selects transactions of the mempool for one proposal. It is read-only.
func Select() Endpoint[SelectRequest, SelectReply] {
	return Endpoint[SelectRequest, SelectReply]{
		subject: "state.select", owner: StateService,
		Request: scale[SelectRequest](), Reply: scale[SelectReply](),
	}
}

// SubmitTransaction validates, stores and publishes a transaction of a local client, given
// as its bytes. A repeat returns the same.
func SubmitTransaction() Endpoint[[]byte, validation.Result] {
	return Endpoint[[]byte, validation.Result]{
		subject: "state.submit", owner: StateService,
		Request: raw[[]byte](), Reply: result(),
	}
}

// StoreBlock validates and stores a block that consensus made. A repeat is accepted.
func StoreBlock() Endpoint[wire.Block, validation.Result] {
	return Endpoint[wire.Block, validation.Result]{
		subject: "state.store_block", owner: StateService,
		Request: scale[wire.Block](), Reply: result(),
	}
}

// ProjectedRequest lists accounts.
type ProjectedRequest struct {
	Addresses []wire.Address
}

// Projection is the next nonce and the balance of an account after all its transactions
// in the mempool.
type Projection struct {
	Nonce, Balance uint64
}

// ProjectedReply has a projection for each address of the request, in its order; an
// account that does not exist has zeros.
type ProjectedReply struct {
	Projections []Projection
}

// maxProjected is the most accounts of a request.
const maxProjected = 1 << 15

// Projected returns what accounts will hold once the mempool is executed (spec 09 §3.1).
// It is read-only.
func Projected() Endpoint[ProjectedRequest, ProjectedReply] {
	return Endpoint[ProjectedRequest, ProjectedReply]{
		subject: "state.projected", owner: StateService,
		Request: scale[ProjectedRequest](), Reply: scale[ProjectedReply](),
	}
}

// Serialize implements codec.Serializer.
func (r *ProjectedRequest) Serialize(c *codec.Coder) { codec.FixedList(c, &r.Addresses, maxProjected) }

// Serialize implements codec.Serializer.
func (p *Projection) Serialize(c *codec.Coder) {
	c.Compact64(&p.Nonce)
	c.Compact64(&p.Balance)
}

// Serialize implements codec.Serializer.
func (r *ProjectedReply) Serialize(c *codec.Coder) { codec.List(c, &r.Projections, maxProjected) }

// Serialize implements codec.Serializer.
func (r *ExecuteRequest) Serialize(c *codec.Coder) {
	layer(c, &r.Layer)
	c.Fixed(r.Block[:])
	if appended(c, len(r.Next) > 0) {
		codec.FixedList(c, &r.Next, MaxNextLayers)
	}
}

// Serialize implements codec.Serializer.
func (r *ExecuteReply) Serialize(c *codec.Coder) {
	c.Fixed(r.StateRoot[:])
	c.U32(&r.Executed)
	c.U32(&r.Ineffective)
	if appended(c, r.Next > 0) {
		c.U8(&r.Next)
	}
}

// Serialize implements codec.Serializer.
func (r *OptimisticRequest) Serialize(c *codec.Coder) { r.Block.Serialize(c) }

// Serialize implements codec.Serializer.
func (r *OptimisticReply) Serialize(c *codec.Coder) {
	c.Fixed(r.ID[:])
	c.Bytes(&r.Body, 16<<20)
	c.Fixed(r.StateRoot[:])
}

// Serialize implements codec.Serializer.
func (r *ProposedTransactions) Serialize(c *codec.Coder) {
	layer(c, &r.Layer)
	codec.FixedList(c, &r.Transactions, 1<<20)
}

// Serialize implements codec.Serializer.
func (r *RevertRequest) Serialize(c *codec.Coder) { layer(c, &r.To) }

// Serialize implements codec.Serializer.
func (r *RevertReply) Serialize(c *codec.Coder) { c.Fixed(r.StateRoot[:]) }

// Serialize implements codec.Serializer.
func (r *SelectRequest) Serialize(c *codec.Coder) {
	layer(c, &r.Layer)
	c.U32(&r.Count)
	c.Fixed(r.Seed[:])
}

// Serialize implements codec.Serializer.
func (r *SelectReply) Serialize(c *codec.Coder) { codec.FixedList(c, &r.Transactions, 1<<20) }

// layer serializes a layer at full width.
func layer(c *codec.Coder, l *wire.LayerID) {
	v := uint32(*l)
	c.U32(&v)
	*l = wire.LayerID(v)
}

// appended reports whether a message has a last field that is omitted unless it is set, so that the
// release before the field still reads most messages.
func appended(c *codec.Coder, set bool) bool {
	if c.Reading() {
		return c.Remaining() > 0
	}
	return set
}
