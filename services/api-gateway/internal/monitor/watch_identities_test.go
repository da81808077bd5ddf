package monitor

import (
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// initializing returns identities of mainnet that are queued behind the initialization of the first.
func initializing(count int) *farmRows {
	n := network.Mainnet()
	f := &farmRows{network: &n, schedules: schedule.Only(&n), earnings: new(earnings)}
	f.now = atx.CalendarOf(f.network).EpochStart(9)
	for i := range count {
		var id wire.NodeID
		binary.BigEndian.PutUint32(id[:], uint32(i))
		name := fmt.Sprintf("%05d.key", i)
		f.steps = append(f.steps, activation.IdentityStep{Node: id, Name: name, Step: activation.StepInit})
		f.details = append(f.details, activation.LocalDetails{
			Node: id, KeyFile: name, Options: contract.IdentityOptions{Units: 4, Placement: "data"},
		})
		f.tasks = append(f.tasks, activation.Task{
			ID: int64(i), Kind: contract.PostInit, State: contract.TaskStateWaiting, Node: id, Units: 4, Created: f.now,
		})
	}
	first := &f.tasks[0]
	first.State, first.Heartbeat, first.PerSecond = contract.TaskStateRunning, &f.now, 2e7
	return f
}

func TestWatchIdentities_SendsOnlyChanges(t *testing.T) {
	f, sent := initializing(10_000), make(sentIdentities)
	update := func() (messages []*pb.IdentityChanges) {
		changed, removed := sent.update(placedView(f))
		require.NoError(t, sendChanges(func(m *pb.IdentityChanges) error {
			messages = append(messages, m)
			return nil
		}, changed, removed))
		return messages
	}
	all := update()
	require.Len(t, all, 10)
	for n, m := range all {
		require.Len(t, m.Identities, 1000)
		require.Equal(t, n < 9, m.More)
	}

	f.now, f.tasks[0].Done, f.tasks[0].PerSecond = f.now.Add(10*time.Second), 2e8, 2.1e7
	f.details[7].DataError, f.steps = "missing", f.steps[:9999]
	next := update()
	require.Len(t, next, 1)
	names := slicesx.Map(next[0].Identities, func(i **pb.Identity) string { return (*i).Name })
	require.Equal(t, []string{"00000.key", "00007.key"}, names)
	require.Equal(t, []string{all[9].Identities[999].Id}, next[0].Removed)

	f.tasks[0].PerSecond *= 2
	require.Len(t, update(), 10, "all ETAs have halved")
}

func BenchmarkWatchIdentities_Update(b *testing.B) {
	f, sent := initializing(10_000), make(sentIdentities)
	sent.update(placedView(f))
	v := placedView(f)
	for b.Loop() {
		sent.update(v)
	}
}

func TestDetails_HaveTheSigningState(t *testing.T) {
	for _, reason := range signing.Reasons() {
		f := initializing(1)
		f.details[0].Signing = reason
		s := placedView(f).identities[0].Signing
		require.Contains(t, []string{"active", fmt.Sprintf("%s (%s)", reason.State(), reason)}, s.Text())
		require.Equal(t, reason.Message(), s.Message)
	}
}
