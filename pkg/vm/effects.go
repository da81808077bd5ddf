package vm

import (
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Tx is a transaction of a layer.
type Tx struct {
	ID  wire.TransactionID
	Raw []byte
	// Verified: the signatures were already verified, when the transaction was received
	// or by the caller.
	Verified bool
}

// Input has the transactions and rewards of a layer.
type Input struct {
	Layer wire.LayerID
	// Txs are in block order.
	Txs []Tx
	// Rewards are in ascending order of coinbase.
	Rewards []rewards.Share
}

// Executed is a transaction that paid its fee; its method may have failed.
type Executed struct {
	ID     wire.TransactionID
	Header wire.TxHeader
	// Result has no block until SetBlock is called.
	Result wire.TransactionResult
}

// Ineffective is a transaction that did not change any account.
type Ineffective struct {
	ID wire.TransactionID
	// Header is set if only the nonce was wrong.
	Header *wire.TxHeader
	Reason Rule
}

// Effects has the changes of a layer, which must be written in one database
// transaction: account versions and rewards as new rows, results in the rows of their
// transactions, and the state root in the row of the layer.
type Effects struct {
	Layer wire.LayerID
	// Accounts are the new versions, in the order in which they are hashed into the state root.
	Accounts []wire.Account
	// Executed is in execution order.
	Executed []Executed
	// Ineffective is in block order.
	Ineffective []Ineffective
	Rewards     []wire.Reward
	StateRoot   wire.Hash32
	// Subsidy and Fees are the created and collected amounts, in smidge. The part that
	// is not in Rewards is burnt.
	Subsidy, Fees uint64
}

// SetBlock sets the block's id in all results.
func (e *Effects) SetBlock(id wire.BlockID) {
	for i := range e.Executed {
		e.Executed[i].Result.Block = id
	}
}

// IDs returns the executed transactions in order, for a block that is built after
// execution (spec 07 §9.3).
func (e *Effects) IDs() []wire.TransactionID {
	ids := make([]wire.TransactionID, len(e.Executed))
	for i := range e.Executed {
		ids[i] = e.Executed[i].ID
	}
	return ids
}
