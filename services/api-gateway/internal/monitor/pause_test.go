package monitor

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

func stateStands(f *mainnetFarm) {
	f.health.lastBlock -= 2 * problems.StateLag
	f.health.layers.Applied = f.health.lastBlock
}

func withoutATXs(f *mainnetFarm) {
	stateStands(f)
	f.health.chain = chain{lacksATXs: true, lacksNextATXs: true, lacksBallots: true, waitsAtEmptyLayer: true}
	f.health.peers.Network.Voting = 0
}

func nobodyRegistered(f *mainnetFarm) {
	for i := range f.steps {
		f.steps[i].Step = activation.StepWaitWindow
	}
	f.tasks = nil
}

func serversSilent(f *mainnetFarm) { f.health.peers.Network.Consensus.BootstrapFailing = true }

func withoutBeacon(f *mainnetFarm) {
	votes(0, 0.99)(f)
	serversSilent(f)
	f.health.signs.Beacon = false
	f.health.chain.lacksBallots = true
}

// votes stops the blocks. The rest of the weight is local.
func votes(voting, absent float64) func(*mainnetFarm) {
	return func(f *mainnetFarm) {
		stateStands(f)
		f.health.peers.Network.Voting = voting
		f.health.peers.Network.Absent = absent
		f.health.peers.Silent = voting+absent > 0.5 && 3*voting < absent
	}
}

func pausedTooLong(f *mainnetFarm) {
	withoutATXs(f)
	f.health.peers.Network.Consensus.LastVotable = f.health.layers.Current - 1
}

func contradictsTrustedLayer(f *mainnetFarm) { f.health.peers.Network.Consensus.Forked = 77 }

func forkedPeers(forked, compared uint32) func(*mainnetFarm) {
	return func(f *mainnetFarm) {
		f.health.peers.Network.ForkedPeers = forked
		f.health.peers.Network.ComparedPeers = compared
	}
}

func awaitsTrustedLayer(f *mainnetFarm) {
	f.health.peers.Synced = false
	f.health.peers.Network.Consensus.TrustError = "connection refused"
}

func (s *story) reportsOf(names ...string) *story {
	s.reported = nil
	for _, name := range names {
		s.reported = append(s.reported, contract.ProblemFinding{Problem: name})
	}
	return s
}

// settled returns the status when all delays have passed.
func (s *story) settled(faults ...func(*mainnetFarm)) string {
	s.after(0, faults...)
	return s.after(oneLayer, faults...)
}

func TestPause_IsOneWarningWithItsCauseAndItsEnd(t *testing.T) {
	type faults = []func(*mainnetFarm)
	epochText := new(pauseEvidence{params: &farmNetwork}).epochText
	for name, c := range map[string]struct {
		faults         faults
		reports        []string
		shown, summary string
	}{
		"registered again": {
			faults{withoutATXs, missedATX(0, 29)}, []string{"FinalityDelayed"},
			"NetworkPaused(ATXMissed FinalityDelayed)", "ATX for epoch 30. Blocks resume with " + epochText(31),
		},
		"not registered yet": {
			faults{withoutATXs, nobodyRegistered}, nil, "NetworkPaused", "Blocks resume by " + epochText(32),
		},
		"no beacon": {
			faults{withoutBeacon}, []string{"BeaconAtRisk"}, "NetworkPaused(BeaconAtRisk)", "no bootstrap server",
		},
		"a large farm is absent": {
			faults{votes(0.05, 0.9)}, []string{"DutyFailed"}, "NetworkPaused(DutyFailed)", epochText(31),
		},
		"the founder is absent": {faults{votes(0.15, 0.7), serversSilent}, nil, "NetworkPaused", "too little"},
		"half is absent":        {faults{votes(0.25, 0.5)}, nil, "NetworkPaused", "too little of its weight is voting"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory().reportsOf(c.reports...)
			require.Equal(t, c.shown, s.settled(c.faults...))
			require.Contains(t, s.status.Problems[0].Summary, c.summary)
			require.False(t, s.status.Problems[0].Critical)
		})
	}
}

func TestPause_IsNotClaimedByANodeThatIsCutOffOrBroken(t *testing.T) {
	type faults = []func(*mainnetFarm)
	for shown, all := range map[string]map[string]faults{
		"NodeIsolated": {
			"no peers":            {withoutATXs, func(f *mainnetFarm) { f.health.peers.Peers = 0 }},
			"no other node votes": {votes(0, 0.9)},
		},
		"NotSynced":   {"behind": {withoutATXs, func(f *mainnetFarm) { f.health.peers.Synced = false }}},
		"ServiceDown": {"no state": {withoutATXs, func(f *mainnetFarm) { f.health.signs.State = nil }}},
		"LayersBehind": {
			"the local weight is missing": {votes(0.3, 0.1)},
			"the tortoise hangs":          {votes(0.25, 0.5), func(f *mainnetFarm) { f.health.layers.Processed -= 20 }},
			"ATXs are not listed yet": {withoutATXs, func(f *mainnetFarm) {
				f.health.peers.Listed = false
				f.health.chain.waitsAtEmptyLayer = false
			}},
		},
		"BeaconMissing": {
			"others have a beacon": {serversSilent, func(f *mainnetFarm) { f.health.signs.Beacon = false }},
		},
		"StatusIncomplete": {"old rows": {withoutATXs, func(f *mainnetFarm) { f.health.rowsErr = io.EOF }}},
	} {
		for name, faults := range all {
			t.Run(name, func(t *testing.T) {
				status := newStory().settled(faults...)
				require.Contains(t, status, shown)
				require.NotContains(t, status, "Network")
			})
		}
	}
	require.Equal(t, "VotesRefused LayersBehind", newStory().reportsOf("VotesRefused").settled(votes(0.25, 0.5)))
}

