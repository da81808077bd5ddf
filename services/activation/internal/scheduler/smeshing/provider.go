package smeshing

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PostProvider initializes and proves PoST data: with post-workers, or post-services that connect to the
// node. It is safe for concurrent use.
type PostProvider interface {
	// Info returns a description of the identity's data; ok is false until it is complete or its
	// post-service is connected.
	Info(ctx context.Context, id wire.NodeID) (info PostInfo, ok bool, err error)
	// Initialize returns when the identity's data is complete. A repeat resumes.
	Initialize(ctx context.Context, setup PostSetup) (PostInfo, error)
	// Prove returns the proof for a challenge. It waits for a worker or a post-service until the
	// deadline; the zero time is none. A repeat for the same challenge joins or returns the stored
	// proof. due is the end of the identity's cycle gap, by which workers order the proofs of a disk.
	Prove(ctx context.Context, id wire.NodeID, challenge wire.Hash32, due, deadline time.Time) (PostProof, error)
}

// PostSetup describes the data to initialize for an identity. The worker chooses Dir and
// MaxFileSize if they are not set, and always yields to other programs.
type PostSetup struct {
	Node       wire.NodeID
	Commitment wire.ATXID
	contract.DataOptions
	// Registration is when one of the identity's registrations closes. They recur in each epoch.
	Registration time.Time
}

// PostInfo describes the data that an identity has.
type PostInfo struct {
	Node          wire.NodeID
	Commitment    wire.ATXID
	Units         uint32
	LabelsPerUnit uint64
	// Nonce is the VRF nonce; nil if none was found yet.
	Nonce *uint64
	// Claimed is set if this description comes from a post-service that has not proved yet, and so may be false.
	Claimed bool
}

// PostProof is a PoST proof with a description of its data.
type PostProof struct {
	Post wire.PostV1
	Info PostInfo
}
