package forecast

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
)

var mainnet = New(network.Mainnet().Post)

// server has 32 cores, and 12 hard disks with identities of 1 TiB.
func server(identities int) Server {
	disk := Disk{Rate: AssumedReadRate, Units: slices.Repeat([]uint32{16}, identities)}
	return Server{
		CPU:   CPU{Cores: 32, HashRate: AssumedHashRate, ScanRate: AssumedScanRate},
		Disks: slices.Repeat([]Disk{disk}, 12),
	}
}

func TestForecast_MainnetServer(t *testing.T) {
	for _, row := range []struct {
		nonces                          uint32
		further, share, hours, millions float64
	}{
		{64, 0.205, 1.17, 28.5, 72}, {128, 0.043, 0.93, 22.7, 120}, {288, 0.001, 0.84, 20.6, 259},
		{4096, 0, 0.73, 17.8, 3686},
	} {
		f := mainnet.Forecast(server(16), row.nonces)
		require.InDelta(t, row.further, f.Proof.FurtherPass, 0.003, row.nonces)
		require.InDelta(t, row.share, f.Proof.Share, 0.01, row.nonces)
		require.InDelta(t, row.hours, f.Disks[0].Reading.Hours(), 0.15, row.nonces)
		require.InEpsilon(t, row.millions, f.Hashes/1e6, 0.01, row.nonces)
		require.Equal(t, row.nonces == 4096, f.CPUBound)
	}
	require.InDelta(t, 4.5, mainnet.Forecast(server(16), 288).Hashing.Hours(), 0.05)
}

func TestProof_MatchesSampling(t *testing.T) {
	const nonces, samples = 64, 2000
	random := rand.New(rand.NewPCG(1, 2))
	var sum, squares float64
	for range samples {
		read := 0.0
		for won := false; !won; {
			first := 1.0
			for range nonces {
				at := 0.0
				for range 37 {
					at += random.ExpFloat64() / 26
				}
				first = min(first, at)
			}
			read, won = read+first, first < 1
		}
		sum, squares = sum+read, squares+read*read
	}
	p, mean := mainnet.Proof(nonces), sum/samples
	require.InEpsilon(t, mean, p.Share, 0.03)
	require.InEpsilon(t, math.Sqrt(squares/samples-mean*mean), p.Deviation, 0.1)
}

func TestBest_FollowsTheHardware(t *testing.T) {
	best := mainnet.Best(server(16))
	half := mainnet.Best(server(8))
	require.Less(t, best.Expected, mainnet.Forecast(server(16), 288).Expected)
	require.False(t, best.CPUBound)
	require.Less(t, half.Safe, 12*time.Hour)

	slowed := server(16)
	slowed.Disks[0].Rate /= 2
	require.InEpsilon(t, best.Disks[1].Safe, mainnet.Best(slowed).Disks[1].Safe, 0.01, "other disks do not suffer")

	weak := server(16)
	weak.CPU.Cores = 4
	alone := mainnet.Best(weak)
	require.Less(t, alone.Proof.Nonces, uint32(128))
	weak.CPU.RemoteHashRate = 100 * AssumedHashRate
	require.Less(t, mainnet.Best(weak).Expected, alone.Expected)

	laptop := Server{CPU{Cores: 4, HashRate: 500, ScanRate: 4e9}, []Disk{{Rate: 100e6, Units: []uint32{4}}}}
	slow := mainnet.Best(laptop)
	laptop.Disks[0].Rate = 3e9
	require.Less(t, mainnet.Best(laptop).Proof.Nonces, slow.Proof.Nonces)
	require.EqualValues(t, 16, New(network.Fastnet().Post).Best(laptop).Proof.Nonces, "tiny data needs no more")
}

func TestForecast_WithoutRates(t *testing.T) {
	for _, rate := range []float64{0, -1, math.NaN(), 1e-300} {
		s := server(1)
		s.Disks[3].Rate = rate
		f := mainnet.Best(s)
		require.Equal(t, Never, f.Safe)
		require.Less(t, f.Disks[0].Safe, 24*time.Hour)
		s.CPU = CPU{HashRate: rate, ScanRate: rate}
		require.Equal(t, Never, mainnet.Best(s).Disks[0].Expected)
	}
	require.Zero(t, mainnet.Best(Server{}).Safe)
	require.InDelta(t, 256, New(network.PostParams{K1: 1, K2: 1000}).Proof(0).Passes, 0.01)
}