func TestPause_HidesNoSecondFault(t *testing.T) {
	s := newStory().reportsOf("BeaconAtRisk")
	require.Equal(t, "NetworkPaused BeaconAtRisk", s.settled(votes(0.25, 0.5)))
}

func TestPause_IsAnnouncedWhenTheGapHasPassedWithoutAnATX(t *testing.T) {
	noNextATXs := func(f *mainnetFarm) { f.health.chain.lacksNextATXs = true }
	s := newStory()
	require.Empty(t, s.settled(noNextATXs, nobodyRegistered))
	s.now = mainnet.EpochStart(31).Add(-time.Hour)
	require.Equal(t, "NetworkPaused", s.settled(noNextATXs, nobodyRegistered))
	require.Contains(t, s.status.Problems[0].Summary, "will pause with epoch 31")
}

func TestPause_LastsUntilBlocksReturnButNotForEver(t *testing.T) {
	s := newStory()
	s.settled(votes(0.25, 0.5))
	require.Equal(t, "NetworkPaused", s.after(oneLayer, stateStands))
	require.Contains(t, s.status.Problems[0].Summary, "is resuming")
	require.Empty(t, s.after(oneLayer))
	s.after(time.Hour)
	require.Equal(t, "LayersBehind", s.settled(stateStands), "that pause is over")

	afterBlackout := func(f *mainnetFarm) { f.health.chain.waitsAtEmptyLayer = true }
	s = newStory()
	require.Equal(t, "NetworkPaused", s.settled(stateStands, afterBlackout))
	s.after(healingEpochs*epochDuration(&farmNetwork)+oneLayer, stateStands, afterBlackout)
	require.Equal(t, "LayersBehind", s.after(time.Hour, stateStands, afterBlackout))
}

func TestPause_BlamesNoWeightThatOnlyLackedTheBeacon(t *testing.T) {
	s := newStory()
	s.settled(withoutBeacon)
	require.Equal(t, "NetworkPaused", s.after(oneLayer, votes(0.3, 0.6)))
	require.Contains(t, s.status.Problems[0].Summary, "is resuming")
	s.after(turnoutLag*oneLayer, votes(0.3, 0.6))
	require.Contains(t, s.status.Problems[0].Summary, "too little of its weight is voting")
}

func TestPause_LeadsToTheRestartWhereWaitingIsHopeless(t *testing.T) {
	requireStopped := func(s *story, status string) {
		require.Equal(t, "NetworkStopped", status)
		require.True(t, s.status.Problems[0].Critical)
		require.Contains(t, s.status.Problems[0].Resolution, "restarting-a-network-that-has-stopped")
	}
	s := newStory()
	requireStopped(s, s.settled(pausedTooLong))

	s = newStory()
	s.after(0, withoutATXs, nobodyRegistered)
	wait := hopelessEpochs*epochDuration(&farmNetwork) - oneLayer
	require.Equal(t, "NetworkPaused", s.after(wait, withoutATXs, nobodyRegistered))
	requireStopped(s, s.after(oneLayer, withoutATXs, nobodyRegistered))
	require.Equal(t, "NetworkPaused", s.settled(withoutATXs), "a local identity has registered")
}

func TestFork_IsNamedAboveItsSymptoms(t *testing.T) {
	s := newStory().reportsOf("VotesRefused")
	s.after(0, votes(0, 0.6))
	s.after(time.Hour, votes(0, 0.6))
	require.Equal(t, "PeersForked(NodeIsolated VotesRefused)", s.settled(votes(0, 0.6), forkedPeers(2, 3)))
	require.Equal(t, "NodeForked(NodeIsolated VotesRefused PeersForked)",
		s.settled(votes(0, 0.6), forkedPeers(2, 3), contradictsTrustedLayer))
	require.Contains(t, s.status.Problems[0].Summary, "trusted layer 77")
}

func TestFork_PeersAloneRaiseNothingCritical(t *testing.T) {
	require.Empty(t, newStory().settled(forkedPeers(1, 4)))
	s := newStory()
	require.Equal(t, "PeersForked", s.settled(forkedPeers(16, 16)))
	require.False(t, s.status.Problems[0].Critical)
}

func TestTrustedLayer_NodeSaysWhyItWaits(t *testing.T) {
	s := newStory()
	s.reported = []contract.ProblemFinding{
		{Problem: "WorkFailing", Subject: "gossip: syncing"}, {Problem: "BeaconAtRisk"},
	}
	require.Equal(t, "TrustedLayerMissing(WorkFailing BeaconAtRisk)", s.settled(awaitsTrustedLayer))
	require.Equal(t, "connection refused", s.status.Problems[0].Detail)

	s = newStory()
	refuted := func(f *mainnetFarm) { f.health.peers.Network.Consensus.TrustRefuted = true }
	require.Equal(t, "TrustedLayerMissing", s.after(0, awaitsTrustedLayer, refuted))
	require.Contains(t, s.status.Problems[0].Summary, "hash differs from the trusted-layer setting")
}

func TestTrustedLayer_IsOfferedOnlyByANodeWithoutDoubt(t *testing.T) {
	verified := bootstrap.TrustedLayer{Layer: 70, Hash: wire.Hash32{7}}
	hasVerified := func(f *mainnetFarm) { f.health.chain.verified = verified }
	s := newStory()
	s.after(0, hasVerified)
	require.Equal(t, verified.String(), s.status.TrustedLayer)
	for _, doubt := range []func(*mainnetFarm){contradictsTrustedLayer, awaitsTrustedLayer} {
		s.after(0, hasVerified, doubt)
		require.Empty(t, s.status.TrustedLayer)
	}
}
