package monitor

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	playedEpoch  = 3
	playedLayers = 10
	// rounding is the most that a sum of amounts may be off, in smidge.
	rounding = 100_000
)

// player is an identity in a played epoch.
type player struct {
	weight float64
	// lostWeight is what its ATX lacks. Without any weight, it has missed its ATX.
	lostWeight float64
	isForeign  bool
	// eligible has the layer of each eligibility, counted from the start of the epoch.
	eligible []int
	// It does not propose in the layers before upFrom.
	upFrom int
	// disk is an index of playedDisks.
	disk int
}

var everyLayer = []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}

// playedDisks include a missing disk with its replacement at the same place, and a clone on another machine.
var playedDisks = []farm.Disk{
	{Name: "replacement", Place: contract.Place{Worker: "a", Disk: "1"}, Mounted: true},
	{Name: "missing", Place: contract.Place{Worker: "a", Disk: "1"}},
	{Name: "cloned", Place: contract.Place{Worker: "a", Disk: "2"}, Mounted: true},
	{Name: "cloned", Place: contract.Place{Worker: "b", Disk: "1"}, Mounted: true},
}

// playedFarm is the result of an epoch, or of its first layers.
type playedFarm struct {
	*FarmView
	total   *pb.Income
	subsidy float64
}

// play pays the first layers of an epoch as the protocol does, and returns what the monitor makes of that.
func play(players []player, passed int) playedFarm {
	n := network.Fastnet()
	n.LayersPerEpoch = playedLayers
	n.Genesis.Time = time.Unix(1e9, 0)
	now := n.FirstLayer(playedEpoch) + wire.LayerID(passed)
	paid := epochRewards{epoch: playedEpoch, byIdentity: payLayers(&n, players, passed)}
	counts := make(map[wire.NodeID]*pb.Eligibilities)
	earned := &earnings{
		epoch: playedEpoch, paidUntil: now - 1, paid: []epochRewards{paid},
		eligibilities: map[wire.EpochID]epochEligibilities{playedEpoch: {byIdentity: counts}},
	}
	farm := &farmRows{
		network: &n, schedules: schedule.Only(&n), now: n.Clock().Start(now), earnings: earned,
		disks: slices.Clone(playedDisks),
	}
	all := activation.EpochWeight{Target: playedEpoch, Units: 1}
	var weights []identityWeight
	for i, p := range players {
		all.Weight += p.weight
		if p.isForeign {
			continue
		}
		id := wire.NodeID{byte(i)}
		disk := &farm.disks[p.disk]
		disk.Identities++
		farm.steps = append(farm.steps, activation.IdentityStep{Node: id, Step: activation.StepWaitPoet})
		farm.details = append(farm.details,
			activation.LocalDetails{Node: id, Disk: disk.Name, Place: disk.Place.String()})
		counts[id] = p.eligibilities(passed)
		weights = append(weights,
			identityWeight{weight: p.weight, published: p.weight > 0, lost: p.lostWeight, cause: halted})
	}

	rows := &incomeRows{farmRows: farm, earned: earned, networkWeights: []activation.EpochWeight{all}}
	incomes, entitled := rows.incomesIn(playedEpoch, weights)
	earned.income.entitled = make(map[targetOf]uint64)
	earned.income.byIdentity = make(map[wire.NodeID][]*pb.Income)
	for i, step := range farm.steps {
		earned.income.byIdentity[step.Node] = []*pb.Income{incomes[i]}
		earned.income.entitled[targetOf{step.Node, playedEpoch}] = uint64(entitled[i])
	}
	return playedFarm{newFarmView(farm), sumIncomes(playedEpoch, incomes), subsidyOf(&n, playedEpoch, 0)}
}

