package node

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/workerport"
)

// Joined describes the node for which a storage or k2pow worker works. Such a process has neither NATS nor Postgres.
type Joined struct {
	// Addresses are the node's worker listeners, separated by commas.
	Addresses string
	// Role is the role in the worker's certificate.
	Role string
}

// runJoined is run for the post-worker of a process that has joined a node.
func (n *Node) runJoined(ctx context.Context, m module, deps wiring, registry *prometheus.Registry) error {
	node := &joinedNode{
		Client: workerport.NewClient(n.cfg.Joined.Addresses, n.cfg.DataDir), deps: deps,
		bundles: make(chan contract.DiagnosticsRequest, 1),
	}
	defer node.Close()
	deps.queue = node
	instance, err := m.build(n.cfg, deps)
	if err != nil {
		return err
	}
	n.register(m.name, running{service: instance, node: node, registry: registry})
	watch, watching := actor.NewGroup(ctx)
	defer watch.Stop()
	watch.Spawn(func() { n.markWhenReady(watching, m.name, instance) })
	watch.Spawn(func() { node.serveDiagnostics(watching) })
	return actor.Safely(func() error { return instance.Run(ctx) })
}

// joinedNode is the node's queue. It also handles what other processes receive over NATS.
type joinedNode struct {
	*workerport.Client
	deps    wiring
	bundles chan contract.DiagnosticsRequest
}

// Follow implements workqueue.Queue.
func (j *joinedNode) Follow(ctx context.Context, w contract.Worker, receive func(contract.WorkerNotice)) error {
	return j.Client.Follow(ctx, w, func(notice contract.WorkerNotice) {
		for _, level := range notice.LogLevels {
			j.deps.setLogLevel(level)
		}
		if notice.Diagnostics != nil {
			select {
			case j.bundles <- *notice.Diagnostics:
			default: // another bundle is waiting already
			}
		}
		receive(notice)
	})
}

// serveDiagnostics sends the files of each support bundle, until ctx ends.
func (j *joinedNode) serveDiagnostics(ctx context.Context) {
	send := func(f contract.DiagnosticFile) error {
		return j.SendFile(ctx, contract.WorkerFile{Bundle: f.Bundle, Name: f.Name, Content: f.Content})
	}
	for {
		select {
		case <-ctx.Done():
			return
		case request := <-j.bundles:
			j.deps.diagnostics.Reply(ctx, request, send)
		}
	}
}

func (j *joinedNode) reportProblems(ctx context.Context, r contract.ProblemReport) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return j.ReportProblems(ctx, contract.WorkerProblems{Findings: r.Findings, Pending: r.Pending})
}
