package system

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// Both PoETs are unavailable until shortly before their first round begins. During the second one,
// one of them dies for ever, and the other one is unavailable when its proof is due. All identities
// publish in both epochs.
func TestPoetsUnavailable(t *testing.T) {
	needs.Suite(t)
	const identities = 3
	harness.Program(t)
	params := network.Standalone()
	params.LayersPerEpoch, params.LayerDuration = harness.QuickPerEpoch, 4*time.Second
	params.Poet.PhaseShift, params.Poet.CycleGap = 20*time.Second, 15*time.Second
	params.Genesis.Time = time.Now().Add(15 * time.Second).Truncate(time.Second).UTC()
	one, two := harness.NewPoET(t, params), harness.NewPoET(t, params)
	servers, err := json.Marshal([]map[string]string{{"address": one.URL()}, {"address": two.URL()}})
	require.NoError(t, err)
	s := harness.NewStandalone(t, "--identities", "3", "--poet-listener", "", "--poet-servers", string(servers),
		"--genesis-time", params.Genesis.Time.Format(time.RFC3339), "--layer-duration", "4s",
		"--phase-shift", "20s", "--cycle-gap", "15s", "--grace-period", "12s")
	s.Start()

	clock := params.Clock()
	first := clock.Start(0).Add(params.Poet.PhaseShift)
	second := clock.Start(harness.QuickPerEpoch).Add(params.Poet.PhaseShift)
	<-time.After(time.Until(first.Add(-8 * time.Second)))
	one.Start()
	two.Start()
	s.AwaitPublished(1, identities)

	<-time.After(time.Until(second.Add(time.Second)))
	two.Stop()
	due := clock.Start(2 * harness.QuickPerEpoch).Add(params.Poet.PhaseShift - params.Poet.CycleGap)
	<-time.After(time.Until(due.Add(-time.Second)))
	one.Stop()
	<-time.After(time.Until(due.Add(3 * time.Second)))
	one.Start()
	s.AwaitPublished(2, identities)
	s.RequireNoneMalicious()
}
