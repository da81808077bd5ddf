package monitor

import (
	"fmt"
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

const (
	// maxAbsent is the share of the weight that hare can do without in nearly all layers.
	maxAbsent = 1.0 / 3
	// turnoutLag is how many layers the turnout needs to show a change.
	turnoutLag = 2
	// hopelessEpochs are more than an outage can cost identities that keep running.
	hopelessEpochs = 3
	// healingEpochs are enough for votes to decide the layers of any pause.
	healingEpochs = 2
)

// pauseWatch tells a pause of the network from a fault of the node. A pause needs evidence of its cause, and a node
// that is able to see blocks. A layer is 0 if the watch has not seen such a layer.
type pauseWatch struct {
	// lastCause is the last layer with a cause of a pause. It stays until blocks have returned.
	lastCause wire.LayerID
	// lastInNetwork is the last layer of a pause in which the turnout had a ballot of another node.
	lastInNetwork wire.LayerID
	// lastWithoutBeacon is the last layer of a pause in which nobody could vote.
	lastWithoutBeacon wire.LayerID
	// firstWithoutATXs is the layer since which no identity is known to work on an ATX.
	firstWithoutATXs wire.LayerID
	// symptoms are what the last cause explains.
	symptoms []*problems.Problem
}

// pauseEvidence is what one look shows.
type pauseEvidence struct {
	*nodeHealth
	params *network.Params
	farm   *farmRows
	now    time.Time
}

// checkPause returns the problem of a network that makes no blocks; nil if there is no evidence of that.
func (m *Monitor) checkPause(status *pb.Status, now time.Time) *triage.Problem {
	e := m.pauseEvidence(now)
	refusesVotes := slices.ContainsFunc(m.triage.Reports(now), func(r triage.Report) bool {
		return r.Name == problems.VotesRefused.Name && !r.IsOfWorker()
	})
	if refusesVotes || !e.followsNetwork() || !hasCoreServices(status) {
		return nil
	}
	if found := m.pauses.findCause(e); found != nil {
		m.pauses.lastCause = e.layers.Current
		m.pauses.symptoms = found.ExplainsOnly
		return found
	}
	return m.pauses.findRecovery(e)
}

func (m *Monitor) pauseEvidence(now time.Time) *pauseEvidence {
	return &pauseEvidence{nodeHealth: &m.health, params: &m.node.Network, farm: m.farm.rows, now: now}
}

// hasCoreServices reports whether all services run without which the node would see no blocks.
func hasCoreServices(status *pb.Status) bool {
	return !slices.ContainsFunc(status.Services, func(s *pb.Service) bool {
		isOptional := s.Name == contract.PoetService || s.Name == contract.PostWorkerService
		return s.UnavailableSince != nil && !isOptional
	})
}

// followsNetwork reports whether the node has all that its peers have, and has counted it.
func (e *pauseEvidence) followsNetwork() bool {
	hasRows := e.rowsErr == nil && e.lock == nil
	hasView := e.peers.Network.Consensus.Current > e.params.EffectiveGenesis()
	hasPeersData := e.peers.Synced && e.peers.Peers > 0
	maxLag := max(problems.ProcessedLag, wire.LayerID(e.params.Tortoise.Zdist)+1) // a hare that fails takes so long
	return hasRows && hasView && hasPeersData && e.layers.Processed+maxLag >= e.layers.Current
}

func (e *pauseEvidence) epoch() wire.EpochID { return e.params.Epoch(e.layers.Current) }

func (e *pauseEvidence) layersSince(layer wire.LayerID) wire.LayerID {
	return saturatingSub(e.layers.Current, max(layer, e.params.EffectiveGenesis()))
}

// hareFails reports whether hare has made no block in the layers of the turnout.
func (e *pauseEvidence) hareFails() bool {
	last := e.lastBlock
	for _, layer := range e.tip.layers {
		if layer.Output != "" {
			last = max(last, wire.LayerID(layer.Number))
		}
	}
	if e.peers.Silent {
		return e.layersSince(last) >= turnoutLag
	}
	// One more layer keeps ballots from before a disconnection out of the turnout.
	return e.layersSince(last) > turnoutLag+1
}

// findCause returns the first reason why the network cannot make a block now; nil if there is none.
func (w *pauseWatch) findCause(e *pauseEvidence) *triage.Problem {
	view := &e.peers.Network
	lacksATXs := e.chain.lacksATXs && e.peers.Listed
	turnoutHadBeacon := w.lastWithoutBeacon == 0 || e.layersSince(w.lastWithoutBeacon) > turnoutLag
	couldVote := e.signs.Beacon && turnoutHadBeacon
	if !e.chain.lacksATXs || e.awaitsATX() {
		w.firstWithoutATXs = 0
	}
	switch {
	case e.layers.Current > view.Consensus.LastVotable && e.chain.lacksBallots:
		return pauseProblem(problems.NetworkStopped,
			"The network has stopped: its pause spans more layers than a ballot can vote on", "", ofAnyCause)
	case lacksATXs:
		return w.withoutATXs(e)
	case !e.signs.Beacon && e.chain.lacksBallots && view.Consensus.BootstrapFailing:
		w.lastWithoutBeacon = e.layers.Current
		return e.withoutBeacon()
	case couldVote && view.Absent > maxAbsent && e.hareFails() && !w.isCutOff(e):
		return e.withoutVotes()
	}
	return nil
}

// isCutOff reports whether the missing votes may well be missing only here. It is so if no other node has voted for a
// while. Small identities do not vote in each layer.
func (w *pauseWatch) isCutOff(e *pauseEvidence) bool {
	if e.peers.Network.Voting > 0 {
		w.lastInNetwork = e.layers.Current
	}
	return w.lastInNetwork == 0 || e.layersSince(w.lastInNetwork) > problems.BlockLag
}

// withoutATXs returns a pause, until the watch itself has waited in vain. Before that, the identities of other nodes
// may have been down together with this node.
func (w *pauseWatch) withoutATXs(e *pauseEvidence) *triage.Problem {
	if w.firstWithoutATXs == 0 {
		w.firstWithoutATXs = e.layers.Current
	}
	waited := uint32(e.layersSince(w.firstWithoutATXs)) / e.params.LayersPerEpoch
	if waited >= hopelessEpochs {
		return e.abandoned(waited)
	}
	return e.missedRegistration()
}

// findRecovery returns a pause whose cause has ended, while its blocks have not returned yet. It returns nil once that
// takes longer than it should.
func (w *pauseWatch) findRecovery(e *pauseEvidence) *triage.Problem {
	turnoutIsOld := w.lastCause > 0 && e.layersSince(w.lastCause) <= turnoutLag
	lacksBlocks := e.layersSince(e.lastBlock) > turnoutLag
	switch {
	case !e.signs.Beacon, e.peers.Silent && !turnoutIsOld:
		return nil
	case !lacksBlocks && !e.peers.Silent:
		w.lastCause = 0
		w.lastInNetwork = 0
		return nil
	}
	expected := wire.LayerID(problems.StateLag)
	if e.chain.waitsAtEmptyLayer && e.peers.Network.Absent <= maxAbsent {
		expected = max(expected, wire.LayerID(healingEpochs*e.params.LayersPerEpoch))
		if w.lastCause == 0 { // this node was down during the pause
			w.lastCause = e.layers.Current
			w.symptoms = ofNoATXs
		}
	}
	if w.lastCause == 0 || e.layersSince(w.lastCause) > expected {
		return nil
	}
	return e.recovering(w.lastCause+expected, w.symptoms)
}

// checkNextEpoch returns a pause that is to come, because no ATX was published in the cycle gap of any schedule.
func (m *Monitor) checkNextEpoch(now time.Time) []triage.Problem {
	e := m.pauseEvidence(now)
	lacksOnlyNext := e.chain.lacksNextATXs && !e.chain.lacksATXs && e.peers.Listed
	if !lacksOnlyNext || !e.followsNetwork() || e.awaitsATX() {
		return nil
	}
	for _, s := range e.farm.schedules.All {
		if now.Before(s.Calendar(e.params).RoundStart(e.epoch() + 1)) {
			return nil
		}
	}
	summary := fmt.Sprintf("The network will pause with %s, for which no identity has an ATX. %s",
		e.epochText(e.epoch()+1), e.returnOfATXs())
	return []triage.Problem{*pauseProblem(problems.NetworkPaused, summary, adviceOnATXs, ofMissedATXs)}
}
