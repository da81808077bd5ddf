package proposal

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

func handlingCases(t testing.TB) []handling {
	var file struct {
		Cases []handling `json:"cases"`
	}
	vectors.Load(t, "mesh/proposal_handling", &file)
	return file.Cases
}

// FuzzGossip validates arbitrary proposals: no panic, the same result twice, and
// nothing is stored if the ballot is invalid.
func FuzzGossip(f *testing.F) {
	cases := handlingCases(f)
	env := cases[0]
	for _, c := range cases[1:] {
		f.Add([]byte(c.Proposal))
	}
	validator := handlingValidator(env)
	f.Fuzz(func(t *testing.T, blob []byte) {
		world := func() *handlingWorld {
			return &handlingWorld{env: env, c: handling{Processed: 19, Current: 21}}
		}
		first, second := world(), world()
		_, err := validator.Gossip(first, blob)
		_, again := validator.Gossip(second, blob)
		require.Equal(t, err == nil, again == nil)
		require.Equal(t, first.stored == nil, second.stored == nil)
		if rule, ok := RuleOf(err); ok {
			other, _ := RuleOf(again)
			require.Equal(t, rule, other)
		}
		if err == nil {
			require.True(t, first.linked)
		}
	})
}

// FuzzSyncedBallot validates arbitrary ballots by their ID, and then again as if the
// signature was valid, so that later rules are reached.
func FuzzSyncedBallot(f *testing.F) {
	cases := handlingCases(f)
	env := cases[0]
	for _, c := range cases[1:] {
		var p wire.Proposal
		if codec.Decode(c.Proposal, &p) == nil {
			f.Add(codec.MustEncode(&p.Ballot))
		}
	}
	validator := handlingValidator(env)
	f.Fuzz(func(t *testing.T, blob []byte) {
		w := &handlingWorld{env: env, c: handling{Processed: 19, Current: 21}}
		var b wire.Ballot
		if codec.Decode(blob, &b) != nil {
			_, err := validator.SyncedBallot(w, blob, wire.BallotID{})
			rule, ok := RuleOf(err)
			require.True(t, ok)
			require.Equal(t, RuleMalformed, rule.Rule)
			return
		}
		_, err := validator.SyncedBallot(w, blob, b.ID())
		require.Equal(t, err == nil, w.stored != nil)
		if _, err := validator.Ballot(w, &b); err == nil {
			require.NotZero(t, w.stored.Slots)
			require.NotEmpty(t, w.stored.Ballot.EligibilityProofs)
		}
	})
}
