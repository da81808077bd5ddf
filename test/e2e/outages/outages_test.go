package outages

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The founder has the only PoET and the only bootstrap server. Each network has its own addresses on loopback.
func TestOutages_CostNoEpoch(t *testing.T) {
	n := create(t, "--host", "127.0.1.1")
	founder := n.start("founder", 3, n.services(0)...)
	small := n.start("small", 3)
	large := n.start("large", 14)
	n.reach(n.EpochStart(2))
	n.execute(small, "spawn")

	t.Log("the founder is down at the end of the registration, and when the round and the beacon are due")
	n.outage(n.RoundStart(3).Add(-2*layerTime), n.RoundStart(3).Add(layerTime/8), founder)
	n.pay(small)

	t.Log("all nodes lose their power across the change of an epoch, and return after the PoET's round")
	n.outage(n.EpochStart(4).Add(-2*layerTime), n.RoundEnds(4), founder, small, large)
	n.pay(small)

	n.reach(n.EpochStart(6))
	n.requireOneLedger(6, founder, small, large)
	for epoch := wire.EpochID(2); epoch <= 6; epoch++ {
		require.Equal(t, 3, n.earners(large, epoch), "epoch %d", epoch)
	}
}

// defaultRatios returns the flags that scale the default gap and window to an epoch of some layers.
func defaultRatios(t *testing.T, layers uint32) []string {
	cfg, _, err := config.Resolve(config.Input{Optional: true})
	require.NoError(t, err)
	created, err := launch.Create(t.Context(), t.TempDir(), launch.Options{Name: "full", Config: cfg, Now: time.Now})
	require.NoError(t, err)
	full := &created.Params
	gap := layerTime * time.Duration(layers) * (full.Poet.CycleGap / full.LayerDuration)
	return []string{
		"--layers-per-epoch", fmt.Sprint(layers),
		"--cycle-gap", (gap / time.Duration(full.LayersPerEpoch)).Truncate(time.Second).String(),
		"--tortoise-window-size", fmt.Sprint(full.Tortoise.WindowSize * layers / full.LayersPerEpoch),
	}
}

// The gap is less than a tenth of the epoch, so that a second here stands for almost two hours.
func TestOutages_CostNoEpochWithTheDefaultTiming(t *testing.T) {
	n := create(t, append(defaultRatios(t, 2*layersPerEpoch), "--host", "127.0.4.1")...)
	founder := n.start("founder", 2, n.services(0)...)
	member := n.start("member", 3)

	t.Log("the founder is down at the end of the registration, and when the round and the beacon are due")
	n.outage(n.RoundStart(2).Add(-layerTime/8), n.RoundStart(2).Add(layerTime/8), founder)
	n.reach(n.EpochStart(2))
	n.execute(member, "spawn")

	t.Log("all nodes lose their power, and return after the PoET's round")
	n.outage(n.RoundEnds(2).Add(-layerTime), n.RoundEnds(2), founder, member)
	n.pay(member)

	n.reach(n.EpochStart(3).Add(layersPerEpoch * layerTime))
	n.requireOneLedger(3, founder, member)
	for epoch := wire.EpochID(2); epoch <= 3; epoch++ {
		require.Equal(t, 2, n.earners(member, epoch), "epoch %d", epoch)
	}
}

// It follows docs/operations/network-recovery.md. The window is so short that the last node needs a trusted layer.
func TestLoss_OfEitherMachineWithServicesCostsOnlyItsRewards(t *testing.T) {
	n := create(t, "--host", "127.0.2.1", "--second-host", "127.0.2.2",
		"--tortoise-window-size", fmt.Sprint(2*layersPerEpoch))
	founder := n.start("founder", 2, n.services(0)...)
	second := n.start("second", 2, n.services(1)...)
	heir := n.start("heir", 2)
	member := n.start("member", 8)
	n.reach(n.EpochStart(2))
	founder.Kill()
	n.execute(member, "spawn")

	t.Log("a member takes over the keys and the addresses of the founder's services")
	n.reach(n.RoundStart(4))
	heir.Interrupt()
	heir.Args = append(heir.Args, n.services(0)...)
	heir.Start()

	n.reach(n.EpochStart(5))
	second.Kill()
	n.reach(n.RoundStart(6))
	newcomer := n.start("newcomer", 1, "--smeshing-start=false")
	n.reach(n.EpochStart(6))
	n.pay(newcomer)
	require.Contains(t, newcomer.Logged(), "trusted history received")
	n.requireOneLedger(6, member, heir, newcomer)
	for epoch, identities := range map[wire.EpochID]int{3: 3, 4: 3, 6: 2} {
		require.Equal(t, identities, n.earners(member, epoch), "epoch %d", epoch)
	}
}
