package farmcmd

import (
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func TestDiskFilter_HidesNoFault(t *testing.T) {
	needingAttention := func(placement string) ([]*pb.Disk, error) {
		filter := diskFilter{placement: placement, attention: true}
		return filter.apply([]*pb.Disk{
			{StorageWorker: "rack", Name: "d1"}, {StorageWorker: "rack", Name: "d2", Unusable: 1},
		})
	}
	found, err := needingAttention("rack")
	require.NoError(t, err)
	require.Len(t, found, 1)
	require.Equal(t, "d2", found[0].Name)

	found, err = needingAttention("rack:d1")
	require.NoError(t, err)
	require.Empty(t, found)

	_, err = needingAttention("rakc")
	require.ErrorContains(t, err, `"rakc" matches no disk`)
}
