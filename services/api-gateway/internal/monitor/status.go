package monitor

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// Names of the servers among the services of a status.
const (
	Postgres = "Postgres"
	nats     = "NATS"
)

// leaseGrace lets a standby take over before its service counts as unavailable.
const leaseGrace = 3 * time.Second

// impacts says for each service what is missing without it.
var impacts = map[string]string{
	Postgres:                   "Figures are the last known values; history and the explorer are unavailable.",
	nats:                       "Sync, peers and settings are the last known values; actions fail.",
	contract.GossipService:     "Sync and peers are unknown; nothing is published.",
	contract.ActivationService: "Identities and tasks make no progress; actions fail.",
	contract.ConsensusService:  "No proposals, votes or new layers are produced.",
	contract.StateService:      "Balances, rewards and transactions are not updated.",
	contract.PoetService:       "The node's PoET is not working on any round.",
	contract.PostWorkerService: "No PoST data or proofs are generated.",
}

// status assembles the status from the parts that were last read. It also returns the problems as alerts.
func (m *Monitor) status(now time.Time) (*pb.Status, []triage.Alert) {
	epoch := m.calendar.EpochAt(now)
	out := &pb.Status{
		Time:    timestamppb.New(now),
		Network: m.node.Network.Name,
		Clock:   clockOf(&m.node.Network),
		Epoch:   uint32(epoch),
		Layer:   uint32(m.calendar.Clock.LayerAt(now)),

		ProcessedLayer: uint32(m.health.layers.Processed),
		AppliedLayer:   uint32(m.health.layers.Applied),
		FinalLayer:     uint32(m.health.layers.Final),
		SilentWeight:   m.health.silentWeight(),
		StateRoot:      m.health.tip.stateRoot,
		TrustedLayer:   m.health.trustedLayer(),
		Layers:         m.health.tip.layers,
		Peers:          m.health.peers.Peers,
		Synced:         m.health.peers.Synced,
		Sync:           m.syncSpeed.estimate(m.health.syncStep(epoch), now, m.node.Network.LayerDuration),
		Balance:        m.health.balance,

		NextDeadline: m.farm.nextDeadline(now),
		Schedules:    m.farm.describeSchedules(now),
		Totals:       m.farm.totals,
		Identities:   m.farm.steps,
		Backup:       m.farm.backup,

		StorageWorkers: m.farm.work.GetStorageWorkers(),

		Rewards: m.earnings.perEpoch(),
		Income:  m.earnings.income.total,
		Poets:   m.earnings.income.poets,

		Unknown: m.unknownParts(now),
	}
	if settings := m.health.settings; settings != nil {
		out.Smeshing = settings.Smeshing
		out.Coinbase = m.node.Text(settings.Coinbase)
		to := &settings.Destinations
		out.Destinations = &pb.Destinations{
			CoinbaseSource: to.CoinbaseSource, Backup: to.Backup, BackupSource: to.BackupSource, Wallet: to.Wallet,
		}
	}
	for _, result := range m.health.probes(&m.node.Network) {
		out.Services = append(out.Services, m.trackService(result, now))
	}
	return out, m.triage.Assess(out, now, m.findProblems(out, now), m.farm)
}

// probe is the result of checking whether a service is available.
type probe struct {
	service   string
	available bool
	// lastHeartbeat is nil if Postgres has no heartbeat of the service.
	lastHeartbeat *time.Time
	err           error
}

// probes returns a result for each service that the node uses. It leaves out a service if nothing can be known about
// it, because NATS is unavailable or the heartbeats could not be read.
func (h *nodeHealth) probes(params *network.Params) []probe {
	results := []probe{
		{service: Postgres, available: h.databaseErr == nil, err: h.databaseErr},
		{service: nats, available: h.busErr == nil, err: h.busErr},
	}
	// Without Postgres, gossip accepts no requests. Its silence then says nothing about gossip itself.
	gossipWaitsForPostgres := h.gossipErr != nil && h.databaseErr != nil
	if h.busErr == nil && !gossipWaitsForPostgres {
		results = append(results, probe{service: contract.GossipService, available: h.gossipErr == nil})
	}
	if h.databaseErr != nil || h.rowsErr != nil {
		return results
	}
	results = append(results,
		h.probeHeartbeat(contract.ActivationService, h.signs.Activation, leaseGrace),
		h.probeHeartbeat(contract.ConsensusService, h.signs.Consensus, leaseGrace),
		h.probeHeartbeat(contract.StateService, h.signs.State, leaseGrace),
	)

	// A PoET and post-workers are optional. But the members of a PoET depend on it until the end of their round.
	poetRanRecently := h.isRecent(h.signs.PoET, max(epochDuration(params), 24*time.Hour))
	if poetRanRecently || h.starting[contract.PoetService] != "" {
		results = append(results, h.probeHeartbeat(contract.PoetService, h.signs.PoET, leaseGrace))
	}
	if h.signs.Worker != nil || h.starting[contract.PostWorkerService] != "" {
		results = append(results, h.probeHeartbeat(contract.PostWorkerService, h.signs.Worker, contract.WorkerTimeout))
	}
	return results
}

func (h *nodeHealth) probeHeartbeat(service string, last *time.Time, timeout time.Duration) probe {
	return probe{service: service, available: h.isRecent(last, timeout), lastHeartbeat: last}
}

// isRecent compares a heartbeat, which may be nil, with the clock of Postgres.
func (h *nodeHealth) isRecent(last *time.Time, maxAge time.Duration) bool {
	return last != nil && h.signs.Now.Sub(*last) < maxAge
}

// trackService describes a service for the status, and records since when it is unavailable: since its last heartbeat,
// or without a heartbeat since this gateway noticed it. A service that is starting counts as unavailable.
func (m *Monitor) trackService(result probe, now time.Time) *pb.Service {
	name := result.service
	out := &pb.Service{Name: name, Impact: impacts[name], Error: errorText(result.err)}
	since := now
	switch {
	case m.health.isStarting(name):
		out.Impact = "It is starting. " + out.Impact
		out.Error = validUTF8(m.health.starting[name])
	case result.available:
		delete(m.unavailableSince, name)
		return out
	case result.lastHeartbeat != nil:
		since = *result.lastHeartbeat
	}
	if _, known := m.unavailableSince[name]; !known {
		m.unavailableSince[name] = since
	}
	out.UnavailableSince = timestamppb.New(m.unavailableSince[name])
	return out
}
