package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

const (
	// startup is how long the requests of a service wait for others that start beside it, also in other processes.
	startup = time.Minute
	// waitingInterval is how often a slow start is reported.
	waitingInterval = 10 * time.Second
)

// stage runs services that stop together.
type stage struct {
	cancel   context.CancelFunc
	services *actor.Group
}

func (s stage) stop() {
	s.cancel()
	s.services.Join()
}

// startModules starts all services side by side, and waits for them. They run until Stop, or until running ends.
func (n *Node) startModules(ctx, running context.Context) error {
	n.mu.Lock()
	for _, m := range n.modules {
		n.starting[m.name] = nil
	}
	n.mu.Unlock()
	var contexts []context.Context
	for _, m := range n.modules {
		for len(n.stages) <= m.stage {
			ctx, cancel := context.WithCancel(running)
			contexts = append(contexts, ctx)
			n.stages = append(n.stages, stage{cancel, new(actor.Group)})
		}
		stageCtx := contexts[m.stage]
		n.spawnIn(n.stages[m.stage].services, func() { n.supervise(stageCtx, m) })
		if n.cfg.Settings == nil { // the services of a follower start one after the other
			if err := n.await(ctx, m); err != nil {
				return err
			}
		}
	}
	return n.await(ctx, n.modules...)
}

// await returns when each service was ready, or has failed and is optional. It has no time limit: the others serve
// meanwhile.
func (n *Node) await(ctx context.Context, modules ...module) error {
	reported := time.Now()
	for {
		waiting := n.awaited(modules)
		if err := n.Err(); err != nil || len(waiting) == 0 {
			return err
		}
		if time.Since(reported) >= waitingInterval {
			reported = time.Now()
			n.log.Info("services are starting", "reasons", n.startingReasons())
			if n.cfg.Waiting != nil {
				n.cfg.Waiting(waiting, n.APIAddr(apigateway.Console))
			}
		}
		if err := actor.Sleep(ctx, pollReady); err != nil {
			return fmt.Errorf("start %s: %w", strings.Join(waiting, ", "), err)
		}
	}
}

func (n *Node) awaited(modules []module) (names []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, m := range modules {
		failure, isStarting := n.starting[m.name]
		goesOnWithout := failure != nil && n.dispensable(m)
		if isStarting && !goesOnWithout {
			names = append(names, m.name)
		}
	}
	return names
}

// dispensable reports whether the process is of use without the service.
func (n *Node) dispensable(m module) bool {
	return m.optional && slices.ContainsFunc(n.modules, func(other module) bool { return !other.optional })
}

// markReady records that a service has started.
func (n *Node) markReady(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.starting, name)
}

// markFailed records the error of a service, and reports whether that was never ready.
func (n *Node) markFailed(name string, err error) (first bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if failed, hasRun := n.running[name]; hasRun {
		failed.failure = err
		n.running[name] = failed
	}
	if _, first = n.starting[name]; first {
		n.starting[name] = err
	}
	return first
}

// startingReasons returns the services that were not ready yet, with the reasons.
func (n *Node) startingReasons() map[string]string {
	n.mu.Lock()
	starting := maps.Clone(n.starting)
	n.mu.Unlock()
	reasons := make(map[string]string, len(starting))
	for name, err := range starting {
		if err == nil {
			err = n.ready(name)
		}
		if err != nil {
			reasons[name] = err.Error()
		}
	}
	return reasons
}
