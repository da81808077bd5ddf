package system

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// NATS, then Postgres, are unavailable for longer than a layer, while identities register with
// the PoET and while they vote. The log reports it. Afterwards the network recovers, without
// equivocation.
func TestServersUnavailable_ForLayers(t *testing.T) {
	needs.Suite(t)
	s, nats, db := harness.NewWithServers(t, "--layers-per-epoch", "6", "--phase-shift", "9s")
	const short = harness.QuickLayer + harness.QuickLayer/3
	s.Start()
	s.Outage(nats, 2, short)
	s.Outage(db, 5, short)
	s.AwaitAnswer()
	const perEpoch, first = 6, 12
	s.Outage(nats, first+1, short)
	s.Outage(db, first+4, short)
	s.AwaitAnswer()
	back := s.Status()
	s.AwaitBlocks(4)
	s.RequireNoneMalicious()
	for epoch := uint32(1); epoch < s.Status().Current/perEpoch; epoch++ {
		require.Len(t, s.SmeshersIn(epoch), 3, "epoch %d", epoch)
	}
	t.Logf("all is back in layer %d, healthy in layer %d", back.Current, s.Status().Current)
	require.Less(t, s.Interrupt(), 5*time.Second)
}

// Both are unavailable for longer than an epoch. There are no ATXs for those epochs, but nothing is
// lost, and the network recovers.
func TestServersUnavailable_ForEpochs(t *testing.T) {
	needs.Suite(t)
	s, nats, db := harness.NewWithServers(t)
	s.Start()
	s.AwaitBlocks(4)
	before := s.States()
	before = before[:len(before)-2] // the votes for the last ones are still to come
	natsBack := s.StopServer(nats, time.Minute)
	<-time.After(30 * time.Second)
	dbBack := s.StopServer(db, time.Minute)
	natsBack()
	dbBack()
	s.AwaitAnswer()
	back := s.Status()
	require.Equal(t, before, s.States()[:len(before)])
	s.AwaitBlocks(4)
	t.Logf("both are back in layer %d, healthy in layer %d", back.Current, s.Status().Current)
	s.RequireNoneMalicious()
	require.Less(t, s.Interrupt(), 5*time.Second)
}

// Kubernetes starts pods in any order, and restarts those that exit ever later.
func TestServersUnavailable_AtStart(t *testing.T) {
	needs.Suite(t)
	nats := harness.StartNATS(t, certtest.New(t))
	nats.Stop()
	url := storetest.URL(t)
	harness.OutputOf(t, harness.Command(t, "node", "migrate", "--database", url))
	s := harness.NewNode(t, harness.DataDir(t), append([]string{
		"run", "--target", "activation", "--preset", "fastnet", "--genesis-time", time.Now().UTC().Format(time.RFC3339),
		"--database", storetest.Services(t, url), "--metrics-listener", "127.0.0.1:0", "--smeshing-start=false",
	}, nats.Flags()...)...)
	s.Launch()
	s.AwaitOutput("connect to nats")
	nats.Start()
	s.AwaitOutput("activation ready")
}
