package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/plancmd"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func runPlan(t *testing.T, args string) (output string, code int) {
	var out strings.Builder
	code = run(t.Context(), &terminal.UI{Stdout: &out, Stderr: &out}, strings.Fields("disk plan "+args))
	return out.String(), code
}

func planOf(t *testing.T, args string) (r plancmd.Report) {
	out, code := runPlan(t, args+" --json")
	require.NoError(t, json.Unmarshal([]byte(out), &r), out)
	require.Equal(t, r.Fits, code == exitOK)
	return r
}

func TestPlan_OfTheFarm(t *testing.T) {
	r := planOf(t, "--servers 10 --gpus 16 --gpu-speed 6MB/s")
	require.True(t, r.Fits)
	require.Equal(t, 1920, r.Identities)
	require.InEpsilon(t, 1920*float64(1<<40)/96e6, float64(r.Initializing), 1e-6)
	require.Len(t, r.Schedules, 2)
	require.EqualValues(t, 288*3600, r.Schedules[1].PhaseShift)
	require.Equal(t, 8, r.Schedules[1].Identities)
	require.Contains(t, r.Inputs, plancmd.Input{Flag: "servers", Value: 10})
	require.Contains(t, r.Inputs, plancmd.Input{Flag: "disk-speed", Value: 2e8, Assumed: true})

	out, _ := runPlan(t, "")
	require.Contains(t, out, " 288h ")
	require.Regexp(t, `--disk-speed +200 MB/s +assumed`, out)
	require.Contains(t, out, "Every gap fits")
}

func TestPlan_WithGivenSchedules(t *testing.T) {
	require.True(t, planOf(t, "--schedule 288h/24h").Fits)
	r := planOf(t, "--schedule only=240h/12h --nonces 288")
	require.False(t, r.Fits)
	require.InDelta(t, 20.6, float64(r.Schedules[0].Expected)/3600, 0.5)
	require.Contains(t, r.Schedules[0].Advice, "identities of the disk to another disk, or to a new PoET schedule")
}

func TestPlan_AtItsLimits(t *testing.T) {
	for _, args := range []string{
		"--gpus 0", "--disk-speed 1kB --hash-rate 1 --cores 1 --gpu-speed 1kB --servers 10000",
		"--disks 1 --disk-size 2TB --disk-speed 7GB --cores 4", "--preset fastnet --identities 3",
		"--preset standalone --identities 1", "--schedule 1h/300h,2h/1s",
	} {
		r := planOf(t, args)
		require.Positive(t, r.Initializing, args)
		require.NotEmpty(t, r.Schedules, args)
	}
}

func TestPlan_RefusesMistakes(t *testing.T) {
	for args, text := range map[string]string{
		"--disks 0": "expected 1 to 256", "--cores 1.5": "--cores", "--disk-speed 200": "--disk-speed",
		"--disk-size NaN": "--disk-size", "--disk-size 500GB": "space for 0", "--identities 17": "space for 16",
		"--units 2": "allows 4 to", "--nonces 100": "multiple of 16", "--preset other": "--preset",
		"--schedule 288h": "PHASE/GAP", "--schedule 400h/12h": "PHASE/GAP", "--schedule a=9h/1h,a=19h/1h": "twice",
		"--preset testnet": "set --identities", "farm": "unexpected argument",
	} {
		out, code := runPlan(t, args)
		require.Equal(t, exitError, code, args)
		require.Contains(t, out, text, args)
	}
}

func TestPlan_CoresAreThoseOfTheMachine(t *testing.T) {
	r := planOf(t, "--gpus 0 --cores 32 --disks 1 --identities 1")
	require.InEpsilon(t, float64(1<<40)/(24*0.04e6), float64(r.Initializing), 1e-6)
}

func TestPlan_ForACreatedNetwork(t *testing.T) {
	network := func(flags ...string) string {
		var out strings.Builder
		dir := filepath.Join(t.TempDir(), "net")
		args := append([]string{"network", "create", "--yes", "--name", "demo", "--out", dir}, flags...)
		require.Zero(t, run(t.Context(), &terminal.UI{Stdout: &out, Stderr: &out}, args), &out)
		return "--disk-size 20TB --network " + filepath.Join(dir, "config.json")
	}
	r := planOf(t, network())
	require.True(t, r.Fits)
	require.Len(t, r.Schedules, 1)
	require.InDelta(t, 0.99, r.EarningShare, 0.005)
	require.Less(t, r.YearlyReads, 550e12)

	daily := network("--layers-per-epoch", "288")
	require.InDelta(t, 0.44, planOf(t, daily).EarningShare, 0.005)
	out, code := runPlan(t, daily+" --schedule 6h/12h,18h/12h,23h/12h")
	require.NotZero(t, code)
	require.NotContains(t, out, "Every gap fits")
	require.Regexp(t, `An epoch lasts 24.0 h. Each disk reads [\d,]+ TB a year, more than the 550 TB`, out)
}
