package monitor

import (
	"regexp"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
)

// hoursIn returns the time that a dry run announces.
func hoursIn(t *testing.T, text string) float64 {
	t.Helper()
	match := regexp.MustCompile(`takes about ([\d.]+) (h|days)`).FindStringSubmatch(text)
	require.NotNil(t, match, text)
	number, err := strconv.ParseFloat(match[1], 64)
	require.NoError(t, err)
	if match[2] == "days" {
		return 24 * number
	}
	return number
}

// fullServer returns a farm with 12 full disks and 12 empty ones, which read 200 MB/s.
func fullServer() (f *farmRows, data []farm.Dataset) {
	f = emptyDisks(2, 12, 20e12)
	for _, measured := range f.measured {
		measured.Costs[0].ReadRate = 200e6
	}
	for range 18 {
		for disk := range 12 {
			added := f.populate(disk, 1)[0]
			added.Location = added.Copies[0].Location
			data = append(data, added)
		}
	}
	return f, data
}

func TestDryRun_OfAMoveKnowsDisksAndLink(t *testing.T) {
	f, data := fullServer()
	drain := func(rate uint64) string {
		v := newFarmView(f)
		moves, err := v.PlanDrain(v.DisksOf("rack0"), contract.DrainRequest{Rate: rate}, f.moveInput(data))
		require.NoError(t, err)
		return moves.Time
	}
	const simulated = 95 // by package farmsim
	require.InEpsilon(t, simulated, hoursIn(t, drain(0)), 0.1)
	require.InEpsilon(t, 19.8e12/10e6/3600, hoursIn(t, drain(10e6)), 0.1)

	slow := contract.WorkerReport{Place: "rack1", LinkRate: 125e6}
	f.workers = append(f.workers, activation.Worker{WorkerReport: slow, Seen: f.now})
	text := drain(0)
	require.Contains(t, text, "a network of 1 Gbit/s")
	require.InEpsilon(t, 12*19.8e12/118e6/3600, hoursIn(t, text), 0.1)
}

func TestDryRun_OfACheckFollowsTheSamples(t *testing.T) {
	f, data := fullServer()
	v := newFarmView(f)
	const share, labelsPerDisk = 1e-5, 19.8e12 / 16
	require.Contains(t, v.describeChecking(data, share, nil), "typical seek times")
	speeds := make(map[string]float64)
	for i := range f.disks {
		speeds[f.disks[i].Name] = 200
	}
	require.InEpsilon(t, share*labelsPerDisk/200/3600, hoursIn(t, v.describeChecking(data, share, speeds)), 0.01)
}

// A dense check is bound by the core. Its speed is known only where a sample had no seeks.
func TestDryRun_OfADenseCheckFollowsTheCore(t *testing.T) {
	f, data := fullServer()
	v := newFarmView(f)
	const share, labelsPerDisk = 0.0005, 19.8e12 / 16
	const slowCore, seekingDisk = 1000, 200 // labels a second
	describeShare := func(share, sampleRate float64) string {
		speeds := make(map[string]float64)
		for i := range f.disks {
			speeds[f.disks[i].Name] = sampleRate
		}
		return v.describeChecking(data, share, speeds)
	}
	describe := func(sampleRate float64) string { return describeShare(share, sampleRate) }
	const withoutReads = 0.9 // a label of the sample has taken 1 ms, including the read of its page
	require.InEpsilon(t, withoutReads*0.1*labelsPerDisk/slowCore/3600, hoursIn(t, describeShare(0.1, slowCore)), 0.01)
	require.InEpsilon(t, share*labelsPerDisk/slowCore/3600, hoursIn(t, describe(slowCore)), 0.01)
	require.NotContains(t, describe(slowCore), "assumes")
	require.Contains(t, describe(seekingDisk), "That assumes typical CPUs for hard disks.")
}

func TestDryRun_OfAFillingNamesItsSpeed(t *testing.T) {
	v := newFarmView(emptyDisks(1, 1, 20e12))
	require.InEpsilon(t, 50, hoursIn(t, v.describeComputing("rack0", 18e12, 100e6)), 0.01)
	require.Contains(t, v.describeComputing("rack0", 18e12, 0), "3.2 MB/s, which is one typical GPU")
}
