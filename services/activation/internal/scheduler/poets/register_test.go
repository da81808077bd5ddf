package poets

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// Each round is downloaded and cached, so a PoET must not name one for each identity.
func TestAcceptRound_BoundsRoundsOfAnEpoch(t *testing.T) {
	servers, err := New([]schedule.Schedule{{PoETs: []string{"poet.example"}}}, Config{}, Deps{})
	require.NoError(t, err)
	s := servers.All()[0]
	for _, round := range []string{"4", "5", "4"} {
		require.NoError(t, s.acceptRound(5, round))
	}
	require.ErrorIs(t, s.acceptRound(5, "6"), rest.ErrMalformed)
	require.NoError(t, s.acceptRound(6, "6"))
	require.Len(t, s.accepted, 1)
}
