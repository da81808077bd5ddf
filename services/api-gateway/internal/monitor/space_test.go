package monitor

import (
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func TestSpace_CountsAFileSystemOnce(t *testing.T) {
	var space Space
	space.add(&pb.Disk{Bytes: 1, ReadOnly: true}, "shared")
	space.add(&pb.Disk{Bytes: 2, FreeForData: 100}, "shared")
	space.add(&pb.Disk{UnusedBytes: 4, FreeForData: 100}, "shared")
	space.add(&pb.Disk{FreeForData: 1000}, "")
	space.add(&pb.Disk{FreeForData: 1000}, "")
	space.add(&pb.Disk{Bytes: 10, UnusedBytes: 20, Error: "it is gone"}, "")
	space.counted = nil
	require.Equal(t, Space{Used: 3, Unavailable: 10, Unused: 4, Free: 2100, Total: 2117}, space)
}
