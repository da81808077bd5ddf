package node

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// selfCheck reports the problems of this process to the gateways.
type selfCheck struct {
	node    *Node
	replica string
	// process has the metrics that the checks of the process keep.
	process *prometheus.Registry
	// droppedLines is the number of lines that the log had dropped at the last check.
	droppedLines uint64
	// reported are the services whose last report had problems.
	reported map[string]bool
}

// newSelfCheck adds the checks of the process as a whole, until ctx ends. It watches the free space of dirs, whose
// keys name them in problems.
func newSelfCheck(ctx context.Context, n *Node, dirs map[string]string) *selfCheck {
	c := &selfCheck{
		node: n, replica: n.cfg.replicaName(), process: prometheus.NewRegistry(), reported: make(map[string]bool),
	}
	unable, disks := telemetry.NewUnable(), telemetry.NewDisks(dirs, n.cfg.needsWriting()...)
	c.process.MustRegister(n.check, unable, disks, telemetry.DroppedLines(), mtls.Metrics())
	n.check.Reporter(ctx, "").Watch(func() []health.Finding {
		return slices.Concat(n.findObstacles(unable), disks.Findings(), mtls.Expiring())
	})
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
	if dropped := telemetry.DroppedCount(); dropped > c.droppedLines {
		c.node.check.Reporter(ctx, "").Event(health.Finding{
			Code: health.LogLinesDropped, Value: float64(dropped - c.droppedLines),
		})
		c.droppedLines = dropped
	}
	c.report(ctx, c.node.check.Update(now))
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
			case c.node.check.IsDue(f):
				r.Findings = append(r.Findings, describe(f))
			default:
				r.Pending = append(r.Pending, describe(f))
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

func describe(f problems.Finding) contract.ProblemFinding {
	const maxSubject = 256
	described := contract.ProblemFinding{
		Problem: f.Name, Subject: strings.ToValidUTF8(f.Subject[:min(len(f.Subject), maxSubject)], ""),
		Value: f.Value, AgeSeconds: uint32(f.Age.Seconds()),
	}
	if f.Err != nil {
		described.Error = strings.ToValidUTF8(telemetry.Shortened(f.Err).Error(), "?")
		described.ErrorClass = string(errclass.Of(f.Err))
	}
	return described
}
