package smeshing

import (
	"time"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
)

// progress is what an identity has done towards its next ATX. A step that is not done yet is nil.
type progress struct {
	initialPost   *initialPost
	challenge     *challenge
	registrations []registration
	nipost        *nipost

	// The other fields depend on the backup, so only worker.loadProgress sets them.
	schedule schedule.State
	// hasATX is set if the database has an ATX of the identity.
	hasATX bool
	// unpublishedATX is the backup's ATX, if the database does not show that it was published.
	unpublishedATX *localATX
}

// lastChallengeEpoch returns the latest publish epoch for which a challenge was built.
func (p *progress) lastChallengeEpoch() wire.EpochID {
	if p.challenge == nil {
		return p.schedule.Last.Publish
	}
	return max(p.schedule.Last.Publish, p.challenge.Publish)
}

// initialPost is the PoST proof that goes into an identity's first ATX, and that certifiers get.
type initialPost struct {
	Post wire.PostV1
	// Challenge is zero, unless the proof was copied from an ATX. Such a proof is good only for certifiers.
	Challenge  wire.Hash32
	Units      uint32
	Commitment wire.ATXID
	VRFNonce   uint64
}

// challenge is the part of an ATX that is fixed before the PoET round. Backup files use the names of its fields.
type challenge struct {
	Publish  wire.EpochID
	Sequence uint64
	// Previous is nil for an initial ATX.
	Previous    *wire.ATXID
	Positioning wire.ATXID
	// Commitment and Initial are set for an initial ATX only.
	Commitment *wire.ATXID
	Initial    *wire.PostV1
	// Withheld has the bytes of the previous ATX until that ATX is published.
	Withheld []byte `json:",omitempty"`
	// Ref names the chosen PoET proof, and Membership shows that the proof contains this challenge.
	Ref        *wire.PoetProofRef
	Membership wire.MerkleProofV1
}

// hash returns the value that the identity registers with PoETs.
func (c *challenge) hash(params *network.Params) wire.Hash32 {
	if params.ATXVersionAt(c.Publish) == atx.Version1 {
		v1 := c.v1()
		return v1.Hash()
	}
	v2 := wire.NIPostChallengeV2{
		PublishEpoch:     c.Publish,
		PrevATXID:        c.previousID(),
		PositioningATXID: c.Positioning,
		InitialPost:      c.Initial,
	}
	return v2.Hash()
}

func (c *challenge) v1() wire.NIPostChallengeV1 {
	return wire.NIPostChallengeV1{
		PublishEpoch:     c.Publish,
		Sequence:         c.Sequence,
		PrevATXID:        c.previousID(),
		PositioningATXID: c.Positioning,
		CommitmentATXID:  c.Commitment,
		InitialPost:      c.Initial,
	}
}

// previousID returns the ID of the previous ATX, or the zero ID for an initial ATX.
func (c *challenge) previousID() wire.ATXID {
	if c.Previous == nil {
		return wire.ATXID{}
	}
	return *c.Previous
}

// buildsOn reports whether there is a challenge, and it is for the successor of an ATX.
func (c *challenge) buildsOn(local *localATX) bool { return c != nil && c.previousID() == local.ID }

// hasPoetProof reports whether there is a challenge, and its PoET proof is chosen.
func (c *challenge) hasPoetProof() bool { return c != nil && c.Ref != nil }

// registration records that a PoET has accepted a challenge. Backup files use the names of its fields.
type registration struct {
	// Poet is the address of the PoET.
	Poet  string
	Round string
	// Key is the public key that the PoET claimed; nil if it is not known.
	Key       []byte
	Challenge wire.Hash32
	// End is when the round ends, according to the PoET.
	End time.Time
}

// registrationAt returns the registration that was made at a server's address, or nil.
func registrationAt(server *poets.Server, registrations []registration) *registration {
	for i := range registrations {
		if registrations[i].Poet == server.Name() {
			return &registrations[i]
		}
	}
	return nil
}

// nipost is the PoST proof for a challenge, with the other values that the ATX still needs.
type nipost struct {
	Post          wire.PostV1
	LabelsPerUnit uint64
	Units         uint32
	VRFNonce      uint64
	Coinbase      wire.Address
}
