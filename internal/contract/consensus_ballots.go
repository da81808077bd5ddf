package contract

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Limits of a BallotChain.
const (
	MaxChainBallots = 512
	// MaxChainBytes is for all bodies together.
	MaxChainBytes = 8 << 20
)

// FetchedBallot is what a peer sent for the id of a ballot.
type FetchedBallot struct {
	ID   wire.BallotID
	Body []byte
}

// BallotChain has ballots that may refer to those before them.
type BallotChain struct {
	Ballots []FetchedBallot
}

// StoredBallots lists the ballots of a chain that were valid and new.
type StoredBallots struct {
	IDs []wire.BallotID
}

// ImportBallots validates the ballots of many layers and stores them in one transaction. It may leave
// out any of them; SyncIn has the result for those, with what they lack. A repeat stores none twice.
func ImportBallots() Endpoint[BallotChain, StoredBallots] {
	return Endpoint[BallotChain, StoredBallots]{
		subject: "consensus.import_ballots", owner: ConsensusService,
		Request: scale[BallotChain](), Reply: scale[StoredBallots](),
	}
}

// Serialize implements codec.Serializer.
func (b *FetchedBallot) Serialize(c *codec.Coder) {
	c.Fixed(b.ID[:])
	c.Bytes(&b.Body, MaxChainBytes)
}

// Serialize implements codec.Serializer.
func (r *BallotChain) Serialize(c *codec.Coder) { codec.List(c, &r.Ballots, MaxChainBallots) }

// Serialize implements codec.Serializer.
func (r *StoredBallots) Serialize(c *codec.Coder) { codec.FixedList(c, &r.IDs, MaxChainBallots) }
