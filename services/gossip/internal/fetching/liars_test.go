package fetching_test

import (
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A peer can send anything for a hash: it is banned, and the object comes from another.
func TestFetch_BansPeerThatSendsAnotherObject(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a, b := wire.Hash32{1}, wire.Hash32{2}
		liar := w.join(1, having("another", a), "")
		w.join(2, valid(a), "")
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{liar}, a))
		w.requireBanned(liar)
		other := w.join(3, having("another", b), "")
		require.Equal(t, []contract.FetchOutcome{rejected}, w.fetchATXs(nil, b), "no peer has a valid one")
		w.requireBanned(liar, other)
	})
}

// All peers may have accepted what this node rejects.
func TestFetch_SameInvalidCopyCostsOnePeer(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a := wire.Hash32{1}
		var peers []*node
		for n := range 5 {
			peers = append(peers, w.join(n, having("invalid", a), ""))
		}
		for _, p := range peers {
			require.Equal(t, []contract.FetchOutcome{rejected}, w.fetchATXs([]*node{p}, a))
		}
		w.requireBanned(peers[0])
	})
}

// A liar names the hash of an ATX as the hash of a transaction, which no peer has, while the node needs the ATX.
func TestFetch_SameHashUnderTwoHints(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a := wire.Hash32{1}
		honest := w.join(1, valid(a), "")
		var calls actor.Group
		var asTransaction []contract.FetchOutcome
		calls.Spawn(func() {
			asTransaction = w.Fetch(t.Context(), wire.HintTX, contract.FetchRequest{Hashes: []wire.Hash32{a}}).Outcomes
		})
		<-time.After(time.Millisecond)
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{honest}, a))
		calls.Join()
		require.Equal(t, []contract.FetchOutcome{failed}, asTransaction)
		w.requireBanned()
	})
}

// The sender of an object is not at fault if another peer forges what it depends on.
func TestFetch_ForgedDependencyDoesNotCountAgainstSender(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.refersTo(wire.HintActiveSet)
		honest := w.join(1, &store{blobs: map[wire.Hash32][]byte{{1}: {2}}}, "")
		forger := w.join(2, having("x", wire.Hash32{2}), "")
		require.Equal(t, []contract.FetchOutcome{rejected}, w.fetchATXs([]*node{honest}, wire.Hash32{1}))
		w.requireBanned(forger)
	})
}

// The hash of a ballot does not cover what it builds on. The liar's copy names something that only it could deliver.
func TestFetch_CopyWithFalseDependency(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.refersTo(wire.HintATX)
		liar := w.join(1, &store{blobs: map[wire.Hash32][]byte{{1}: {2}}, hangs: wire.Hash32{2}}, "")
		w.join(2, &store{blobs: map[wire.Hash32][]byte{{1}: {0}}}, "")
		start := time.Now()
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{liar}, wire.Hash32{1}))
		require.Less(t, time.Since(start), 2*time.Second)
	})
}

// Nor does the hash cover its votes, which the owner ignores if it cannot decode them.
func TestFetch_BansPeerThatSpoilsCopies(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.validate = func(o contract.FetchedObject) validation.Result {
			if string(o.Body) != "valid" {
				return validation.Result{Action: validation.Ignore}
			}
			return validation.Result{Action: validation.Accept}
		}
		hashes := []wire.Hash32{{1}, {2}, {3}}
		liar := w.join(1, having("spoiled", hashes...), "")
		w.join(2, valid(hashes...), "")
		require.Equal(t, []contract.FetchOutcome{stored, stored, stored}, w.fetchATXs([]*node{liar}, hashes...))
		w.requireBanned(liar)
	})
}

// An adversary gossips messages that depend on objects which do not exist, and is slow to say so.
func TestComplete_ByzantinePeerBlocksNoOtherFetching(t *testing.T) {
	for _, lie := range []string{"trickling", "silent", "sluggish", ""} {
		inWorld(t, 0, func(t *testing.T, w *world) {
			a := wire.Hash32{1}
			adversary, honest := w.join(1, valid(), lie), w.join(2, valid(a), "")
			messages, ctx := actor.NewGroup(t.Context())
			defer messages.Stop()
			for i := range 70 {
				r := validation.Result{Action: validation.Ignore, Missing: make([]validation.Missing, 4)}
				for j := range r.Missing {
					r.Missing[j].Hint = wire.HintATX
					binary.BigEndian.PutUint32(r.Missing[j].Hash[:], uint32(4*i+j))
				}
				messages.Spawn(func() {
					_, _ = w.Complete(ctx, adversary.id.String(), contract.TopicATX,
						func() (validation.Result, error) { return r, nil })
				})
				<-time.After(10 * time.Millisecond) // each has its own request
			}
			for range 30 {
				start := time.Now()
				require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{honest}, a), lie)
				require.Less(t, time.Since(start), 200*time.Millisecond, lie)
				<-time.After(5 * time.Second)
			}
			w.requireBanned(adversary)
		})
	}
}

func TestComplete_ProposalOfASenderThatIsGone(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		base := wire.Hash32{1}
		w.join(1, valid(base), "")
		for _, topic := range []contract.GossipTopic{contract.TopicATX, contract.TopicProposal} {
			_, err := w.Complete(t.Context(), "gone", topic, func() (validation.Result, error) {
				return validation.Result{Missing: []validation.Missing{{Hint: wire.HintBallot, Hash: base}}}, nil
			})
			require.NoError(t, err)
			require.Equal(t, topic == contract.TopicProposal, w.owner.has(base))
		}
	})
}

func TestFetch_ForgersDoNotOutrunASlowHolder(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a := wire.Hash32{1}
		for n := range 4 {
			w.join(n, having(fmt.Sprint("forged ", n), a), "")
		}
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{w.join(9, valid(a), "sluggish")}, a))
	})
}

func TestFetch_BlockThatOnlyOneOfManyPeersHas(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		for n := range 100 {
			w.join(n, valid(), "")
		}
		request := contract.FetchRequest{Hashes: []wire.Hash32{{1}, {2}, {3}}}
		w.join(100, valid(request.Hashes...), "")
		require.Equal(t, []contract.FetchOutcome{stored, stored, stored},
			w.Fetch(t.Context(), wire.HintBlock, request).Outcomes)
	})
}
