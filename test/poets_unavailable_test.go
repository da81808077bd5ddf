package test

import (
	"context"
	"encoding/json"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/poet"
)

// Both PoETs are unavailable until shortly before their first round begins. During the second one,
// one of them dies for ever, and the other one is unavailable when its proof is due. All identities
// publish in both epochs.
func TestPoetsUnavailable(t *testing.T) {
	const identities = 3
	_, err := program()
	require.NoError(t, err)
	params := network.Standalone()
	params.LayersPerEpoch, params.LayerDuration = quickPerEpoch, 4*time.Second
	params.Poet.PhaseShift, params.Poet.CycleGap = 20*time.Second, 15*time.Second
	params.Genesis.Time = time.Now().Add(15 * time.Second).Truncate(time.Second).UTC()
	one, two := newOuterPoET(t, params), newOuterPoET(t, params)
	servers, err := json.Marshal([]map[string]string{{"address": one.url()}, {"address": two.url()}})
	require.NoError(t, err)
	s := newStandalone(t, "--identities", "3", "--poet-listener", "", "--poet-servers", string(servers),
		"--genesis-time", params.Genesis.Time.Format(time.RFC3339), "--layer-duration", "4s",
		"--phase-shift", "20s", "--cycle-gap", "15s", "--grace-period", "12s")
	s.start()

	clock := params.Clock()
	first, second := clock.Start(0).Add(params.Poet.PhaseShift), clock.Start(quickPerEpoch).Add(params.Poet.PhaseShift)
	<-time.After(time.Until(first.Add(-8 * time.Second)))
	one.start()
	two.start()
	s.published(1, identities)

	<-time.After(time.Until(second.Add(time.Second)))
	two.stop()
	due := clock.Start(2 * quickPerEpoch).Add(params.Poet.PhaseShift - params.Poet.CycleGap)
	<-time.After(time.Until(due.Add(-time.Second)))
	one.stop()
	<-time.After(time.Until(due.Add(3 * time.Second)))
	one.start()
	s.published(2, identities)
	require.Zero(t, s.malicious())
}

// published waits for the ATXs of an epoch, at most until it ends.
func (s *standalone) published(epoch uint32, identities int) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		return len(s.smeshersIn(epoch)) == identities || s.status().Current/quickPerEpoch > epoch
	}, 2*time.Minute, 100*time.Millisecond)
	require.Len(s.t, s.smeshersIn(epoch), identities)
}

// outerPoET is a PoET of another operator.
type outerPoET struct {
	t    *testing.T
	cfg  poet.Config
	db   string
	stop func()
}

func newOuterPoET(t *testing.T, params network.Params) *outerPoET {
	t.Helper()
	return &outerPoET{t: t, db: storetest.URL(t, poet.Schema()), cfg: poet.Config{
		Network: params, Listen: porttest.Reserve(t), Dir: t.TempDir(), PowDifficulty: 10, Nice: 19,
		ExclusiveID: "test",
	}}
}

func (p *outerPoET) url() string { return "http://" + p.cfg.Listen }

func (p *outerPoET) start() {
	p.t.Helper()
	service, err := poet.New(p.cfg, poet.Deps{
		DB: storetest.Open(p.t, p.db, "poet"), Log: slog.New(slog.DiscardHandler), Registry: prometheus.NewRegistry(),
	})
	require.NoError(p.t, err)
	ctx, cancel := context.WithCancel(p.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- service.Run(ctx) }()
	stopped := false
	p.stop = func() {
		if cancel(); !stopped {
			stopped = true
			require.NoError(p.t, <-ended)
		}
	}
	p.t.Cleanup(p.stop)
	require.Eventually(p.t, func() bool { return service.Ready() == nil }, 20*time.Second, 10*time.Millisecond)
}
