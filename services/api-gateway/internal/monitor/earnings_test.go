package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/network"
)

// A node with an empty database may apply old layers without their blocks, and revert them when it has the votes.
func TestEarnings_FollowARevertOfOldEpochs(t *testing.T) {
	params := network.Standalone()
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	current := params.FirstLayer(8)
	now := params.Clock().Start(current)
	db := seed(t, params)
	db.step(now, activation.StepStopped, 0, "", "a.key")
	db.exec("INSERT INTO activation.signing_records (node_id) VALUES (sha256('left.key'))")
	db.exec(`INSERT INTO state.layers (layer, applied_block)
		SELECT layer, decode(repeat('00', 20), 'hex') FROM generate_series(1, $1::int) AS layer`, current)
	db.exec(`INSERT INTO consensus.layers (layer, aggregated_hash) SELECT layer, sha256('empty') FROM state.layers;
		INSERT INTO consensus.finality (final_layer) VALUES (0)`)
	pay := func(name string, epoch int) {
		db.exec(`INSERT INTO state.rewards (node_id, layer, coinbase, total_reward, layer_reward)
			VALUES (sha256($1::bytea), $2, substr(sha256(''), 1, 24), 5, 5)`,
			[]byte(name), epoch*int(params.LayersPerEpoch))
	}
	n, cached := db.monitorAt(now).node, new(earnings)
	summary := func() (total uint64) {
		var err error
		cached, err = readEarnings(t.Context(), n, cached, 1)
		require.NoError(t, err)
		for _, coinbase := range cached.coinbases {
			total += coinbase.RecentRewards
		}
		return total
	}
	require.Zero(t, summary())

	pay("a.key", 2)
	pay("left.key", 3)
	db.exec("UPDATE consensus.finality SET final_layer = $1", current)
	require.EqualValues(t, 10, summary(), "it has the identities of an export")

	pay("a.key", 4)
	require.EqualValues(t, 10, summary(), "final epochs are cached")
	db.exec("UPDATE consensus.layers SET aggregated_hash = sha256('other')")
	require.EqualValues(t, 15, summary())
}
