package importer_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/oldproofs"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestRead_DirectoryOfARealNode(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	const cases = "../../testdata/go-spacemesh"
	cfg, _, err := config.Resolve(config.Input{Path: cases + "/config.json"})
	require.NoError(t, err)
	params, err := cfg.Params()
	require.NoError(t, err)
	o := &old{t: t, dir: t.TempDir(), params: params}
	historytest.RealNode(t, cases, o.dir)

	p, err := o.read(126*params.LayerDuration+time.Second, false)
	require.NoError(t, err)
	require.Empty(t, p.Notes)
	require.EqualValues(t, 126, p.Recorded, "that ballot is only in the write-ahead log")
	i := p.Identities[0]
	require.NoError(t, i.Records.Check(&params))
	require.EqualValues(t, 31, i.Last.PublishEpoch)
	require.Equal(t, "registered with http://127.0.0.1:3001", i.Step)

	// The ATX is only valid if this node makes the challenge of it that the old node has registered.
	progress := i.Records.Progress
	c := progress.Challenge
	challenge := wire.NIPostChallengeV1{
		PublishEpoch: wire.EpochID(c.PublishEpoch), Sequence: uint64(c.Sequence),
		PrevATXID: wire.ATXID(c.Previous), PositioningATXID: wire.ATXID(c.Positioning),
	}
	require.Equal(t, wire.Hash32(progress.Registrations[0].Challenge), challenge.Hash())
	require.Equal(t, i.Last.ID, challenge.PrevATXID)
	require.EqualValues(t, i.Last.VRFNonce, progress.InitialPost.VRFNonce)

	p, err = o.read(0, false)
	require.NoError(t, err)
	require.EqualValues(t, 126, p.Layer, "a clock that is behind must not open the layers of hare")

	ahead, err := o.read(1000*time.Hour, false)
	require.NoError(t, err)
	require.EqualValues(t, 126+36, ahead.Layer, "a clock that is ahead must not close the future")

	pow := oldproofs.NewPow()
	defer pow.Close()
	require.NoError(t, p.VerifyProofs(t.Context(), pow))
	o.params.Post.PowDifficulty[0] = 0
	p, err = o.read(0, false)
	require.NoError(t, err)
	require.ErrorIs(t, p.VerifyProofs(t.Context(), pow), oldproofs.ErrChanged)
}
