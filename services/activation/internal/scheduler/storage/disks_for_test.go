package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestDisksFor_ReadsAllOnlyForAMoveOrADiskThatIsAway(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*testing.T, *testQueue)
		disks  int
	}{
		"settled": {func(*testing.T, *testQueue) {}, 1},
		"drained": {func(t *testing.T, q *testQueue) {
			require.NoError(t, q.Drain(t.Context(), contract.DrainRequest{Disks: []string{contract.DiskName("w:a")}}))
		}, 3},
		"moved": {func(t *testing.T, q *testQueue) { q.exec(t, "UPDATE post_data SET move_to = 'v'") }, 3},
		"away":  {func(t *testing.T, q *testQueue) { q.advance(t, time.Minute, "v") }, 3},
	} {
		t.Run(name, func(t *testing.T) {
			q := queue(t, Config{})
			q.mount(t, "w:a", contract.DiskStatus{}, data(1))
			q.mount(t, "w:b", contract.DiskStatus{}, data(2))
			q.mount(t, "v:c", contract.DiskStatus{}, data(3))
			c.change(t, q)
			datasets, err := read.Datasets(t.Context(), q.db, []wire.NodeID{node(1)})
			require.NoError(t, err)
			disks, _, err := read.DisksFor(t.Context(), q.db, datasets)
			require.NoError(t, err)
			require.Len(t, disks, c.disks)
		})
	}
}