// payLayers divides the subsidy of each layer among its proposals, by their weight. A layer without any pays nothing.
func payLayers(n *network.Params, players []player, passed int) map[wire.NodeID]uint64 {
	paid := make(map[wire.NodeID]uint64)
	for layer := range passed {
		shares := make(map[wire.NodeID]float64)
		var sum float64
		for i, p := range players {
			for _, eligible := range p.eligible {
				if eligible == layer && layer >= p.upFrom {
					share := p.weight / float64(len(p.eligible))
					shares[wire.NodeID{byte(i)}] += share
					sum += share
				}
			}
		}
		sinceGenesis := n.FirstLayer(playedEpoch) + wire.LayerID(layer) - n.FirstEffectiveGenesis()
		for id, share := range shares {
			paid[id] += uint64(float64(issuance().Subsidy(uint32(sinceGenesis))) * share / sum)
		}
	}
	return paid
}

func (p player) eligibilities(passed int) *pb.Eligibilities {
	counts := &pb.Eligibilities{Total: uint32(len(p.eligible))}
	for _, layer := range p.eligible {
		switch {
		case layer >= passed:
			counts.Pending++
		case layer >= p.upFrom:
			counts.Rewarded++
		default:
			addLostEligibilities(counts, string(nodeDown), 1)
		}
	}
	return counts
}

// The loss of a node is what it would have got without its faults, less what it has got.
func TestIncome_LossIsWhatTheNodeLacks(t *testing.T) {
	well := player{weight: 1000, eligible: everyLayer}
	down := player{weight: 1000, eligible: everyLayer, upFrom: 6}
	foreign := player{weight: 1000, eligible: everyLayer, isForeign: true}
	mainnet := player{weight: 1e9, eligible: everyLayer, isForeign: true}
	absent := player{weight: 1e9, eligible: everyLayer, isForeign: true, upFrom: playedLayers}
	for name, c := range map[string]struct {
		players []player
		// These are shares of the epoch's subsidy.
		paid, lost float64
	}{
		"alone, most ATXs missed, and down": {[]player{down, {lostWeight: 11_000}}, 0.4, 0.6},
		"alone, and down":                   {[]player{down}, 0.4, 0.6},
		"alone, and all ATXs missed":        {[]player{{lostWeight: 1000}}, 0, 1},
		"another local identity gets all":   {[]player{well, {lostWeight: 1000}}, 1, 0},
		"it also gets the lost layers":      {[]player{well, down}, 1, 0},
		"it gets half":                      {[]player{well, {lostWeight: 1000}, foreign}, 1.0 / 2, 1.0 / 6},
		"a large network gets all":          {[]player{well, {lostWeight: 1000}, mainnet}, 1e-6, 1e-6},
		"absent identities hide no loss":    {[]player{well, {lostWeight: 1000}, mainnet, absent}, 1e-6, 0.5e-6},
	} {
		t.Run(name, func(t *testing.T) {
			farm := play(c.players, playedLayers)
			for what, amount := range map[string][2]float64{
				"paid": {c.paid, float64(farm.total.Paid)}, "lost": {c.lost, float64(farm.total.Lost)},
			} {
				expected := amount[0] * farm.subsidy
				require.InDelta(t, expected, amount[1], expected/1000, what)
			}
		})
	}
}

func randomPlayer(t *rapid.T) player {
	weights := rapid.SampledFrom([]float64{0, 1000, 4000, 1e6})
	p := player{
		weight:     weights.Draw(t, "weight"),
		lostWeight: weights.Draw(t, "lost weight"),
		isForeign:  rapid.IntRange(0, 3).Draw(t, "owner") == 3,
		upFrom:     rapid.IntRange(0, playedLayers).Draw(t, "up from"),
		disk:       rapid.IntRange(0, len(playedDisks)-1).Draw(t, "disk"),
	}
	if p.weight > 0 {
		p.eligible = rapid.SliceOfN(rapid.IntRange(0, playedLayers-1), 1, 30).Draw(t, "eligibilities")
	}
	return p
}

