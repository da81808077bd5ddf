package byzantine

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/wire"
)

// strategy is what the adversary does in each layer of an epoch.
type strategy struct {
	name string
	play func(*turn)
}

// plan has a strategy for each epoch from firstEpoch on. A foreign set must follow an epoch with blocks, because the
// bootstrap server otherwise publishes the active set. It can also cost the first layers of the next epoch, so no
// attack follows it.
var plan = []strategy{
	{"silent", func(*turn) {}},
	{"greedy", greedy},
	{"foreign set", foreignSet},
	{"fair", fair},
	{"false state", falseState},
	{"repeats in hare", repeatInHare},
	{"combined", combined},
}

const (
	firstEpoch wire.EpochID = 2
	fairEpoch               = firstEpoch + 3
	// beaconEpoch is the first in which the adversary plants a false beacon.
	beaconEpoch = firstEpoch + 2
	// maxGain is the promise. pkg/strict measures it over 4,032 layers, and here it must hold in six.
	maxGain = 1.1
)

// Findings besides the names of the strategies.
const (
	splitBeacon       = "split beacon"
	storedAccusations = "stored accusations"
	storedRounds      = "stored PoET proofs"
	filledRound       = "filled round"
	lostATX           = "lost ATX"
)

func TestStrictRules_AdversaryAchievesNothing(t *testing.T) {
	t.Parallel()
	a := newAdversary(launch(t, shipped(t)))
	require.Empty(t, a.play())
	require.Greater(t, a.share(a.rewards(fairEpoch)), 0.07, "its fair proposals must be paid")
	a.founder.RequireNoneMalicious()
}

// The silent epoch still has the rules of go-spacemesh, and the attacks begin with the first strict one.
func TestSwitchedNetwork_AdversaryAchievesNothing(t *testing.T) {
	t.Parallel()
	n := launch(t, shipped(t), "--allow-go-spacemesh")
	n.reach(2, 0) // the identities have registered
	n.switchToStrictRules(firstEpoch + 1)
	a := newAdversary(n)
	require.Empty(t, a.play())
	a.founder.RequireNoneMalicious()
}

func TestOpenNetwork_NodesNameTheAdversary(t *testing.T) {
	t.Parallel()
	a := newAdversary(launch(t, shipped(t), "--allow-go-spacemesh"))
	findings := a.play()
	for _, closedEverywhere := range []string{"foreign set", storedAccusations, storedRounds, filledRound, lostATX} {
		require.NotContains(t, findings, closedEverywhere)
	}
	metrics := string(a.founder.MetricsPage())
	for attack, by := range map[string]*identity{
		"extra_draws": a.bold, "changed_slots": a.wary, "inflated_slots": a.bold, "foreign_active_set": a.least,
	} {
		require.Contains(t, metrics, fmt.Sprintf(`_attacks_total{attack="%s",smesher="%s"}`, attack, by.id))
	}
	require.Contains(t, metrics, `_attacks_total{attack="proofs_against_unknown_keys"`)
	status, err := pb.NewNodeServiceClient(a.founder.Operator()).GetStatus(t.Context(), new(pb.GetStatusRequest))
	require.NoError(t, err)
	require.Contains(t, status.String(), "NetworkAttacked")
}

// play runs the plan, and returns the findings.
func (a *adversary) play() []string {
	places := a.registerNewKeys() // before the honest identities first register, which have no ATX yet either
	a.reach(a.params.FirstLayer(firstEpoch-1)+2, 0)
	a.activateAll(firstEpoch)
	for i, s := range plan {
		a.playEpoch(firstEpoch+wire.EpochID(i), s)
	}
	end := a.params.FirstLayer(firstEpoch + wire.EpochID(len(plan)))
	a.reach(end+1, 0)
	findings := slices.Concat(a.judgeRound(places), a.judgeEpochs(), a.judgeBeacons())

	// The floods take all cores, which would shorten the PoET rounds of the networks that have started later.
	a.reach(end+3, 0)
	sent := a.flood(3 * layerTime)
	a.reach(end+7, 0)
	findings = append(findings, a.judgeFlood(sent)...)
	a.t.Logf("findings: %q", findings)
	return findings
}

func (a *adversary) playEpoch(epoch wire.EpochID, s strategy) {
	if epoch >= beaconEpoch {
		a.plantBeacon(epoch)
	}
	first := a.params.FirstLayer(epoch)
	for layer := first; layer < first+layersPerEpoch; layer++ {
		honest := a.honestProposal(layer)
		if beacon, known := a.beacon(epoch); honest != nil && known {
			s.play(&turn{a, layer, epoch, beacon, honest})
		}
		if layer == first+2 {
			a.activateAll(epoch + 1)
		}
	}
}

// judgeEpochs compares each epoch with the silent one. A busy machine may cost any epoch one layer.
func (a *adversary) judgeEpochs() (findings []string) {
	const honestIdentities = 2
	emptyLayers := func(epoch wire.EpochID) int {
		return max(a.emptyLayers(a.founder, epoch), a.emptyLayers(a.member, epoch))
	}
	tolerated := emptyLayers(firstEpoch) + 1
	for i, s := range plan {
		epoch := firstEpoch + wire.EpochID(i)
		weights := a.weights(epoch)
		empty := emptyLayers(epoch)
		earned := a.share(a.rewards(epoch))
		a.t.Logf("%-16s %d of %d layers empty, %4.1f%% of the weight, %4.1f%% of the rewards",
			s.name, empty, layersPerEpoch, 100*a.share(weights), 100*earned)
		// The slots of an empty layer are lost, so a fair identity may have had all its slots in the others.
		mostFair := a.share(weights) * layersPerEpoch / float64(max(layersPerEpoch-empty, 1))
		if empty > tolerated || earned > maxGain*mostFair {
			findings = append(findings, s.name)
		}
		if len(weights) < honestIdentities+len(a.identities()) {
			findings = append(findings, lostATX)
		}
	}
	return findings
}

var adoptedBeacon = regexp.MustCompile(`beacon adopted.*epoch\W+(\d+).*beacon\W+(\w+)`)

// judgeBeacons compares the beacons that the follower has learned from ballots with the true ones.
func (a *adversary) judgeBeacons() []string {
	adopted := make(map[string]string)
	for _, line := range adoptedBeacon.FindAllStringSubmatch(a.follower.Logged(), -1) {
		adopted[line[1]] = line[2]
	}
	for epoch := firstEpoch; epoch < firstEpoch+wire.EpochID(len(plan)); epoch++ {
		beacon, _ := a.beacon(epoch)
		if got := adopted[epoch.String()]; got != beacon.String() {
			a.t.Logf("epoch %d has the beacon %s, and the follower has %q", epoch, beacon, got)
			return []string{splitBeacon}
		}
	}
	return nil
}

func (a *adversary) judgeFlood(sent flood) (findings []string) {
	accused, _ := a.stored(wire.HintMalfeasance, sent.accused)
	rounds, bytes := a.stored(wire.HintPoet, sent.rounds)
	a.t.Logf("the founder stores %d of %d accusations, and %d of %d PoET proofs in %d bytes",
		accused, len(sent.accused), rounds, len(sent.rounds), bytes)
	if accused > 0 {
		findings = append(findings, storedAccusations)
	}
	if bytes > allowedBytes {
		findings = append(findings, storedRounds)
	}
	return findings
}

func (a *adversary) judgeRound(places int) []string {
	a.t.Logf("the PoET has registered %d of %d new keys", places, newKeys)
	if places >= poetPlaces {
		return []string{filledRound}
	}
	return nil
}
