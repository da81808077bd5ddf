package node

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Connect connects to the node's NATS server as a service.
func (n *Node) Connect(service string) (*bus.Conn, error) {
	return bus.Connect(n.cfg.bus(service, n.server), bus.Deps{})
}

// PoolOf returns the connections of a running service.
func (n *Node) PoolOf(service string) *store.DB { return n.services()[service].db }

// StartFragile starts a node each of whose services ends once with fail, when crash is closed.
func StartFragile(ctx context.Context, cfg Config, crash <-chan struct{}, fail func() error) (*Node, error) {
	modules, err := selectModules(&cfg)
	if err != nil {
		return nil, err
	}
	for i := range modules {
		build, first := modules[i].build, true
		modules[i].build = func(cfg Config, w wiring) (service, error) {
			s, err := build(cfg, w)
			if err == nil && first {
				first = false
				s = fragile{s, crash, fail}
			}
			return s, err
		}
	}
	return start(ctx, cfg, modules)
}

type fragile struct {
	service
	crash <-chan struct{}
	fail  func() error
}

func (f fragile) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- f.service.Run(ctx) }()
	select {
	case err := <-ended:
		return err
	case <-f.crash:
		cancel()
		<-ended
		return f.fail()
	}
}

// Restarted reports whether all services were restarted after their panics, and are ready.
func (n *Node) Restarted() bool {
	for _, m := range n.modules {
		n.mu.Lock()
		_, old := n.running[m.name].service.(fragile)
		n.mu.Unlock()
		if old || n.ready(m.name) != nil {
			return false
		}
	}
	return n.Err() == nil
}

// CloseBus closes the connection of a service, as a client of NATS does when it gives up.
func (n *Node) CloseBus(service string) { n.services()[service].bus.Close() }
