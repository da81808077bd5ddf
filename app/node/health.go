package node

import (
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

var errCutOff = errors.New("postgres is not responding, or rejects the login")

// services returns those that run.
func (n *Node) services() map[string]running {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.running)
}

// setCutOff leaves requests to other replicas while Postgres does not reply. A leader cannot learn in that time that it
// has a successor, and would go on receiving its requests.
func (n *Node) setCutOff(cutOff bool) {
	wasCutOff := n.cutOff.Swap(cutOff)
	hasNoReplicas := n.server != nil // NATS is embedded
	staysConnected := !wasCutOff && !cutOff
	if hasNoReplicas || staysConnected {
		return
	}
	for _, r := range n.services() {
		r.bus.Withdraw(cutOff && r.db != nil)
	}
}

// writable returns why a service cannot write its files. That is not known while it waits for Postgres.
func (n *Node) writable(r running) error {
	if s, ok := r.service.(interface{ Writable() error }); ok && !n.cutOff.Load() {
		return s.Writable()
	}
	return nil
}

// hung returns which work of a service has hung for so long that it will probably never end. At mainnet's size, honest
// work can take minutes. Work that waits for a server does not count.
func (n *Node) hung(r running) error {
	if r.bus == nil { // a worker watches its disks itself
		return nil
	}
	isReconnecting := r.bus.Ready() != nil && r.bus.Err() == nil
	if n.cutOff.Load() || isReconnecting {
		return nil
	}
	const hungLayers, minHung = 3, time.Minute
	return r.bus.Work().Overdue(max(hungLayers*n.cfg.Network.LayerDuration, minHung))
}

// alive returns an error only if a restart may help: work hangs, or a system call does, which can outlast the repair
// of its disk. A restart brings back no server and makes no volume writable, and it would end the report of the
// problem.
func (n *Node) alive() error {
	for name, r := range n.services() {
		if err := n.writable(r); errors.Is(err, diskwatch.ErrHung) {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := n.hung(r); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// findObstacles returns and exports what keeps services from working, except for an outage of Postgres.
func (n *Node) findObstacles(unable *prometheus.GaugeVec) (found []health.Finding) {
	for name, r := range n.services() {
		for cause, err := range n.obstaclesOf(r) {
			gauge := unable.WithLabelValues(name, cause)
			if err != nil && !n.cutOff.Load() {
				gauge.Set(1)
				found = append(found, health.Finding{
					Code: health.ProcessUnable, Subject: name + ": " + cause, Err: err,
				})
				n.log.Warn("service cannot work", "component", name, "cause", cause, telemetry.KeyErr, err)
			} else {
				gauge.Set(0)
			}
		}
	}
	return found
}

// busErr returns why a service that uses NATS is not connected to it.
func (r running) busErr() error {
	if r.bus == nil {
		return nil
	}
	return r.bus.Ready()
}

// obstaclesOf has an entry for each cause that can keep a service from working, with its error or nil.
func (n *Node) obstaclesOf(r running) map[string]error {
	disconnected := r.busErr()
	// With an embedded server the service only restarts. A service that is ready without NATS does not need it.
	isHarmless := disconnected != nil && (n.server != nil || r.service.Ready() == nil)
	failsOtherwise := r.failure != nil && !bus.Unreachable(r.failure)
	if isHarmless || failsOtherwise {
		disconnected = nil
	}
	causes := map[string]error{"nats": disconnected, "disk": nil, "postgres": nil, "hung": n.hung(r)}
	if err := n.writable(r); store.Code(err) != "" { // the signing records are written to both
		causes["postgres"] = err
	} else {
		causes["disk"] = err
	}
	return causes
}

// watchLoad has the self-check look at the queues of a service, and at its connections to Postgres.
func watchLoad(service string, deps wiring) {
	health.Of(deps.log).Watch(deps.bus.Backlogs)
	if deps.db == nil {
		return
	}
	read := deps.db.PoolLoad
	if service == contract.StateService || service == contract.ActivationService { // all see the same server
		read = deps.db.Load
	}
	health.Of(deps.log).Watch(func() []health.Finding { return checkLoad(service, read()) })
}

// The limits for the share of Postgres's connections that are taken, and for the age of a transaction in seconds.
const maxConnections, maxTransaction = 0.9, 300

// checkLoad returns the findings in the load of a service's pool. All services see the same transactions, so only one
// reports them, and only the signing records need synchronous standbys.
func checkLoad(service string, load store.Load) (found []health.Finding) {
	if load.PoolExhausted {
		const exhausted = "{service} is using all of its connections"
		found = append(found, health.Finding{Code: health.Overloaded, Subject: exhausted})
	}
	if load.Connections > maxConnections {
		found = append(found, health.Finding{Code: health.DatabaseConnectionsExhausted, Value: load.Connections})
	}
	if service == contract.StateService && load.OldestTransaction > maxTransaction {
		found = append(found, health.Finding{Code: health.LongTransaction, Value: load.OldestTransaction})
	}
	if service == contract.ActivationService && load.AsynchronousStandbys > 0 {
		found = append(found, health.Finding{
			Code: health.StandbyAsynchronous, Value: float64(load.AsynchronousStandbys),
		})
	}
	return found
}
