package actions

import (
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func TestCountToFill_FollowsTheForecastUnlessACountIsGiven(t *testing.T) {
	for _, c := range []struct {
		requested, inTime, bySpace, count uint32
		refusal                           string
	}{
		{inTime: 9, bySpace: 18, count: 9},
		{requested: 18, inTime: 9, bySpace: 18, count: 18},
		{requested: 19, inTime: 9, bySpace: 18, refusal: "at most 18"},
		{bySpace: 9, refusal: "cycle gap"},
		{refusal: "no free space"},
	} {
		capacity := &pb.DiskCapacity{Identities: c.inTime, BySpace: c.bySpace}
		count, err := countToFill(&pb.FillDiskRequest{Count: c.requested}, capacity)
		require.Equal(t, c.count, count)
		if c.refusal == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, c.refusal)
		}
	}
}
