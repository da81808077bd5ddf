package launch

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/rewards"
)

func TestCreate_LetsTheLargestDiskEarnWithinItsRating(t *testing.T) {
	for size, epoch := range map[uint64]time.Duration{
		0: 2 * week, 1e12: day, 4e12: 3 * day, 10e12: week, 20e12: 2 * week, 30e12: 3 * week,
	} {
		for _, args := range []string{"", "--layer-duration 2m", "--post-labels-per-unit 67108864"} {
			o := options(t, strings.Fields(args)...)
			o.DiskSize = size
			n, member := create(t, o)
			require.Equal(t, epoch, epochOf(member), "%d %s", size, args)
			require.Greater(t, n.Tradeoffs.Disk.Share, 0.95)
			require.Less(t, n.Tradeoffs.Disk.YearlyReads, forecast.RatedYearlyReads)
			require.GreaterOrEqual(t, n.Params.Tortoise.WindowSize, minWindowEpochs*n.Params.LayersPerEpoch)
			require.Greater(t, n.Params.Poet.GracePeriod, time.Hour, "an outage of an hour costs no registration")
			require.NotRegexp(t, "too short to prove|wear out", strings.Join(n.Notes, "\n"))
		}
	}
}

func TestCreate_StatesItsTradeoffs(t *testing.T) {
	n, _ := create(t, options(t))
	for _, row := range []string{
		`usable share +99% of a hard disk of 20 TB`, `yearly reads +4\d\d TB a year, within the 550 TB`,
		`long outage .* up to 42.0 days`, `first rewards .*28.0 days after the genesis`, `issuance +49,651,`,
	} {
		require.Regexp(t, row, n.Summary())
		require.Regexp(t, row, string(n.read(t, readmeFile)))
	}
	quick, _ := create(t, options(t, "--layer-duration", "1m"))
	require.InEpsilon(t, 237e6, quick.Tradeoffs.Issuance/rewards.SMH, 0.01, "the subsidy is paid by the layer")

	o := options(t, "--layers-per-epoch", "288")
	daily, _ := create(t, o)
	require.InDelta(t, 0.44, daily.Tradeoffs.Disk.Share, 0.005)
	require.Regexp(t, "(?s)too short to prove.*wear out", strings.Join(daily.Notes, "\n"))
	o.Services.PoETs = []PoET{{Name: "early", PhaseShift: 6 * time.Hour}}
	phases, _ := create(t, o)
	require.InDelta(t, 0.88, phases.Tradeoffs.Disk.Share, 0.005)
	require.InEpsilon(t, 2*daily.Tradeoffs.Disk.YearlyReads, phases.Tradeoffs.Disk.YearlyReads, 0.05)
}

func TestTiming_KeepsWhatIsSetAndTheEpochsOfTests(t *testing.T) {
	for args, expected := range map[string]Timing{
		"--layers-per-epoch 288":                  {288, 12 * time.Hour},
		"--layers-per-epoch 4032 --cycle-gap 12h": {4032, 12 * time.Hour},
		"--layers-per-epoch 8064":                 {8064, 30 * time.Hour},
		"--cycle-gap 36h":                         {4032, 36 * time.Hour},
		"--layer-duration 5s":                     {maxDefaultLayers, 40960 * time.Second},
		"--preset fastnet":                        {4, 30 * time.Second},
		"--preset testnet":                        {288, 12 * time.Hour},
		"--post-labels-per-unit 1024":             {288, 12 * time.Hour},
	} {
		o := options(t, strings.Fields(args)...)
		timing, err := o.Timing()
		require.NoError(t, err)
		require.Equal(t, expected, timing, args)
	}
	o := options(t)
	o.Test = true
	n, _ := create(t, o)
	require.EqualValues(t, 288, n.Params.LayersPerEpoch)
	require.NotContains(t, n.Summary(), "hard disk")
}

func TestCreate_ScalesMainnetToEpochsOfADay(t *testing.T) {
	n, _ := create(t, options(t, "--layers-per-epoch", "288"))
	p := n.Params
	require.Equal(t, network.PoetParams{
		PhaseShift: 18 * time.Hour, CycleGap: 12 * time.Hour, GracePeriod: 11 * time.Hour,
		PositioningATXSelectionTimeout: 528 * time.Minute, RequestTimeout: 79 * time.Second,
	}, p.Poet)
	require.Equal(t, []uint32{4032, 288, 14},
		[]uint32{p.Tortoise.WindowSize, p.Tortoise.BadBeaconDelayLayers, p.EligibilityConfidence})
	require.EqualValues(t, 666_514, p.TickSize)
	require.Equal(t, []time.Duration{129 * time.Second, 514 * time.Second, 257 * time.Second, 4286 * time.Millisecond},
		[]time.Duration{p.ATXGradeDelay, p.RegossipATXInterval, p.ActiveSet.Window, p.ActiveSet.RetryInterval})
}

func TestCreate_RefusesADiskThatItsUnitsDoNotSuit(t *testing.T) {
	o := options(t)
	o.DiskSize = 20
	require.ErrorContains(t, refusal(t, o), "the smallest identity needs 274.8 GB")
	o = options(t, "--preset", "fastnet")
	o.DiskSize = DefaultDiskSize
	require.ErrorContains(t, refusal(t, o), "it would have 2441406250 identities")
}