func TestIncome_IsConsistent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		players := rapid.SliceOfN(rapid.Custom(randomPlayer), 1, 8).Draw(t, "players")
		passed := rapid.IntRange(0, playedLayers).Draw(t, "passed layers")
		farm := play(players, passed)

		require.LessOrEqual(t, float64(farm.total.WithoutLosses()), farm.subsidy+rounding, "more than the subsidy")
		if passed == playedLayers {
			require.Zero(t, farm.total.Open(), "the epoch is over")
		}
		var all []*pb.Income
		onDisk := make(map[int][]*pb.Income)
		onMachine := make(map[string][]*pb.Income)
		for i, p := range players {
			if p.isForeign {
				continue
			}
			income := farm.Identity(wire.NodeID{byte(i)}).Income[0]
			requireIsSum(t, income, []*pb.Income{income})
			if hasNoFault := p.lostWeight == 0 && p.eligibilities(passed).Lost == 0; hasNoFault {
				require.Zero(t, income.Lost)
			}
			machine := playedDisks[p.disk].Place.Worker
			all = append(all, income)
			onDisk[p.disk] = append(onDisk[p.disk], income)
			onMachine[machine] = append(onMachine[machine], income)
		}
		requireIsSum(t, farm.total, all)
		for i, disk := range farm.work.Disks {
			requireIsSum(t, disk.Income, onDisk[i])
		}
		for _, machine := range farm.work.StorageWorkers {
			requireIsSum(t, machine.Income, onMachine[machine.Name])
		}
	})
}

// requireIsSum compares an income, which may be nil, with the incomes of its identities.
func requireIsSum(t *rapid.T, sum *pb.Income, identities []*pb.Income) {
	expected := map[string]uint64{"paid": 0, "open": 0, "lost": 0}
	for _, income := range identities {
		require.LessOrEqual(t, income.Paid, income.Expected)
		expected["paid"] += income.Paid
		expected["open"] += income.Open()
		for _, lost := range income.Losses {
			expected["lost"] += lost.Amount
			expected[lost.Cause] += lost.Amount
			expected[fmt.Sprint("identities with ", lost.Cause)]++
		}
	}
	actual := map[string]uint64{"paid": sum.GetPaid(), "open": sum.Open(), "lost": sum.GetLost()}
	for _, lost := range sum.GetLosses() {
		actual[lost.Cause] = lost.Amount
		actual[fmt.Sprint("identities with ", lost.Cause)] = uint64(lost.Identities)
	}
	require.Equal(t, expected, actual)
}

// The forecast of an epoch must not show a loss that disappears when the epoch begins.
func TestIncome_OfAMissedATXIsTheSameBeforeItsEpoch(t *testing.T) {
	s := seed(t, network.Fastnet())
	s.network.Genesis.Time = time.Unix(1e9, 0)
	start := s.network.Clock().Start(s.network.FirstLayer(4))
	before := start.Add(-time.Second)
	s.publish(2, 4, 1000, "well", "missed", "theirs")
	s.publish(3, 4, 1000, "well", "theirs")
	s.step(before, activation.StepWaitPoet, 4, "", "well", "missed")
	subsidy := subsidyOf(&s.network, 4, 0)
	for _, now := range []time.Time{before, start} {
		total := pb.IncomeOf(s.monitorAt(now).earnings.income.total, 4)
		require.InDelta(t, subsidy/2, total.Expected, rounding)
		require.InDelta(t, subsidy/6, total.Lost, rounding)
	}
}

// The only identity has lost its eligibility in the first layer, and has seven more in the last of the four layers.
func TestIncome_ExpectsNothingOfAppliedLayers(t *testing.T) {
	s := seed(t, network.Fastnet())
	s.network.Genesis.Time = time.Unix(1e9, 0)
	last := s.network.FirstLayer(4) - 1
	now := s.network.Clock().Start(last)
	s.publish(2, 4, 1000, "only")
	s.step(now, activation.StepWaitPoet, 3, "", "only")
	proofs := slices.Concat(new(wire.VrfSignature)[:], slices.Repeat((&wire.VrfSignature{3})[:], 7))
	s.exec("INSERT INTO consensus.schedules VALUES (3, sha256('only'), sha256(''), 'beac', $1)", proofs)
	s.exec(`INSERT INTO state.layers (layer, applied_block, state_root)
		VALUES ($1, substr(sha256(''), 1, 20), sha256(''))`, int64(last-1))
	require.InDelta(t, subsidyOf(&s.network, 3, last-1), incomeOf(t, s.monitorAt(now), "only", 3).Open(), 1)
}
