package live

import (
	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Kind is a kind of internal events (spec 09 §7.2).
type Kind uint8

// Kinds of events.
const (
	KindTransactions Kind = iota
	KindAccounts
	KindRewards
	KindResults
	KindLayers
	KindMembers
	KindActivations
	KindMalfeasance
	KindProposals
	KindStatus
	KindErrors
	KindUsers
	kinds
)

// Event is an event for subscriptions. It is shared and must not be changed.
type Event interface {
	Kind() Kind
	// Items returns how many items of a subscription's buffer it uses.
	Items() int
}

// Transactions are new in the mempool.
type Transactions struct{ Transactions []state.Transaction }

// Accounts changed. Their balances are read when the event is sent.
type Accounts struct{ Addresses []wire.Address }

// Rewards has the rewards of an applied layer.
type Rewards struct{ Rewards []wire.Reward }

// Results has the results of the transactions that a layer executed.
type Results struct{ Results []state.Result }

// Reverted says that the layers after To will be executed again, perhaps with other results.
type Reverted struct{ To wire.LayerID }

// Layer is a layer with its new status.
type Layer struct {
	Layer  wire.LayerID
	Status events.LayerStatus
}

// Members are the transactions in the blocks of a layer with a new status.
type Members struct {
	Status       events.LayerStatus
	Transactions map[wire.TransactionID]struct{}
}

// Overtaken are the transactions that can no longer be executed after a layer.
type Overtaken struct{ Transactions map[wire.TransactionID]bool }

// Activation is a new valid ATX.
type Activation struct{ ATX activation.ATXDetails }

// Malfeasance is a new proof against an identity, as stored.
type Malfeasance struct {
	Node  wire.NodeID
	Proof []byte
}

// Proposal is a local proposal, published or included in a block.
type Proposal struct{ *events.Proposal }

// Status means that the node's status may have changed.
type Status struct{}

// Error is a log record of level error or above, or the notice of the shutdown.
type Error struct {
	Level pb.LogLevel
	Text  string
	// Stack is the stack trace of the goroutine that logged.
	Stack string
}

// User is an event for the operator. Sequence is its position in the feed; one
// event of the feed may have several for users.
type User struct {
	Sequence uint64
	Event    *pb.Event
}

// Kind implements Event.
func (Transactions) Kind() Kind { return KindTransactions }

// Kind implements Event.
func (Accounts) Kind() Kind { return KindAccounts }

// Kind implements Event.
func (Rewards) Kind() Kind { return KindRewards }

// Kind implements Event.
func (Results) Kind() Kind { return KindResults }

// Kind implements Event.
func (Reverted) Kind() Kind { return KindResults }

// Kind implements Event.
func (Layer) Kind() Kind { return KindLayers }

// Kind implements Event.
func (Members) Kind() Kind { return KindMembers }

// Kind implements Event. The streams that watch transactions need both Members and Overtaken.
func (Overtaken) Kind() Kind { return KindMembers }

// Kind implements Event.
func (Activation) Kind() Kind { return KindActivations }

// Kind implements Event.
func (Malfeasance) Kind() Kind { return KindMalfeasance }

// Kind implements Event.
func (Proposal) Kind() Kind { return KindProposals }

// Kind implements Event.
func (Status) Kind() Kind { return KindStatus }

// Kind implements Event.
func (Error) Kind() Kind { return KindErrors }

// Kind implements Event.
func (User) Kind() Kind { return KindUsers }

// Items implements Event.
func (e Transactions) Items() int { return len(e.Transactions) }

// Items implements Event.
func (e Accounts) Items() int { return len(e.Addresses) }

// Items implements Event.
func (e Rewards) Items() int { return len(e.Rewards) }

// Items implements Event.
func (e Results) Items() int { return len(e.Results) }

// Items implements Event.
func (Layer) Items() int { return 1 }

// Items implements Event.
func (e Members) Items() int { return len(e.Transactions) }

// Items implements Event.
func (Reverted) Items() int { return 1 }

// Items implements Event.
func (e Overtaken) Items() int { return len(e.Transactions) }

// Items implements Event.
func (Activation) Items() int { return 1 }

// Items implements Event.
func (Malfeasance) Items() int { return 1 }

// Items implements Event.
func (Proposal) Items() int { return 1 }

// Items implements Event.
func (Status) Items() int { return 1 }

// Items implements Event.
func (Error) Items() int { return 1 }

// Items implements Event.
func (User) Items() int { return 1 }
