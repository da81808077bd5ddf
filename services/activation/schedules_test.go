package activation

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
)

func TestSetSchedule_AsksThePoets(t *testing.T) {
	n := network.Fastnet()
	n.Genesis.Time = time.Unix(1_700_000_000, 0)
	clock, set := clocktest.At(n.Genesis.Time), schedule.Only(&n)
	add := func(name string, phase, gap time.Duration) string {
		s := schedule.Schedule{Name: name, PoetParams: n.Poet, PoETs: []string{poetstest.Start(t, clock, &n, 300).URL}}
		s.PhaseShift, s.CycleGap = s.PhaseShift+phase, s.CycleGap+gap
		set.All = append(set.All, s)
		return s.PoETs[0]
	}
	phase, gap := add("phase", time.Second, 0), add("gap", 0, time.Second)
	dir, keys := identities(t, 1)
	w := start(t, n, func(s *setup) {
		s.clock, s.config.Identities, s.config.Schedules = clock, dir, set
		s.config.InitKeys = keyfile.Patterns{keyfile.LocalName}
	})
	const metric = "smeshery_activation_poet_mismatch"
	require.Eventually(t, func() bool {
		count, err := testutil.GatherAndCount(w.registry, metric)
		return err == nil && count == 2
	}, time.Minute, 10*time.Millisecond, "before any identity uses them")

	id, gateway := keys[0].NodeID(), connect(t, w.server, contract.APIService)
	choose := func(name string) (contract.SetScheduleReply, error) {
		return bus.Request(t.Context(), gateway, contract.SetSchedule(),
			contract.SetScheduleRequest{Nodes: []wire.NodeID{id}, Schedule: name})
	}
	for name, text := range map[string]string{
		"phase": phase + " reports 30s, but schedule phase has 31s", "auto": "correct its phase-shift first",
		"other": "expected default, phase, gap or auto", "default": "has no PoETs",
	} {
		_, err := choose(name)
		require.ErrorIs(t, err, bus.BadRequest)
		require.ErrorContains(t, err, text)
	}
	reply, err := choose("gap")
	require.NoError(t, err)
	require.Contains(t, strings.Join(reply.Warnings, ""), gap+" reports 30s, but schedule gap has 31s")
	options, err := read.OptionsOf(t.Context(), w.db, id)
	require.NoError(t, err)
	require.Equal(t, "gap", options.Schedule)

	options.Schedule = schedule.Auto
	_, err = bus.Request(t.Context(), gateway, contract.ConfigureIdentity(w.cfg.Replica),
		contract.ConfigureIdentityRequest{Node: id, Options: options})
	require.NoError(t, err)
	stored, err := read.OptionsOf(t.Context(), w.db, id)
	require.NoError(t, err)
	require.Equal(t, options, stored)
}
