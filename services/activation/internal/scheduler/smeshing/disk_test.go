package smeshing

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// noPow finds every proof of work valid.
type noPow struct{}

// Hash implements post.PowHasher.
func (noPow) Hash([]byte) ([32]byte, error) { return [32]byte{}, nil }

// Solve implements postdata.PowSolver.
func (noPow) Solve(context.Context, post.PowTask) (uint64, error) { return 7, nil }

// disk is a PostProvider that really initializes and proves data, of tiny size.
type disk struct {
	dir    string
	params post.Params

	mu       sync.Mutex
	tampered func(*PostProof) error // of proofs, if set
	proofs   map[wire.NodeID]int    // made
	limits   []time.Time            // of the proofs
}

func newDisk(t testing.TB, params post.Params) *disk {
	return &disk{dir: t.TempDir(), params: params, proofs: make(map[wire.NodeID]int)}
}

func (d *disk) of(id wire.NodeID) string { return filepath.Join(d.dir, id.String()) }

// Info implements Space.
func (d *disk) Info(_ context.Context, id wire.NodeID) (PostInfo, bool, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	m, err := postdata.LoadMetadata(postdata.At(d.of(id)))
	if err != nil || m.Nonce == nil {
		return PostInfo{}, false, nil
	}
	return PostInfo{
		Node: m.NodeID, Commitment: m.CommitmentATX, Units: m.NumUnits, LabelsPerUnit: m.LabelsPerUnit, Nonce: m.Nonce,
	}, true, nil
}

// Initialize implements Space.
func (d *disk) Initialize(ctx context.Context, setup PostSetup) (PostInfo, error) {
	d.mu.Lock()
	err := os.MkdirAll(d.of(setup.Node), 0o700)
	if err == nil {
		var s *postdata.Session
		s, err = postdata.Open(postdata.Options{
			Dir: postdata.At(d.of(setup.Node)), NodeID: setup.Node,
			CommitmentATX: setup.Commitment, NumUnits: setup.Units,
			MaxFileSize: 1 << 20, BatchSize: 128, Params: d.params, Engine: cpu.New(1),
		})
		if err == nil {
			err = s.Run(ctx)
		}
	}
	d.mu.Unlock()
	if err != nil {
		return PostInfo{}, err
	}
	info, _, err := d.Info(ctx, setup.Node)
	return info, err
}

// Prove implements Space.
func (d *disk) Prove(
	ctx context.Context, id wire.NodeID, challenge wire.Hash32, _, limit time.Time,
) (PostProof, error) {
	info, _, err := d.Info(ctx, id)
	if err != nil {
		return PostProof{}, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	made, _, err := postdata.Prove(ctx, postdata.At(d.of(id)), challenge, postdata.ProveConfig{
		Params: d.params, Nonces: 32, Threads: 1, Solver: noPow{},
	})
	if err != nil {
		return PostProof{}, err
	}
	d.proofs[id]++
	d.limits = append(d.limits, limit)
	proof := PostProof{Post: wire.PostV1{Nonce: made.Nonce, Indices: made.Indices, Pow: made.Pow}, Info: info}
	if d.tampered != nil {
		err = d.tampered(&proof)
	}
	return proof, err
}

// tamper has f change proofs from now on.
func (d *disk) tamper(f func(*PostProof) error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.tampered = f
}
