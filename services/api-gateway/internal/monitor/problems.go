package monitor

import (
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// findProblems returns the results of all checks of the gateway.
func (m *Monitor) findProblems(status *pb.Status, now time.Time) []triage.Problem {
	return slices.Concat(m.ownProblems(status), m.health.checkForks(), m.checkProgress(status, now),
		m.health.checkFinality())
}

// ownProblems returns the results of the gateway's health checks of the services and the farm.
func (m *Monitor) ownProblems(status *pb.Status) []triage.Problem {
	own := slices.Concat(m.health.checkServices(status.Services),
		m.checkReading(), m.health.checkSmeshing(m.farm), m.health.checkRules(&m.node.Network))
	if !m.health.isStarting(contract.ActivationService) && !m.precedesActivation {
		own = append(own, m.farmProblems.update(m.farm, m.health.peers.ClockDoubted)...)
		own = append(own, m.health.checkEvidence(m.farm.rows.details)...)
	}
	return own
}

// checkProgress returns the first reason why the node gets no blocks. Each would cause the problems after it.
func (m *Monitor) checkProgress(status *pb.Status, now time.Time) []triage.Problem {
	if found := m.checkPause(status, now); found != nil {
		return []triage.Problem{*found}
	}
	if found := m.health.checkSync(&m.node.Network, m.node.Standalone, status.Sync); found != nil {
		return []triage.Problem{*found}
	}
	coming := m.checkNextEpoch(now)
	if found := m.health.checkLayers(&m.node.Network); found != nil {
		return append(coming, *found)
	}
	return coming
}

// clockCheckTime is how long the peers may need to confirm or to contradict a clock that has jumped.
const clockCheckTime = 10 * time.Second

// farmProblems keeps the problems of the farm unchanged while a clock that has jumped is checked. All deadlines and
// heartbeats would seem overdue, before the node knows the cause.
type farmProblems struct {
	last []triage.Problem
	// doubtedSince is zero while the clock is not doubted. Its reading is monotonic.
	doubtedSince time.Time
}

func (f *farmProblems) update(farm *FarmView, clockDoubted bool) []triage.Problem {
	if !clockDoubted {
		f.doubtedSince = time.Time{}
	} else if f.doubtedSince.IsZero() {
		f.doubtedSince = time.Now()
	}
	if time.Since(f.doubtedSince) > clockCheckTime {
		f.last = farm.problems
	}
	return f.last
}
