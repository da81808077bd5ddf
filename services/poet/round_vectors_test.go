package poet

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/services/poet/internal/db"
)

// The database orders the members of a round.
func TestRoundClose_Vectors(t *testing.T) {
	type closeCase struct {
		Registrations []struct {
			NodeID    vectors.Hex `json:"node_id"`
			Challenge vectors.Hex
		} `json:"registrations_in_submit_order"`
		Members []vectors.Hex
		Root    vectors.Hex `json:"membership_root"`
	}
	vectors.Run(t, "poet/round_close", func(t *testing.T, c closeCase) {
		rows := storetest.DB(t, Schema())
		require.NoError(t, db.Open(t.Context(), rows, 0))
		for _, r := range c.Registrations {
			accepted, _, err := db.Register(t.Context(), rows, 0,
				[]poet.Registration{{NodeID: r.NodeID.Array32(), Challenge: r.Challenge.Array32()}}, nil)
			require.NoError(t, err)
			require.Equal(t, []bool{true}, accepted)
		}
		var statement poet.Statement
		for member, err := range db.Challenges(t.Context(), rows, 0) {
			require.NoError(t, err)
			require.NotEmpty(t, c.Members)
			require.Equal(t, c.Members[0].Array32(), member)
			statement.Add(member)
			c.Members = c.Members[1:]
		}
		require.Empty(t, c.Members)
		require.Equal(t, []byte(c.Root), statement.Bytes())
	})
}
