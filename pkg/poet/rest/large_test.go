package rest_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// requireStreams requires that a body is written again as it was read.
func requireStreams(t *testing.T, body string) {
	var members []poet.Node
	proof, err := rest.ReadProof(strings.NewReader(body), func(m poet.Node) { members = append(members, m) })
	require.NoError(t, err)
	var again strings.Builder
	require.NoError(t, proof.Write(&again, func(yield func(poet.Node, error) bool) {
		for _, m := range members {
			yield(m, nil)
		}
	}))
	require.JSONEq(t, body, again.String())
}

func TestReadProof_TooManyMembers_Largest(t *testing.T) {
	needs.Suite(t)
	body := `{"proof":{"members":[` + strings.Repeat(`"",`, 2*rest.MaxMembers) + `""]}}`
	_, err := rest.ReadProof(strings.NewReader(body), func(poet.Node) {})
	require.ErrorIs(t, err, rest.ErrTooManyMembers)
}

// FuzzReadProof compares with the decoder of whole bodies.
func FuzzReadProof(f *testing.F) {
	f.Add(`{"proof":{"members":["AQ==","Ag","-_8=",""],"leaves":"3"},"pubkey":"AA=="}`)
	f.Add(`{"proof":{"members":["!","AQ=="]}}`)
	f.Fuzz(func(t *testing.T, body string) {
		var members []poet.Node
		_, err := rest.ReadProof(strings.NewReader(body), func(m poet.Node) { members = append(members, m) })
		whole, wholeErr := rest.ParseProof([]byte(body))
		if strings.Count(body, `"members"`) != 1 || strings.Count(body, `"proof"`) != 1 {
			return // ReadProof does not choose between two lists
		}
		require.Equal(t, wholeErr == nil, err == nil)
		if err != nil {
			return
		}
		require.Len(t, members, len(whole.Members))
		for i, m := range whole.Members {
			require.Equal(t, append(m, make([]byte, 32)...)[:32], members[i][:])
		}
	})
}
