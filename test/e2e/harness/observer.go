package harness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/testutil/powtest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/test/peerhost"
)

// Observer is a peer that keeps all that identities send, also over restarts of the network, and looks for each kind
// of proof of malfeasance in it (spec 04 §15). It knows nothing of signing records. The zero Observer is ready.
type Observer struct {
	mu sync.Mutex
	// first has the message that an identity sent first, for each thing that it may do once.
	first  map[once]wire.Hash32
	atxs   map[wire.ATXID]*wire.ActivationTxV1
	counts map[contract.GossipTopic]int
	proofs []string
}

type once struct {
	id   wire.NodeID
	what string
}

// Listen joins a network until the test ends, and returns the address to which nodes must connect.
func (o *Observer) Listen(t *testing.T, params network.Params) string {
	host, err := peerhost.Listen(params, t.TempDir())
	require.NoError(t, err)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = host.Run(t.Context(), gossip.Handlers{Validate: o.receive}) })
	return host.Addrs()[0]
}

func (o *Observer) receive(_ context.Context, _ string, topic contract.GossipTopic, body []byte) validation.Result {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.first == nil {
		o.first = make(map[once]wire.Hash32)
		o.atxs = make(map[wire.ATXID]*wire.ActivationTxV1)
		o.counts = make(map[contract.GossipTopic]int)
	}
	o.counts[topic]++
	if err := o.examine(topic, slices.Clone(body)); err != nil {
		o.proofs = append(o.proofs, fmt.Sprintf("a message of the topic %s cannot be examined: %v", topic, err))
	}
	return validation.Result{Action: validation.Accept}
}

func (o *Observer) examine(topic contract.GossipTopic, body []byte) error {
	switch topic {
	case contract.TopicATX:
		a := new(wire.ActivationTxV1)
		if err := codec.Decode(body, a); err != nil {
			return err
		}
		o.atxs[a.ID()] = a
		o.note(a.SmesherID, a.SignedBytes(), "ATXs in epoch %d", a.PublishEpoch)
		o.note(a.SmesherID, a.SignedBytes(), "ATXs on %x", a.PrevATXID[:])
	case contract.TopicProposal:
		var b wire.Ballot
		if _, err := codec.DecodePrefix(body, &b); err != nil {
			return err
		}
		o.note(b.SmesherID, b.SignedBytes(), "ballots in layer %d", b.Layer)
	case contract.TopicHare3:
		m, err := wire.DecodeHare(body, false)
		if err != nil {
			return err
		}
		meta := m.Body.Metadata()
		o.note(m.Sender, m.SignedBytes(), "hare messages in round %d of layer %d", meta.Round, meta.Layer)
	case contract.TopicMalfeasance:
		o.proofs = append(o.proofs, "a node has published a proof")
	default: // the observer builds no proofs from other messages
	}
	return nil
}

func (o *Observer) note(id wire.NodeID, signed []byte, format string, args ...any) {
	key := once{id, fmt.Sprintf(format, args...)}
	hash := wire.Sum(signed)
	if first, found := o.first[key]; !found {
		o.first[key] = hash
	} else if first != hash {
		o.proofs = append(o.proofs, fmt.Sprintf("%v has signed two %s", id, key.what))
	}
}

// VerifyPosts verifies all labels of all ATXs so far with the parameters of a network, as its nodes would for a proof.
func (o *Observer) VerifyPosts(t *testing.T, p *network.PostParams) {
	verifier, err := post.NewVerifier(post.Params{
		MinNumUnits: p.MinNumUnits, MaxNumUnits: p.MaxNumUnits, LabelsPerUnit: p.LabelsPerUnit, K1: p.K1, K2: p.K2,
		K3: p.K2, PowDifficulty: p.PowDifficulty, Scrypt: post.Scrypt{N: uint64(p.ScryptN), R: 1, P: 1},
	}, powtest.Shared, 1)
	require.NoError(t, err)
	o.mu.Lock()
	defer o.mu.Unlock()
	commitments := make(map[wire.NodeID]wire.ATXID)
	for _, a := range o.atxs {
		if a.CommitmentATXID != nil {
			commitments[a.SmesherID] = *a.CommitmentATXID
		}
	}
	for _, a := range o.atxs {
		commitment, known := commitments[a.SmesherID]
		proof := a.NIPost.Post
		if err := verifier.Verify(&post.Task{
			Proof: post.Proof{Nonce: proof.Nonce, Indices: proof.Indices, Pow: proof.Pow}, Select: post.All(),
			Statement: post.Statement{
				NodeID: a.SmesherID, CommitmentATX: commitment, NumUnits: a.NumUnits,
				Challenge: wire.Hash32(a.NIPost.PostMetadata.PoetRef()),
			},
		}); known && err != nil {
			o.proofs = append(o.proofs, fmt.Sprintf("%v has signed an invalid PoST proof: %v", a.SmesherID, err))
		}
	}
}

// Proofs describes the proofs of malfeasance that can be built so far.
func (o *Observer) Proofs() []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.proofs)
}

// Last returns the identity's last ATX; the zero ATX if it has published none.
func (o *Observer) Last(id wire.NodeID) *wire.ActivationTxV1 {
	o.mu.Lock()
	defer o.mu.Unlock()
	last := new(wire.ActivationTxV1)
	for _, a := range o.atxs {
		if a.SmesherID == id && a.PublishEpoch > last.PublishEpoch {
			last = a
		}
	}
	return last
}

// Counts returns how many messages of each topic have arrived.
func (o *Observer) Counts() map[contract.GossipTopic]int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return maps.Clone(o.counts)
}
