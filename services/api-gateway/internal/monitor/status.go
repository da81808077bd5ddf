package monitor

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/health"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// Names of the servers among the services of a status.
const (
	Postgres = "Postgres"
	nats     = "NATS"
)

const (
	// vitalsTimeout is how long a service may take to reply before it is unavailable.
	vitalsTimeout = 3 * time.Second
	// leaseGrace lets a standby take over without a report.
	leaseGrace = 3 * time.Second
)

// vitals are the last values that could be read, and the errors of the last attempt.
type vitals struct {
	signs     health.Signs
	layers    node.Status
	lastBlock wire.LayerID
	tip       tip
	replicas  []string
	peers     contract.GossipReply
	atxs      storedATXs
	settings  *contract.SmeshingReply
	balance   uint64
	// starting has the services of this process that were not ready yet, with the reasons.
	starting map[string]string

	database, bus, gossip error
	// replication is why not all NATS servers store messages.
	replication error
}

func (v *vitals) read(ctx context.Context, n *node.Node) {
	v.database = v.readRows(ctx, n)
	v.replication = nil
	v.bus = n.Bus.Ready()
	v.gossip = nil
	if v.bus != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, vitalsTimeout)
	defer cancel()
	var requests actor.Group
	// Requests to services that are starting would count as failed calls, which are a problem for minutes.
	if reason, ok := v.starting[contract.GossipService]; ok {
		v.gossip = errors.New(reason)
	} else {
		requests.Spawn(func() { v.peers, v.gossip = bus.Request(ctx, n.Bus, contract.GossipStatus(), contract.None{}) })
	}
	requests.Spawn(func() { v.replication = n.Bus.Replicated(ctx) })
	defer requests.Join()
	if _, ok := v.starting[contract.ActivationService]; ok {
		return
	}
	for _, replica := range v.replicas {
		// Its row decides whether activation is available.
		if reply, err := bus.Request(ctx, n.Bus, contract.Smeshing(replica), contract.SmeshingRequest{}); err == nil {
			v.settings = &reply
			return
		}
	}
}

func (v *vitals) readRows(ctx context.Context, n *node.Node) error {
	ctx, cancel := context.WithTimeout(ctx, vitalsTimeout)
	defer cancel()
	signs, err := health.Read(ctx, n.DB, n.Network.Epoch(n.CurrentLayer()))
	if err != nil {
		return err
	}
	layers, e1 := n.Progress(ctx)
	lastBlock, e2 := state.LastAppliedBlock(ctx, n.DB)
	replicas, e3 := activation.Replicas(ctx, n.DB)
	tip, e4 := readTip(ctx, n.DB, layers)
	if err := cmp.Or(e1, e2, e3, e4); err != nil {
		return err
	}
	v.signs = signs
	v.layers = layers
	v.lastBlock = lastBlock
	v.replicas = replicas
	v.tip = tip
	return nil
}

func (m *Monitor) status(now time.Time) (*pb.Status, []Alert) {
	v := &m.vitals
	s := &pb.Status{
		Time: timestamppb.New(now), Network: m.node.Network.Name,
		Epoch: uint32(m.calendar.EpochAt(now)), Layer: uint32(m.calendar.Clock.LayerAt(now)),
		ProcessedLayer: uint32(v.layers.Processed), AppliedLayer: uint32(v.layers.Applied),
		Synced: v.peers.Synced, Peers: v.peers.Peers,
		NextDeadline: m.inventory.nextDeadline(now), Schedules: m.inventory.schedules(now), Services: m.services(now),
		Totals: m.inventory.totals, Rewards: m.earnings.perEpoch(),
		Clock: clockOf(&m.node.Network), StateRoot: v.tip.root, Layers: v.tip.layers, Balance: v.balance,
		Identities: m.inventory.steps, Income: m.earnings.income.total, Poets: m.earnings.income.poets,
	}
	s.Sync = m.pace.estimate(v.syncStep(m.calendar.EpochAt(now)), now, m.node.Network.LayerDuration)
	if v.settings != nil {
		s.Smeshing, s.Coinbase = v.settings.Smeshing, m.node.Text(v.settings.Coinbase)
	}
	alerts := m.problems(now, s.Services)
	for _, a := range alerts {
		s.Problems = append(s.Problems, a.Problem)
	}
	return s, alerts
}

// services returns which services are available. The others are unavailable since their last sign
// of life in rows, or without one since this gateway noticed it.
func (m *Monitor) services(now time.Time) (out []*pb.Service) {
	add := func(name string, available bool, last *time.Time, impact string) {
		s := &pb.Service{Name: name, Impact: impact}
		if reason, ok := m.vitals.starting[name]; ok {
			available, last, s.Impact, s.Error = false, nil, "It is starting. "+impact, strings.ToValidUTF8(reason, "?")
		}
		out = append(out, s)
		if available {
			delete(m.unavailable, name)
			return
		}
		if _, known := m.unavailable[name]; !known {
			m.unavailable[name] = *cmp.Or(last, &now)
		}
		s.UnavailableSince = timestamppb.New(m.unavailable[name])
	}
	v := &m.vitals
	signs := &m.vitals.signs
	within := func(t *time.Time, d time.Duration) bool { return t != nil && signs.Now.Sub(*t) < d }
	add(Postgres, v.database == nil, nil, "Figures are the last known ones; history and explorer are missing.")
	add(nats, v.bus == nil, nil, "Sync, peers and settings are the last known ones; actions fail.")
	out[0].Error, out[1].Error = textOf(v.database), textOf(cmp.Or(v.bus, v.replication))
	if v.bus == nil && (v.gossip == nil || v.database == nil) { // without Postgres, replicas accept no requests
		add(contract.GossipService, v.gossip == nil, nil, "Sync and peers are unknown; nothing is published.")
	}
	if v.database != nil {
		return out
	}
	add(contract.ActivationService, within(signs.Activation, leaseGrace), signs.Activation,
		"Identities and tasks do not advance; actions fail.")
	add(contract.ConsensusService, within(signs.Consensus, leaseGrace), signs.Consensus,
		"There are no proposals, votes and new layers.")
	add(contract.StateService, within(signs.State, leaseGrace), signs.State,
		"Balances, rewards and transactions do not advance.")
	// A node needs neither of these two. But the members of a PoET depend on it until the end of their round.
	epoch := m.node.Network.LayerDuration * time.Duration(m.node.Network.LayersPerEpoch)
	if within(signs.PoET, max(epoch, 24*time.Hour)) || v.starting[contract.PoetService] != "" {
		add(contract.PoetService, within(signs.PoET, leaseGrace), signs.PoET, "The node's PoET works on no round.")
	}
	if signs.Worker != nil || v.starting[contract.PostWorkerService] != "" {
		add(contract.PostWorkerService, within(signs.Worker, contract.WorkerTimeout), signs.Worker,
			"No PoST data and no proofs are made.")
	}
	return out
}

// Available reports whether a service is known to be available.
func (s *Snapshot) Available(name string) bool {
	return slices.ContainsFunc(s.Status.Services, func(s *pb.Service) bool {
		return s.Name == name && s.UnavailableSince == nil
	})
}

// Partial reports whether problems may be missing, because their rows or reports could not be read.
func (s *Snapshot) Partial() bool {
	return s.starting > 0 || !s.Available(Postgres) || !s.Available(nats)
}

// textOf returns an error as a text for protobuf; empty for nil.
func textOf(err error) string {
	if err == nil {
		return ""
	}
	return strings.ToValidUTF8(err.Error(), "?")
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
