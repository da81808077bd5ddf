package oldproofs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrChanged is returned for parameters that differ from the parameters of the old network.
var ErrChanged = errors.New(
	"the PoST parameters differ from the old network's, which would let anyone get identities cancelled")

// Published reports whether the network is the network of a preset, whose parameters need no evidence. It fails if they
// differ from the preset's.
func Published(n *network.Params) (bool, error) {
	for _, preset := range []network.Params{network.Mainnet(), network.Testnet()} {
		if preset.Genesis.ID() != n.Genesis.ID() {
			continue
		}
		if expected, got := atx.PostRules(&preset), atx.PostRules(n); got != expected {
			return true, fmt.Errorf("%w: expected %s; got %s", ErrChanged, expected, got)
		}
		return true, nil
	}
	return false, nil
}

// NewPow returns a hasher for Check, which the caller closes.
func NewPow() *randomx.Lazy {
	cores := runtime.GOMAXPROCS(0)
	return randomx.NewLazy(randomx.Config{Key: []byte(post.PowKey), VMs: cores, InitCores: cores}, time.Second)
}

// Result counts ATXs.
type Result struct {
	// Verified ones had their proofs verified, and Unverified ones have none of version 1.
	Verified, Unverified int
	// Invalid ones are so few that they were invalid in the old network too: nodes verify only some labels.
	Invalid int
}

// Check verifies the proofs of all ATXs, on all cores. The first ATX of an identity must precede its others.
func Check(
	ctx context.Context, n *network.Params, pow post.PowHasher, all iter.Seq2[history.ATX, error],
) (Result, error) {
	c := &checker{network: n, pow: pow, commitments: make(map[wire.NodeID]wire.ATXID)}
	verifier, err := post.NewVerifier(atx.PostParams(n), pow, runtime.GOMAXPROCS(0))
	if err != nil {
		return Result{}, err
	}
	group, running := actor.NewGroup(ctx)
	defer group.Stop()
	group.SetLimit(runtime.GOMAXPROCS(0))
	for a, err := range all {
		if err != nil {
			return Result{}, err
		}
		isDecided := c.Verified >= decisiveProofs && c.tooManyInvalid()
		if running.Err() != nil || isDecided {
			break
		}
		if task, ok := c.add(&a); ok {
			group.Go(func() error { return c.count(a.ID, verifier.Verify(&task)) })
		}
	}
	if err := cmp.Or(group.Wait(), ctx.Err()); err != nil {
		return Result{}, err
	}
	c.Invalid = int(c.invalid.Load())
	return c.Result, c.conclude()
}

// decisiveProofs is the number of proofs from which on their statistics count.
const decisiveProofs = 10_000

type checker struct {
	Result
	network     *network.Params
	pow         post.PowHasher
	commitments map[wire.NodeID]wire.ATXID
	// first has the first proofs, up to decisiveProofs.
	first []post.Task
	// labels is the smallest unit that an ATX states. It may state a larger one than the network's.
	labels  uint64
	invalid atomic.Int64
}

// add counts an ATX, and returns the task that verifies its proof. It returns false if there is nothing to verify.
func (c *checker) add(a *history.ATX) (post.Task, bool) {
	if a.Commitment != nil {
		c.commitments[a.NodeID] = *a.Commitment
	}
	commitment, known := c.commitments[a.NodeID]
	m, err := atx.Decode(a.Blob, c.network.ATXVersions)
	if m == nil && gospacemesh.IsFinal(a) { // no node can decode it, so it is no evidence against its identity
		return post.Task{}, false
	}
	canVerify := known && err == nil && hasProof(m.V1)
	if !canVerify {
		c.Unverified++
		return post.Task{}, false
	}
	proof := m.V1.NIPost.Post
	metadata := m.V1.NIPost.PostMetadata
	task := post.Task{
		Proof: post.Proof{Nonce: proof.Nonce, Indices: proof.Indices, Pow: proof.Pow}, Select: post.All(),
		Statement: post.Statement{
			NodeID: a.NodeID, CommitmentATX: commitment, Challenge: wire.Hash32(metadata.PoetRef()),
			NumUnits: m.V1.NumUnits,
		},
	}
	c.labels = min(cmp.Or(c.labels, math.MaxUint64), metadata.LabelsPerUnit)
	c.Verified++
	if c.Verified <= decisiveProofs {
		c.first = append(c.first, task)
	}
	return task, true
}

func hasProof(a *wire.ActivationTxV1) bool {
	if a == nil || a.NIPost == nil {
		return false
	}
	return a.NIPost.Post != nil && a.NIPost.PostMetadata != nil
}

// count counts a proof with an invalid label. It fails for all other rules, which each node of the old network applied.
func (c *checker) count(id wire.ATXID, err error) error {
	if _, ok := errors.AsType[*post.IndexError](err); ok {
		c.invalid.Add(1)
		return nil
	}
	if post.RuleOf(err) != "" {
		return fmt.Errorf("%w: the proof of ATX %v is invalid with them: %w", ErrChanged, id, err)
	}
	return err
}

// tooManyInvalid allows a quarter of the proofs that the slightest change fails at least, which is one in K1.
func (c *checker) tooManyInvalid() bool {
	return c.invalid.Load()*4*int64(c.network.Post.K1) > int64(c.Verified)
}

func (c *checker) conclude() error {
	switch configured := c.network.Post.LabelsPerUnit; {
	case c.Verified == 0:
		return nil
	case c.labels != configured:
		return fmt.Errorf("%w: its units have %d labels, not %d", ErrChanged, c.labels, configured)
	case c.tooManyInvalid():
		return fmt.Errorf("%w: %d of %d proofs have labels that are invalid with this post-k1 and scrypt N",
			ErrChanged, c.Invalid, c.Verified)
	}
	return c.checkNotEasier()
}
