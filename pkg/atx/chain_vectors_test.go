package atx

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/merkletest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Posts implements ChainReader.
func (s *memState) Posts(id wire.ATXID) (posts []Post, err error) {
	for _, p := range s.posts {
		if p.atx == id {
			posts = append(posts, p.Post)
		}
	}
	return posts, nil
}

// chainProofs returns invalid for the PoST proof of the ATX with one name, and records
// the requests. It does not record the second verification with declared units, which
// go-spacemesh does not have.
type chainProofs struct {
	names    map[proofKey]string
	invalid  string
	requests []string
	scriptedProofs
}

// proofKey identifies a proof; nonces are not unique.
type proofKey struct {
	challenge wire.Hash32
	id        wire.NodeID
}

func (p *chainProofs) Post(c PostCheck) (PostFinding, error) {
	name := p.names[proofKey{c.Statement.Challenge, c.Statement.NodeID}]
	if n := len(p.requests); n == 0 || p.requests[n-1] != name {
		p.requests, p.posts = append(p.requests, name), append(p.posts, c)
	}
	return PostFinding{Valid: name != p.invalid}, nil
}

type chainCase struct {
	Golden  vectors.Hex `json:"golden_atx"`
	Prefix  vectors.Hex `json:"prefix"`
	Names   []string    `json:"names"`
	Target  string      `json:"target"`
	Invalid string      `json:"invalid_post"`
	Name    string      `json:"name"`
	Valid   bool        `json:"valid"`
	Setup   []struct {
		Encoded vectors.Hex `json:"encoded"`
	} `json:"setup"`
	Before map[string]Validity `json:"validity_before"`
	After  map[string]Validity `json:"validity_after"`
	Posts  []struct {
		ATX        string      `json:"atx"`
		Commitment vectors.Hex `json:"commitment_atx"`
		Units      uint32      `json:"num_units"`
	} `json:"post_verifications"`
}

// statement returns the root of an ATX's membership proof. The case requires that all
// PoET proofs are stored, but does not list them.
func statement(a *wire.ActivationTxV1) wire.Hash32 {
	leaf := a.NIPostChallengeV1.Hash()
	value := leaf[:]
	for i, node := range a.NIPost.Membership.Nodes {
		left, right := value, node[:]
		if a.NIPost.Membership.LeafIndex>>i&1 == 1 {
			left, right = right, left
		}
		joined := merkletest.Blake3(left, right)
		value = joined[:]
	}
	return wire.Hash32(value)
}

func TestVerifyChain_Vectors(t *testing.T) {
	vectors.Run(t, "activation/verify_chain", func(t *testing.T, c chainCase) {
		w := &world{
			Rules: &Rules{Verifier: signing.NewVerifier(c.Prefix), Params: Params{
				Golden: wire.ATXID(c.Golden), LayersPerEpoch: 10, TickSize: 1, MaxNumUnits: math.MaxUint32,
			}},
			state: newMemState(), proofs: new(scriptedProofs),
		}
		ids := map[string]wire.ATXID{}
		proofs := &chainProofs{names: map[proofKey]string{}, invalid: c.Invalid}
		for i, s := range c.Setup {
			m, err := Decode(s.Encoded, nil)
			require.NoError(t, err)
			w.state.poets[m.V1.NIPost.PostMetadata.PoetRef()] = PoetProof{10, statement(m.V1)}
			w.storeBySync(t, s.Encoded, 1000)
			ids[c.Names[i]] = m.ID
			proofs.names[proofKey{wire.Hash32(m.V1.NIPost.PostMetadata.PoetRef()), m.NodeID()}] = c.Names[i]
		}
		for i := range w.state.rows {
			row := &w.state.rows[i]
			row.Received, row.Validity = 1, c.Before[c.Names[i]]
		}
		require.Len(t, proofs.names, len(c.Names))
		chain := &Chain{Rules: w.Rules, State: w.state, Proofs: proofs}
		switch {
		case strings.Contains(c.Name, "assumed"):
			chain.AssumeBefore = 2
		case strings.Contains(c.Name, "trusted"):
			row, _, _ := w.state.ATX(ids["a0"])
			chain.Trusted = row.NodeID
		}
		valid, err := chain.Verify(ids[c.Target])
		require.NoError(t, err)
		require.Equal(t, c.Valid, valid)

		require.Len(t, proofs.posts, len(c.Posts))
		for i, want := range c.Posts {
			got := proofs.posts[i]
			require.Equal(t, want.ATX, proofs.requests[i])
			require.Equal(t, wire.ATXID(want.Commitment), got.Statement.CommitmentATX)
			require.Equal(t, want.Units, got.Statement.NumUnits)
			require.True(t, got.All)
		}
		after := map[wire.ATXID]Validity{}
		for _, row := range w.state.rows {
			after[row.ID] = row.Validity
		}
		for _, mark := range chain.Marks {
			after[mark.ID] = mark.Validity
		}
		for name, want := range c.After {
			require.Equal(t, want, after[ids[name]], name)
		}
	})
}
