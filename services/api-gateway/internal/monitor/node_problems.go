package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// problem is a finding with what only the status shows.
type problem struct {
	problems.Finding
	// detail is an example, such as an identity with its error; page is the console's page with more.
	detail, page string
	// advice replaces the resolution of the catalogue by one with numbers.
	advice string
	// size is the number of identities, disks or processes that have it, if they are several.
	size int
}

// Alert is a problem of a status, with what is needed to notify an operator of it.
type Alert struct {
	*pb.Problem
	// Key is the same while the problem lasts: its name, a slash, and for some problems a service.
	Key string
	// Size is the number of identities, disks or processes that have it.
	Size int
	// Due is set once it has lasted for its delay.
	Due bool
}

func (p *problem) alert(service string, due bool) Alert {
	return Alert{Key: p.Name + "/" + service, Size: max(p.size, 1), Due: due, Problem: &pb.Problem{
		Alert: p.Name, Critical: p.Severity == problems.Critical, Meaning: p.Meaning,
		Resolution: cmp.Or(p.advice, p.Resolution),
		Summary:    strings.ToValidUTF8(p.String(), "?"), Detail: strings.ToValidUTF8(p.detail, "?"), Page: p.page,
	}}
}

func problemAt(p *problems.Problem, service, detail string) problem {
	return problem{Finding: problems.Finding{Problem: p, Place: problems.Place{Service: service}}, detail: detail}
}

// problems returns all problems of the node, the critical ones first. It exports those that the
// gateway finds itself: each process exports the problems that it reports.
func (m *Monitor) problems(now time.Time, services []*pb.Service) (out []Alert) {
	v := &m.vitals
	all := slices.Concat(v.serviceProblems(services), v.smeshingProblems(m.inventory.totals))
	if _, ok := v.starting[contract.ActivationService]; !ok { // until then no identity has a key or a lease
		all = append(all, m.inventory.problems...)
	}
	all = append(all, v.layerProblems(&m.node.Network, m.node.Standalone)...)
	findings := make([]problems.Finding, len(all))
	for i := range all {
		findings[i] = all[i].Finding
	}
	due := m.tracker.Update(now, findings)
	for _, p := range all {
		isDue := slices.ContainsFunc(due, func(f problems.Finding) bool {
			return f.Problem == p.Problem && f.Place == p.Place
		})
		out = append(out, p.alert(p.Service, isDue))
	}
	for _, r := range m.reports.problems(now) {
		if !slices.ContainsFunc(findings, func(f problems.Finding) bool { return f.Problem == r.Problem }) {
			out = append(out, r.alert("", true)) // its process has waited, and its service is only an example
		}
	}
	slices.SortStableFunc(out, func(a, b Alert) int { return trueFirst(a.Critical, b.Critical) })
	return out
}

func (v *vitals) serviceProblems(services []*pb.Service) (out []problem) {
	for _, s := range services {
		if s.UnavailableSince == nil {
			continue
		}
		if reason, ok := v.starting[s.Name]; ok {
			out = append(out, problemAt(problems.ServiceStarting, s.Name, reason))
			continue
		}
		switch s.Name {
		case Postgres:
			out = append(out, problemAt(problems.DatabaseDown, contract.APIService, v.database.Error()))
		case nats:
			out = append(out, problemAt(problems.NATSDown, contract.APIService, v.bus.Error()))
		case contract.GossipService:
			out = append(out, problemAt(problems.GossipUnavailable, s.Name, v.gossip.Error()))
		case contract.PostWorkerService: // each worker is reported
		default:
			out = append(out, problemAt(problems.NoLeaseHeld, s.Name, ""))
		}
	}
	return out
}

func (v *vitals) smeshingProblems(totals *pb.Totals) (out []problem) {
	if v.settings == nil {
		return nil
	}
	if !v.settings.Smeshing && totals.Units > 0 { // a node without data may only serve the API
		p := problemAt(problems.SmeshingStopped, "", "")
		p.page = "/actions/start"
		out = append(out, p)
	}
	return out
}

// layerProblems returns at most one problem: each explains those after it.
func (v *vitals) layerProblems(n *network.Params, standalone bool) []problem {
	behind := func(layer wire.LayerID) float64 { return float64(v.layers.Current) - float64(layer) }
	p := problem{page: "/layers"}
	switch {
	case !v.peers.Synced && v.layers.Processed > max(v.layers.Current, n.EffectiveGenesis()):
		p.Problem, p.Value = problems.ClockBehindHistory, -behind(v.layers.Processed)
	case v.bus == nil && v.gossip == nil && v.peers.Peers == 0 && !standalone:
		p.Problem = problems.NoPeers
		p.page = "/peers"
	case v.bus == nil && v.gossip == nil && !v.peers.Synced:
		p.Problem = problems.NotSynced
		p.detail = fmt.Sprintf("layer %d of %d, %d peers", v.layers.Processed, v.layers.Current, v.peers.Peers)
		if v.peers.ClockDoubted {
			p.detail += ", which have not confirmed the clock"
		}
	case behind(v.layers.Processed) > problems.ProcessedLag:
		p.Problem, p.Value = problems.LayerNotProcessed, behind(v.layers.Processed)
	case behind(v.layers.Applied) > problems.StateLag:
		p.Problem, p.Value = problems.StateBehind, behind(v.layers.Applied)
	case !v.signs.Beacon && behind(n.EffectiveGenesis()) > 0:
		p.Problem = problems.BeaconMissing
	case v.lastBlock > 0 && behind(v.lastBlock) > problems.BlockLag:
		p.Problem, p.Value = problems.NoBlocks, behind(v.lastBlock)
	case behind(v.layers.Applied) > problems.AppliedLag:
		p.Problem, p.Value = problems.LayerNotApplied, behind(v.layers.Applied)
	case v.tip.empty > 1:
		p.Problem = problems.LayersEmpty
		p.Value = float64(v.tip.empty)
	default:
		return nil
	}
	return []problem{p}
}
