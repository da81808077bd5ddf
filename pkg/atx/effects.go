package atx

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Source describes how an ATX was received.
type Source struct {
	// Sync: it was fetched by its hash, Expected. Otherwise it was gossiped.
	Sync     bool
	Expected wire.Hash32
	// Local: this node published it.
	Local bool
}

// Outcome is the result of validating an ATX.
type Outcome struct {
	Action validation.Action
	// Err is the reason why it was not accepted, or stored but not relayed.
	Err error
	// Missing has the dependencies to fetch before Process is called again. The action
	// is then Unknown.
	Missing Dependencies
	// Effects must be committed in one transaction before the result is published. Nil
	// if nothing changes.
	Effects *Effects
}

// Effects are applied in the order of the fields, in one transaction. Storing a row
// that already exists is not an error.
type Effects struct {
	// Row is nil if the ATX is not stored.
	Row *Row
	// Blob and Version belong to Row.
	Blob    []byte
	Version uint8
	Posts   []Post
	// Weak: a proof of Row is weak (post.Proof.IsWeak), which the network permits in that epoch.
	Weak bool
	// Marriage is set only for marriage ATXs.
	Marriage *MarriageChange
	// Proof is a malfeasance proof (version 1) against an identity.
	Proof *Proof
	// CacheMalicious: the signer is marked as malicious in the cache of active ATXs,
	// but in no table (spec 04 §16).
	CacheMalicious bool
}

// Proof is a malfeasance proof that this node created.
type Proof struct {
	NodeID wire.NodeID
	// Encoded is the proof as it is stored and synced.
	Encoded []byte
	// Gossip is the message to publish, or nil.
	Gossip []byte
}

func newProof(p *wire.MalfeasanceProof, gossip bool) *Proof {
	proof := &Proof{NodeID: p.Data.MaliciousID(), Encoded: codec.MustEncode(p)}
	if gossip {
		proof.Gossip = codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: *p})
	}
	return proof
}
