package actions

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestGoal_EndsWithTheRealResult(t *testing.T) {
	id, began := wire.NodeID{1}, time.Unix(1000, 0)
	ids := []wire.NodeID{id}
	prune := contract.ActionGoal{Deletions: []contract.Deletion{{Node: id, Copy: 2}}, DeletedFrom: []string{"old"}}
	drain := prune
	drain.Drained = []string{"old"}
	move := contract.ActionGoal{Moved: ids, Destination: "w:old"}
	grow := contract.ActionGoal{Initialized: ids, Units: 2}
	failedAt := func(at time.Time) []activation.RequestedTask {
		return []activation.RequestedTask{{Node: id, State: contract.TaskStateFailed, Error: "broken", Ended: &at}}
	}
	const running, done = "running", ""
	for name, c := range map[string]struct {
		goal     contract.ActionGoal
		change   func(*evidence, *farm.Dataset)
		expected string
	}{
		"confirmed copy": {prune, func(_ *evidence, d *farm.Dataset) { d.Copies[1].Deletable = 1 }, running},
		"deleted copy":   {prune, func(_ *evidence, d *farm.Dataset) { d.Copies = d.Copies[:1] }, done},
		"withdrawn":      {prune, func(*evidence, *farm.Dataset) {}, "its deletion was cancelled"},
		"forgotten disk": {prune, func(e *evidence, d *farm.Dataset) {
			d.Copies = d.Copies[:1]
			e.named = nil
		}, "forgotten"},
		"failed verification of a drain": {drain, func(e *evidence, d *farm.Dataset) {
			d.Copies[1].Obstacle = "checksums differ"
			e.named[1].Draining = true
		}, "/a on w:old was kept: checksums differ"},
		"damaged new copy": {prune, func(_ *evidence, d *farm.Dataset) {
			d.MovedTo = "new"
			d.Copies[0].Failure = "a label is wrong"
			d.Copies[1].Deletable = 1
		}, "its identity uses it again"},
		"cancelled drain": {drain, func(_ *evidence, d *farm.Dataset) { d.Copies = d.Copies[:1] }, "was cancelled"},
		"open move":       {move, func(_ *evidence, d *farm.Dataset) { d.MoveTo = "w:old" }, running},
		"replaced move":   {move, func(_ *evidence, d *farm.Dataset) { d.MoveTo = "x" }, "a later move"},
		"cancelled move":  {move, func(*evidence, *farm.Dataset) {}, "the move was cancelled"},
		"growth after an old failure": {grow, func(e *evidence, d *farm.Dataset) {
			d.Options.Units = 2
			e.inits = failedAt(began.Add(-time.Second))
		}, running},
		"failed growth": {grow, func(e *evidence, d *farm.Dataset) {
			d.Options.Units = 2
			e.inits = failedAt(began.Add(time.Second))
		}, "failed: broken"},
		"grown":         {grow, func(_ *evidence, d *farm.Dataset) { d.Units = 2 }, done},
		"another size":  {grow, func(_ *evidence, d *farm.Dataset) { d.Options.Units = 3 }, "changed the size"},
		"missing check": {contract.ActionGoal{Checked: ids}, func(*evidence, *farm.Dataset) {}, "was cancelled"},
	} {
		t.Run(name, func(t *testing.T) {
			disks, data := movedIdentity(id, began)
			e := &evidence{named: disks, farm: &inventory.Farm{Disks: disks, Now: began, Unit: 1, Epoch: time.Hour}}
			c.change(e, data)
			e.plans = map[wire.NodeID]*inventory.Plan{id: e.farm.Decide(data)}
			p := e.progressTowards(&c.goal, began)
			require.Equal(t, c.expected == running, p.open > 0, p)
			if c.expected == running || c.expected == done {
				require.Empty(t, p.failure())
			} else {
				require.Contains(t, p.failure(), c.expected)
			}
		})
	}
}

// movedIdentity returns an identity that uses its copy on the disk "new", and has another on "old".
func movedIdentity(id wire.NodeID, now time.Time) (disks []farm.Disk, _ *farm.Dataset) {
	data := &farm.Dataset{Node: id}
	for i, name := range []string{"new", "old"} {
		disk := farm.Disk{Name: name, Place: contract.ParsePlace("w:" + name), Mounted: true, Listed: true, Seen: now}
		disks = append(disks, disk)
		labels := farm.Labels{Location: disk.Location(), Commitment: wire.ATXID{1}, Units: 1, Complete: true}
		labels.Dir = "/a"
		data.Copies = append(data.Copies, farm.Copy{
			ID: int64(i + 1), Labels: labels, Bytes: 1, Extent: 1, Verified: &now, Used: i == 0, Adopted: true,
		})
	}
	data.Labels = data.Copies[0].Labels
	return disks, data
}
