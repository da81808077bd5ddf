package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

func TestEligibilities_Outcomes(t *testing.T) {
	params := network.Standalone()
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	empty, block, other := make([]byte, 20), (&wire.BlockID{1})[:], (&wire.BlockID{2})[:]
	none, proposed := consensus.Schedule{}, consensus.Schedule{Ballots: []int64{20}}
	const inTime = consensus.AttemptInTime
	for want, c := range map[outcome]struct {
		schedule        consensus.Schedule
		attempt         consensus.Attempt
		output, applied []byte
	}{
		rewarded:          {consensus.Schedule{Rewards: []int64{20}}, inTime, block, block},
		undecided:         {proposed, inTime, block, nil},
		nodeDown:          {none, "", nil, nil},
		notSynced:         {none, consensus.AttemptNotSynced, block, block},
		noBeacon:          {none, consensus.AttemptNoBeacon, nil, empty},
		notSigned:         {none, inTime, block, block},
		proposingFailed:   {none, consensus.AttemptFailed, block, block},
		proposalLate:      {proposed, consensus.AttemptLate, block, block},
		notInOutput:       {proposed, inTime, block, block},
		hareFailed:        {proposed, inTime, nil, empty},
		outputEmpty:       {proposed, inTime, empty, empty},
		votedDown:         {proposed, inTime, block, other},
		identityMalicious: {consensus.Schedule{Malicious: new(int64)}, inTime, block, block},
	} {
		t.Run(string(want), func(t *testing.T) {
			layers := []consensus.LayerOutcome{{Attempt: c.attempt, Output: c.output, Applied: c.applied}}
			f := eligibilityRows{network: &params, epoch: 2, now: 21, layers: layers}
			require.Equal(t, want, f.outcomeOf(&c.schedule, 20))
		})
	}
}

// The identity is eligible in layers 21 (twice), 23, 25 and 29. The loss in the epoch's last layer
// shows only in the next epoch.
func TestEligibilities_FromRows(t *testing.T) {
	params, url := network.Standalone(), storetest.URL(t, seedtest.Schemas()...)
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	root := storetest.Open(t, url, "")
	var proofs []byte
	for _, layer := range []byte{1, 1, 3, 5, 9} {
		proofs = append(proofs, (&wire.VrfSignature{layer})[:]...)
	}
	_, err := root.Exec(t.Context(), "INSERT INTO consensus.schedules VALUES (2, $1, $1, 'beac', $2)",
		make([]byte, 32), proofs)
	require.NoError(t, err)
	_, err = root.Exec(t.Context(), `
		INSERT INTO consensus.ballots SELECT l, substr(sha256(int4send(l)), 1, 20), atx, false, ''
			FROM consensus.schedules, unnest(ARRAY[21, 25, 29]) AS l;
		INSERT INTO consensus.attempts VALUES (21, 'in_time'), (23, 'not_synced'), (25, 'in_time'), (29, 'in_time');
		INSERT INTO consensus.certificates VALUES (29, decode(repeat('00', 20), 'hex'), NULL, true);
		INSERT INTO state.layers (layer, applied_block)
			SELECT l, decode(repeat('00', 20), 'hex') FROM generate_series(22, 29) AS l;
		INSERT INTO state.rewards (node_id, layer, coinbase, total_reward, layer_reward)
		SELECT atx, 21, substr(atx, 1, 24), 5, 5 FROM consensus.schedules`)
	require.NoError(t, err)
	at := func(db *store.DB, layer wire.LayerID) *earnings {
		now := func() time.Time { return params.Clock().Start(layer) }
		n, err := node.New(node.Config{Network: params}, node.Deps{DB: db, Now: now})
		require.NoError(t, err)
		e, err := readEarnings(t.Context(), n, new(earnings), 1)
		require.NoError(t, err)
		return e
	}
	db := seedtest.Reader(t, url)
	require.Equal(t, "2 rewarded, 1 pending, 2 lost (1 hare failed, 1 not synced)",
		at(db, 28).eligibilities[2].byIdentity[wire.NodeID{}].Text())
	require.Equal(t, map[wire.NodeID]loss{{}: {29, outputEmpty}}, at(db, 31).recentLosses)
	require.Empty(t, at(db, 46).recentLosses)
}
