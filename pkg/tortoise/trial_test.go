package tortoise

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/wire"
)

// A trial has the same results for random ballots as a tortoise that stored them, and changes nothing.
func TestTrial_MatchesStoring(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := small8()
		p.Hdist, p.Window = 200, 200
		w := newWild(p, 1)
		end := p.EffectiveGenesis + wire.LayerID(rapid.IntRange(2, 80).Draw(t, "layers"))
		for layer := p.EffectiveGenesis + 1; layer <= end; layer++ {
			w.play(t, layer)
		}
		other := New(p, w.t.index)
		stored := rapid.IntRange(0, len(w.offered)).Draw(t, "stored")
		for _, o := range w.offered[:stored] {
			require.Equal(t, o.err, other.OnBallot(o.ballot))
		}
		before, trial := other.fingerprint(), other.Trial()
		for _, o := range w.offered[stored:] {
			d, err := trial.Decode(o.ballot)
			require.Equal(t, o.err, err)
			if err == nil {
				trial.Add(d)
				require.False(t, other.Knows(o.ballot.ID))
			}
		}
		require.Equal(t, before, other.fingerprint())
	})
}
