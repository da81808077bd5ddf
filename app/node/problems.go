package node

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// selfCheck finds the problems of this process in its metrics. It exports them, and reports them to
// the gateways.
type selfCheck struct {
	node    *Node
	replica string
	// process has the metrics of the process that the checks need.
	process *prometheus.Registry
	unable  *prometheus.GaugeVec
	sampler *problems.Sampler
	tracker *problems.Tracker
	repeats *telemetry.Repeats
	// reported are the services whose last report had problems.
	reported map[string]bool
}

// newSelfCheck also watches the free space of dirs, whose keys name them in problems.
func newSelfCheck(n *Node, dirs map[string]string) *selfCheck {
	c := &selfCheck{
		node: n, replica: n.cfg.replicaName(), process: prometheus.NewRegistry(),
		sampler:  problems.NewSampler(),
		tracker:  problems.NewTracker(problems.ProcessMetric),
		unable:   telemetry.NewUnable(),
		repeats:  telemetry.RepeatsOf(n.log),
		reported: make(map[string]bool),
	}
	c.process.MustRegister(c.tracker, c.unable, c.repeats, telemetry.DroppedLines(), mtls.Metrics())
	c.process.MustRegister(telemetry.NewDisks(dirs, n.cfg.needsWriting()...))
	return c
}

// needSpace returns the directories whose disks must not fill up. Those with PoST data are meant to be full, and a
// storage worker may have its data directory on one.
func (c *Config) needSpace() map[string]string {
	if slices.Equal(c.Settings.Smeshery.Targets, []string{contract.PostWorkerService}) {
		return nil
	}
	return map[string]string{"data": c.DataDir, "poet": c.poet().Dir}
}

// needsWriting returns the directories without which the servers of this process fail. Activation and the PoET check
// their own.
func (c *Config) needsWriting() []string {
	hasOwnServer := c.DatabaseURL == "" || c.NATS.URL == ""
	if hasOwnServer {
		return []string{"data"}
	}
	return nil
}

func (c *selfCheck) run(ctx context.Context) error {
	for actor.Sleep(ctx, actor.OnBeat(time.Now(), contract.ProblemsInterval)) == nil {
		c.check(ctx, time.Now())
	}
	return nil
}

func (c *selfCheck) check(ctx context.Context, now time.Time) {
	c.node.measureHealth(c.unable)
	families, err := c.process.Gather()
	for _, r := range c.node.services() { // the checks do not need the costly merge of prometheus.Gatherers
		own, failed := r.registry.Gather()
		families = append(families, own...)
		err = errors.Join(err, failed)
	}
	if err != nil { // the other metrics are valid
		c.node.log.Warn("gathering metrics failed", telemetry.KeyErr, err)
	}
	found := c.sampler.Find(now, families)
	c.tracker.ExportDue(now, found)
	c.report(ctx, found)
}

// report sends each service's problems with that service's credentials.
func (c *selfCheck) report(ctx context.Context, found []problems.Finding) {
	services := c.node.services()
	names := slices.Sorted(maps.Keys(services))
	// A service that keeps failing has no connection, and another one must report that.
	firstConnected := slices.IndexFunc(names, func(name string) bool { return services[name].busErr() == nil })
	for i, name := range names {
		r := contract.ProblemReport{Replica: c.replica}
		for _, f := range found {
			switch {
			case !isReportedBy(f, name, i == firstConnected):
			case c.tracker.IsDue(f):
				r.Findings = append(r.Findings, c.describe(f))
			default:
				r.Pending = append(r.Pending, c.describe(f))
			}
		}
		r.Findings = r.Findings[:min(len(r.Findings), contract.MaxProblemFindings)]
		r.Pending = r.Pending[:min(len(r.Pending), contract.MaxProblemFindings)]
		hasProblems := len(r.Findings)+len(r.Pending) > 0
		if hasProblems || c.reported[name] {
			_ = services[name].sendProblems(ctx, r) // the next check repeats it, or it expires
		}
		c.reported[name] = hasProblems
	}
}

func (r running) sendProblems(ctx context.Context, report contract.ProblemReport) error {
	if r.node != nil {
		return r.node.reportProblems(ctx, report)
	}
	return bus.Notify(r.bus, contract.Problems(r.bus.Service()), report)
}

// isReportedBy reports whether a service sends a finding. All services send a denial by NATS, because NATS may also
// deny the report of the service that it concerns.
func isReportedBy(f problems.Finding, service string, speaksForProcess bool) bool {
	if f.Service == "" {
		return speaksForProcess
	}
	return f.Service == service || f.Problem == problems.NATSDeniesAccess
}

// errorLead is by how much an error may precede the fault that it explains. An older one is of another fault.
const errorLead = time.Minute

// describe adds the real error to a finding, if the log has one.
func (c *selfCheck) describe(f problems.Finding) contract.ProblemFinding {
	since := time.Now().Add(-c.tracker.Age(f) - f.Latency - errorLead)
	last := c.repeats.LastFailure(f.Service, since, f.HasLog)
	if service, message, ok := f.FailingOperation(); ok {
		last = c.repeats.LastFailure(service, since, func(logged string) bool { return logged == message })
	}
	return contract.ProblemFinding{
		Problem: f.Name, Subject: f.Subject, Value: f.Value,
		Error: strings.ToValidUTF8(last.Text, "?"), ErrorClass: string(last.Class),
	}
}
