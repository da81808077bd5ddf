package proposal

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A fetched set is valid if it is sorted; its epoch does not matter (spec 01 §15.1).
func TestFetchedActiveSet_Vectors(t *testing.T) {
	type stateCase struct {
		Type    string      `json:"type"`
		Encoded vectors.Hex `json:"encoded"`
		Hash    vectors.Hex `json:"set_hash"`
		Sorted  bool        `json:"sorted"`
	}
	vectors.Run(t, "types/tx_state", func(t *testing.T, c stateCase) {
		if c.Type != "EpochActiveSet" {
			return
		}
		var s wire.EpochActiveSet
		require.NoError(t, codec.Decode(c.Encoded, &s))
		require.Equal(t, c.Sorted, CheckActiveSet(s.Set, wire.Hash32(c.Hash)) == nil)
	})
}
