package smeshing

import (
	"cmp"
	"time"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// challenge is a row of challenges.
type challenge struct {
	Publish     wire.EpochID
	Sequence    uint64
	Previous    *wire.ATXID
	Positioning wire.ATXID
	// Commitment and Initial are set for an initial ATX only.
	Commitment *wire.ATXID
	Initial    *wire.PostV1
	// Withheld is the previous ATX while that is not published.
	Withheld []byte `json:",omitempty"`
	// Ref and Membership are set once a PoET proof is chosen.
	Ref        *wire.PoetProofRef
	Membership wire.MerkleProofV1
}

// initialPost is a row of initial_posts.
type initialPost struct {
	Post       wire.PostV1
	Challenge  wire.Hash32
	Units      uint32
	Commitment wire.ATXID
	VRFNonce   uint64
}

// registration is a row of registrations.
type registration struct {
	Poet, Round string
	// Key is the public key that the PoET claimed; nil if it is not known.
	Key       []byte
	Challenge wire.Hash32
	End       time.Time
}

// nipost is a row of niposts.
type nipost struct {
	Post          wire.PostV1
	LabelsPerUnit uint64
	Units         uint32
	VRFNonce      uint64
	Coinbase      wire.Address
}

// rows are all rows of an identity.
type rows struct {
	initial       *initialPost
	challenge     *challenge
	registrations []registration
	nipost        *nipost
	// schedule and backedUp are only set by worker.progress. backedUp is an ATX of the backup that the database lacks.
	schedule schedule.State
	backedUp *localATX
}

// hash is what the identity registers with PoETs.
func (c *challenge) hash(version uint8) wire.Hash32 {
	if version == atx.Version1 {
		v1 := c.v1()
		return v1.Hash()
	}
	v2 := wire.NIPostChallengeV2{
		PublishEpoch: c.Publish, PositioningATXID: c.Positioning, InitialPost: c.Initial, PrevATXID: c.previous(),
	}
	return v2.Hash()
}

func (c *challenge) v1() wire.NIPostChallengeV1 {
	return wire.NIPostChallengeV1{
		PublishEpoch: c.Publish, Sequence: c.Sequence, PrevATXID: c.previous(), PositioningATXID: c.Positioning,
		CommitmentATXID: c.Commitment, InitialPost: c.Initial,
	}
}

// previous returns the zero id for an initial ATX.
func (c *challenge) previous() wire.ATXID { return *cmp.Or(c.Previous, new(wire.ATXID)) }

// buildsOn reports whether there is a challenge, and it is for the successor of an ATX.
func (c *challenge) buildsOn(a *localATX) bool { return c != nil && c.previous() == a.ID }

// latest returns the last publish epoch for which a challenge was built.
func (r *rows) latest() wire.EpochID {
	if r.challenge == nil {
		return r.schedule.Last.Publish
	}
	return max(r.schedule.Last.Publish, r.challenge.Publish)
}
