package hare

import "github.com/smeshery/smeshery/pkg/wire"

// Effect is an action that the caller must execute.
type Effect interface{ effect() }

// Prove requests the identities' VRF proofs of Message. The caller counts their seats
// with the oracle, and returns them with Seats.
type Prove struct {
	Layer      wire.LayerID
	At         wire.IterRound
	Beacon     wire.Beacon
	Message    []byte
	Identities []wire.NodeID
}

// Sign requests signatures of messages, each by its Sender. The caller returns each
// with Signed. All messages of a round share their value.
type Sign struct {
	Layer    wire.LayerID
	At       wire.IterRound
	Messages []*wire.HareMessage
}

// Publish requests to gossip a message, which hare has already accepted.
type Publish struct {
	Topic   string
	Message []byte
}

// Fetch requests the full list of a compact message from a peer, over an existing
// connection, within five seconds. The caller returns it with Fetched.
type Fetch struct {
	Ticket  Ticket
	Peer    Peer
	Request wire.Hash32
}

// WeakCoin is the weak coin of a layer; at most one per session.
type WeakCoin struct {
	Layer wire.LayerID
	Coin  bool
}

// Result is the output of a session; an empty list means an empty block.
type Result struct {
	Layer     wire.LayerID
	Proposals []wire.ProposalID
}

// Equivocation requests to store a malfeasance proof and to mark its identity as
// malicious. The proof is not gossiped, but its messages are (spec 05 §9).
type Equivocation struct {
	Node  wire.NodeID
	Proof *wire.MalfeasanceProof
}

// AddLayer requests to add a layer to Layers, so that sync does not process it (spec 05 §6.1).
type AddLayer struct{ Layer wire.LayerID }

// RemoveLayer requests to remove a layer from Layers, so that sync processes it.
type RemoveLayer struct{ Layer wire.LayerID }

// Ended reports the end of a session; Err is nil after an agreement.
type Ended struct {
	Layer wire.LayerID
	Err   error
}

func (Prove) effect()        {}
func (Sign) effect()         {}
func (Publish) effect()      {}
func (Fetch) effect()        {}
func (WeakCoin) effect()     {}
func (Result) effect()       {}
func (Equivocation) effect() {}
func (AddLayer) effect()     {}
func (RemoveLayer) effect()  {}
func (Ended) effect()        {}
