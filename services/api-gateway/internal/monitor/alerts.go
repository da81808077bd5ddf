package monitor

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	texttemplate "text/template"
	"time"

	"github.com/dustin/go-humanize"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// runbookEntry is an alert with its summary, parsed as Prometheus does.
type runbookEntry struct {
	monitoring.Alert
	summary *texttemplate.Template
}

var runbook = sync.OnceValue(func() map[string]runbookEntry {
	functions := texttemplate.FuncMap{
		"humanize":           humanize.Comma,
		"humanizeDuration":   func(seconds int64) time.Duration { return time.Duration(seconds) * time.Second },
		"humanize1024":       func(n int64) string { return strings.TrimSuffix(humanize.IBytes(uint64(n)), "B") },
		"humanizePercentage": func(percent int64) string { return fmt.Sprint(percent, "%") },
	}
	out := make(map[string]runbookEntry)
	for _, g := range monitoring.Groups() {
		for _, a := range g.Alerts {
			text := "{{$value := .value}}{{$labels := .labels}}" + a.Summary
			out[a.Name] = runbookEntry{a, texttemplate.Must(texttemplate.New(a.Name).Funcs(functions).Parse(text))}
		}
	}
	return out
})

// labels are those that an alert's summary names.
type labels map[string]string

var singular = strings.NewReplacer("identities are", "identity is", "identities sign", "identity signs", "identities", "identity", "signatures", "signature")

// alert returns a problem with the texts of an alert, which must exist.
func alert(name string, value int64, l labels) *pb.Problem {
	a := runbook()[name]
	var summary strings.Builder
	if err := a.summary.Execute(&summary, map[string]any{"value": value, "labels": l}); err != nil {
		summary.WriteString(name)
	}
	text := summary.String()
	if value == 1 {
		text = singular.Replace(text)
	}
	return &pb.Problem{Alert: name, Critical: a.Severity == monitoring.Critical, Summary: text, Meaning: a.Meaning, Resolution: a.Resolution}
}

func withDetail(p *pb.Problem, detail string) *pb.Problem {
	p.Detail = strings.ToValidUTF8(detail, "?")
	return p
}

func (v *vitals) serviceProblems(services []*pb.Service) (out []*pb.Problem) {
	for _, s := range services {
		if s.UnavailableSince == nil {
			continue
		}
		switch s.Name {
		case Postgres:
			out = append(out, withDetail(alert("DatabaseDown", 0, labels{"service": contract.APIService}), v.database.Error()))
		case nats, contract.GossipService:
			p := alert("CallsFailing", 0, labels{"service": contract.APIService, "subject": s.Name})
			p.Resolution = strings.Replace(p.Resolution, "the owner", s.Name, 1)
			p.Critical = true // without these two nothing is published
			out = append(out, withDetail(p, cmp.Or(v.bus, v.gossip).Error()))
		case contract.PostWorkerService: // each worker is reported
		default:
			out = append(out, alert("NoLeaseHeld", 0, labels{"service": s.Name}))
		}
	}
	if v.settings != nil && v.settings.Suspended != "" {
		out = append(out, withDetail(alert("SigningSuspended", 0, nil), v.settings.Suspended))
	}
	if v.settings != nil && !v.settings.Smeshing {
		out = append(out, &pb.Problem{
			Summary: "Smeshing is stopped", Meaning: "Stopped identities build no ATXs, so they earn nothing in the coming epochs.",
			Resolution: "Start smeshing before the registration closes.", Page: "/actions/start",
		})
	}
	return out
}

func (v *vitals) diskProblems() []*pb.Problem {
	switch disk := (labels{"directory": "the data directory"}); {
	case v.size > 0 && v.free < 1<<30:
		return []*pb.Problem{alert("DiskFull", int64(v.free), disk)}
	case v.free < v.size/10:
		return []*pb.Problem{alert("DiskLow", int64(100*v.free/v.size), disk)}
	}
	return nil
}

// layerProblems returns at most one problem: each implies those after it. The limits are the
// alerts'.
func (v *vitals) layerProblems(n *network.Params) []*pb.Problem {
	behind := func(layer wire.LayerID) int64 { return int64(v.layers.Current) - int64(layer) }
	var p *pb.Problem
	switch {
	case v.bus == nil && v.gossip == nil && !v.peers.Synced:
		p = withDetail(alert("NotSynced", 0, nil), fmt.Sprintf("layer %d of %d, %d peers", v.layers.Processed, v.layers.Current, v.peers.Peers))
	case behind(v.layers.Processed) > 4:
		p = alert("LayerNotProcessed", behind(v.layers.Processed), nil)
	case behind(v.layers.Applied) > 12:
		p = alert("StateBehind", behind(v.layers.Applied), nil)
	case !v.signs.Beacon && behind(n.EffectiveGenesis()) > 0:
		p = alert("BeaconMissing", 0, nil)
	case v.lastBlock > 0 && behind(v.lastBlock) > 8:
		p = alert("NoBlocks", behind(v.lastBlock), nil)
	case behind(v.layers.Applied) > 4:
		p = alert("LayerNotApplied", behind(v.layers.Applied), nil)
	default:
		return nil
	}
	p.Page = "/layers"
	return []*pb.Problem{p}
}
