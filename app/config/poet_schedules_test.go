package config

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const lateSchedule = `{"name": "late", "phase-shift": "288h", "cycle-gap": "24h", "grace-period": "30m",
	"poet-servers": [{"address": "https://late.example"}]}`

func TestSchedules_FromEverySource(t *testing.T) {
	list := "[" + lateSchedule + "]"
	variable, _, err := Resolve(Input{
		Optional: true, Place: recorded,
		Environ: []string{"SMESHERY_POET_SCHEDULES=" + list, "SMESHERY_POET_SCHEDULE=auto"},
	})
	require.NoError(t, err)
	exported, err := variable.Export()
	require.NoError(t, err)
	for _, c := range []*Config{
		variable, resolve(t, string(exported)),
		resolve(t, `{"smeshery": {"poet-schedule": "auto", "poet-schedules": `+list+`}}`),
		resolve(t, "{}", "--poet-schedules", list, "--poet-schedule", "auto"),
	} {
		require.NoError(t, c.Check())
		set := c.Schedules()
		require.Equal(t, "auto", set.Option)
		require.Len(t, set.All, 2)
		require.Equal(t, 240*time.Hour, set.All[0].PhaseShift)
		require.Equal(t, c.PoetURLs(), set.All[0].PoETs)
		late := set.All[1]
		require.Equal(t, []string{"https://late.example"}, late.PoETs)
		require.Equal(t, []time.Duration{288 * time.Hour, 24 * time.Hour, 30 * time.Minute, 25 * time.Minute},
			[]time.Duration{late.PhaseShift, late.CycleGap, late.GracePeriod, late.PositioningATXSelectionTimeout})
	}
	c := resolve(t, "{}", "--poet-schedules", strings.Replace(list, `"grace-period": "30m",`, "", 1))
	require.Equal(t, time.Hour, c.Schedules().All[1].GracePeriod)
}

func TestSchedules_Mistakes(t *testing.T) {
	with := func(old, mistake string) []string {
		return []string{"--poet-schedules", "[" + strings.Replace(lateSchedule, old, mistake, 1) + "]"}
	}
	const address = "https://late.example"
	for text, args := range map[string][]string{
		`the name of schedule 1 is ""`:          with(`"name": "late",`, ""),
		`the name of schedule 1 is "Late"`:      with("late", "Late"),
		"the name auto is reserved":             with("late", "auto"),
		"the name default is reserved":          with("late", "default"),
		"two schedules have the name late":      with("}]}", "}]}, "+lateSchedule),
		"late: phase-shift is 0s":               with(`"phase-shift": "288h",`, ""),
		"late: phase-shift is 288ns":            with("288h", "288ns"),
		"less than an epoch, 336h0m0s":          with("288h", "336h"),
		"late: cycle-gap is -1h0m0s":            with("24h", "-1h"),
		"less than the cycle gap, 24h0m0s":      with("30m", "24h"),
		"late: poet-servers is empty":           with(`{"address": "`+address+`"}`, ""),
		`late: an address is "late.example"`:    with(address, "late.example"),
		"is already in schedule default":        with(address, "https://mainnet-poet-0.spacemesh.network/"),
		"expected default, late or auto":        append(with("", ""), "--poet-schedule", "early"),
		"schedule default has no PoETs; choose": append(with("", ""), "--poet-servers", "[]"),
	} {
		require.ErrorContains(t, resolve(t, "{}", args...).Check(), text)
	}
	_, _, err := Resolve(Input{Optional: true, Args: with("cycle-gap", "gap")})
	require.ErrorContains(t, err, "invalid keys: gap")
	_, _, err = Resolve(Input{Optional: true, Args: with(`"288h"`, "288")})
	require.ErrorContains(t, err, "288 is ambiguous without a unit")
}
