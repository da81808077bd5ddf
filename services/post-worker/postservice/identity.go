package postservice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// identity is the state machine of spec 02 §14.5 for one directory.
type identity struct {
	dir     postdata.Dir
	meta    *post.Metadata // when the directory was first read
	cfg     postdata.ProveConfig
	timeout time.Duration // of a system call
	log     *slog.Logger
	proving *actor.Group // of the service

	mu      sync.Mutex
	attempt *attempt // nil while idle
}

// attempt is the work for one challenge.
type attempt struct {
	challenge wire.Hash32
	pass      postdata.Pass
	result    *pb.GenProofResponse // nil while it runs
}

// newIdentity reads the metadata of a directory. Incomplete data is accepted with a warning.
func newIdentity(dir postdata.Dir, cfg postdata.ProveConfig, log *slog.Logger) (*identity, error) {
	meta, err := postdata.LoadMetadata(dir)
	if err != nil {
		return nil, err
	}
	if p := &cfg.Params; meta.NumUnits < p.MinNumUnits || meta.NumUnits > p.MaxNumUnits {
		return nil,
			fmt.Errorf("the data has %d units, expected %d to %d; smeshery post flags prints a network's parameters",
				meta.NumUnits, p.MinNumUnits, p.MaxNumUnits)
	}
	log = log.With(telemetry.KeySmesher, meta.NodeID, "dir", dir.String())
	if err := postdata.Inspect(dir, meta); err != nil {
		log.Warn("PoST data is not ready for proofs", "err", err)
	}
	cfg.Params.LabelsPerUnit = meta.LabelsPerUnit
	cfg.SaveFailed = func(err error) { log.Warn("saving the work of a proof failed; a restart loses it", "err", err) }
	cfg.Damaged = func(_ uint64, err error) { log.Warn("PoST data damaged; run smeshery post repair", "err", err) }
	return &identity{dir: dir, meta: meta, cfg: cfg, log: log}, nil
}

// reply returns at once. A proof that it starts runs until ctx ends.
func (id *identity) reply(ctx context.Context, r *pb.NodeRequest) *pb.ServiceResponse {
	if r.GetMetadata() != nil {
		return &pb.ServiceResponse{
			Kind: &pb.ServiceResponse_Metadata{Metadata: &pb.MetadataResponse{Meta: metadataOf(id.meta)}},
		}
	}
	response, err := id.poll(ctx, r.GetGenProof().GetChallenge())
	if err != nil {
		id.log.Warn("request refused", "err", err)
		response = failed()
	}
	return &pb.ServiceResponse{Kind: &pb.ServiceResponse_GenProof{GenProof: response}}
}

// poll starts the proof for a challenge, or returns its state.
func (id *identity) poll(ctx context.Context, challenge []byte) (*pb.GenProofResponse, error) {
	if len(challenge) != len(wire.Hash32{}) {
		return nil, fmt.Errorf("challenge has %d bytes, expected 32", len(challenge))
	}
	id.mu.Lock()
	defer id.mu.Unlock()
	a := id.attempt
	switch {
	case a == nil:
		a = &attempt{challenge: wire.Hash32(challenge)}
		id.attempt = a
		id.proving.Spawn(func() { id.run(ctx, a) })
	case a.result != nil:
		id.attempt = nil // a result is returned at most once, and the next request starts a new proof
	}
	switch {
	case a.challenge != wire.Hash32(challenge):
		return nil, fmt.Errorf("challenge is %x, but the current proof is for %x", challenge, a.challenge[:])
	case a.result != nil:
		return a.result, nil
	}
	return &pb.GenProofResponse{Status: pb.GenProofStatus_GEN_PROOF_STATUS_OK}, nil
}

// run makes the proof of an attempt, and stores its result. An error, a panic or a hung disk gives a failed result.
func (id *identity) run(ctx context.Context, a *attempt) {
	id.log.Info("PoST proof started", "challenge", a.challenge)
	began := time.Now()
	result := failed()
	err := actor.Safely(func() error {
		proved, err := diskwatch.Run(ctx, id.dir.String(), id.timeout,
			func(ctx context.Context) (*pb.GenProofResponse, error) { return id.prove(ctx, a) })
		result = cmp.Or(proved, result)
		return err
	})
	switch {
	case err == nil:
		id.log.Info("PoST proof completed", "took", time.Since(began))
	case !errors.Is(err, postdata.ErrCanceled):
		id.log.Error("PoST proof failed", "err", err)
	}
	id.mu.Lock()
	defer id.mu.Unlock()
	a.result = result
}

// prove returns a verified proof.
func (id *identity) prove(ctx context.Context, a *attempt) (*pb.GenProofResponse, error) {
	cfg := id.cfg
	cfg.Progress = func(pass postdata.Pass, _ uint64) {
		id.mu.Lock()
		defer id.mu.Unlock()
		a.pass = pass
	}
	proof, meta, err := postdata.Prove(ctx, id.dir, a.challenge, cfg)
	if err != nil {
		return nil, err
	}
	if meta.NodeID != id.meta.NodeID {
		return nil, fmt.Errorf("the directory now has data for %s; check which disk is mounted", meta.NodeID)
	}
	return &pb.GenProofResponse{
		Status:   pb.GenProofStatus_GEN_PROOF_STATUS_OK,
		Proof:    &pb.Proof{Nonce: proof.Nonce, Indices: proof.Indices, Pow: proof.Pow},
		Metadata: &pb.ProofMetadata{Challenge: a.challenge[:], Meta: metadataOf(meta)},
	}, nil
}

func failed() *pb.GenProofResponse {
	return &pb.GenProofResponse{Status: pb.GenProofStatus_GEN_PROOF_STATUS_ERROR}
}

func metadataOf(m *post.Metadata) *pb.Metadata {
	return &pb.Metadata{
		NodeId: m.NodeID[:], CommitmentAtxId: m.CommitmentATX[:], Nonce: m.Nonce,
		NumUnits: m.NumUnits, LabelsPerUnit: m.LabelsPerUnit,
	}
}
