package node

import (
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func TestByName_HasRetiredIdentitiesLast(t *testing.T) {
	retired := Signing{State: pb.SigningState_SIGNING_STATE_RETIRED}
	require.Equal(t, map[string]string{"a": "1", "b": "2"}, byName(map[string]Identity{
		"1": {Name: "a", Signing: retired}, "2": {Name: "b"}, "3": {Name: "b", Signing: retired},
	}))
}
