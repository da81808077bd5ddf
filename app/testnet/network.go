package testnet

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/process"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// Network is a running network.
type Network struct {
	Plan     *Plan
	dir      string
	program  string
	notify   func(format string, args ...any)
	attached bool // see Attach
	// prometheus has the memory and the CPU time of attached nodes; it may be empty.
	prometheus string

	mu    sync.Mutex // for Plan, too
	nodes []*Member
}

// Member is a node, which runs unless it was stopped.
type Member struct {
	Node
	Process *process.Process
	notify  func(format string, args ...any)
	polled  polled
	// separated is set while the node does not connect to some others.
	separated atomic.Bool
	// Exits counts how often the node exited without being stopped.
	Exits atomic.Int64

	mu         sync.Mutex
	cancel     context.CancelFunc // nil while stopped
	supervisor actor.Group
}

// Start starts all nodes of a plan. program is the path of the smeshery binary.
func Start(
	ctx context.Context, dir, program string, plan *Plan, notify func(format string, args ...any),
) (*Network, error) {
	n := &Network{Plan: plan, dir: dir, program: program, notify: notify}
	if err := n.startNodes(ctx, len(plan.Nodes)); err != nil {
		n.Stop()
		return nil, err
	}
	return n, nil
}

// Restart stops all nodes, and restarts the network from a checkpoint or a state.sql. The first count nodes start
// again in their data directories.
func (n *Network) Restart(ctx context.Context, checkpoint string, count int) error {
	n.Stop()
	n.mu.Lock()
	err := n.Plan.launch(ctx, "restart", Options{Config: n.Plan.PublicFile(), Checkpoint: checkpoint})
	if err == nil {
		err = n.Plan.save()
	}
	n.mu.Unlock()
	if err != nil {
		return err
	}
	return n.startNodes(ctx, count)
}

// checkpointTimeout is the time for the first node to restore a checkpoint.
const checkpointTimeout = 30 * time.Minute

// startNodes starts the first nodes of the plan. None may be running.
func (n *Network) startNodes(ctx context.Context, count int) error {
	nodes := make([]*Member, count)
	for i := range nodes {
		var err error
		if nodes[i], err = n.prepare(i); err != nil {
			return err
		}
	}
	n.mu.Lock()
	n.nodes = nodes
	n.mu.Unlock()
	if err := n.Heal(); err != nil {
		return err
	}
	nodes[0].start(ctx)
	if n.Plan.Restarted { // without the checkpoint, others would continue the old network
		ctx, cancel := context.WithTimeout(ctx, checkpointTimeout)
		defer cancel()
		if err := Await(ctx, func() error { return listens(ctx, n.Plan.Bootstrap) }); err != nil {
			return fmt.Errorf("bootstrap server: %w; see %s", err, nodes[0].Process.Log)
		}
	}
	for _, m := range nodes {
		m.start(ctx)
	}
	return nil
}

// Await polls until check returns nil. When ctx ends, it returns the last error that was not caused by that.
func Await(ctx context.Context, check func() error) error {
	last := check()
	for last != nil && actor.Sleep(ctx, time.Second) == nil {
		if err := check(); err == nil || ctx.Err() == nil {
			last = err
		}
	}
	return last
}

func listens(ctx context.Context, address string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}

// Params returns the parameters of the network, which must not be changed.
func (n *Network) Params() *network.Params {
	n.mu.Lock()
	defer n.mu.Unlock()
	return new(n.Plan.params)
}

// prepare writes the configuration of a node.
func (n *Network) prepare(i int) (*Member, error) {
	node := n.Plan.Nodes[i]
	home := filepath.Join(n.dir, node.Name)
	settings, err := n.Plan.settings(i)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(home, 0o711); err != nil {
		return nil, err
	}
	file := filepath.Join(home, "config.json")
	if err := atomicfile.Replace(file, settings, 0o600); err != nil {
		return nil, err
	}
	p := &process.Process{
		Name: node.Name, Path: n.program, Log: filepath.Join(home, "output.log"),
		Args: []string{"run", "--network", n.Plan.PublicFile(), "--config", file, "--data-dir", home},
	}
	if node.GoSpacemesh {
		p.Path = n.Plan.GoSpacemesh
		p.Args = node.goSpacemeshArgs(file, home)
	}
	return &Member{Node: node, notify: n.notify, Process: p}, nil
}

// Add adds a node, which has to sync from genesis, and returns its name.
func (n *Network) Add(ctx context.Context) (string, error) {
	m, err := n.Join(ctx, Node{Identities: n.Members()[0].Identities})
	if err != nil {
		return "", err
	}
	return m.Name, nil
}

// Join gives a node its name and its addresses, and starts it.
func (n *Network) Join(ctx context.Context, node Node) (*Member, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.Plan.add(ctx, node); err != nil {
		return nil, err
	}
	m, err := n.prepare(len(n.Plan.Nodes) - 1)
	if err != nil {
		return nil, err
	}
	if err := n.Plan.save(); err != nil {
		return nil, err
	}
	n.nodes = append(n.nodes, m)
	m.start(ctx)
	return m, nil
}

// Partition separates nodes from all others: they do not connect until Heal.
func (n *Network) Partition(names []string) error {
	group := make(map[*Member]bool)
	for _, name := range names {
		m, err := n.member(name)
		if err != nil {
			return err
		}
		group[m] = true
	}
	for _, m := range n.Members() {
		var others []string
		for _, other := range n.Members() {
			if group[m] != group[other] {
				others = append(others, other.PeerID)
			}
		}
		if err := m.block(n.dir, others); err != nil {
			return err
		}
	}
	return nil
}

// Heal ends a partition.
func (n *Network) Heal() error { return n.Partition(nil) }

// block makes the node disconnect from some peers, and from no others.
func (m *Member) block(dir string, peers []string) error {
	m.separated.Store(len(peers) > 0)
	path := filepath.Join(m.p2p(dir), p2p.BlockFile)
	return atomicfile.Replace(path, []byte(strings.Join(peers, "\n")), 0o600)
}

// Stop stops all nodes and waits for them.
func (n *Network) Stop() {
	var all actor.Group
	for _, m := range n.Members() {
		all.Spawn(func() { m.stop(syscall.SIGTERM) })
	}
	all.Join()
}

// Members returns all nodes, including the stopped ones.
func (n *Network) Members() []*Member {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.nodes)
}

func (n *Network) member(name string) (*Member, error) {
	nodes := n.Members()
	for _, m := range nodes {
		if m.Name == name || m.Name == "node-"+name {
			return m, nil
		}
	}
	return nil, fmt.Errorf("unknown node %q, expected %s to %s", name, nodes[0].Name, nodes[len(nodes)-1].Name)
}

// start runs the node until stop is called. A repeat does nothing.
func (m *Member) start(ctx context.Context) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.cancel != nil {
		return
	}
	ctx, m.cancel = context.WithCancel(context.WithoutCancel(ctx))
	m.supervisor.Spawn(func() {
		m.Process.Supervise(ctx, func(format string, args ...any) {
			m.Exits.Add(1)
			m.notify(format, args...)
		})
	})
}

// stop sends a signal and waits until the node has exited. It is not restarted.
func (m *Member) stop(signal syscall.Signal) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.cancel == nil {
		return
	}
	if pid := m.Process.PID(); pid != 0 && signal != syscall.SIGTERM {
		_ = hostos.Kill(pid, signal)
	}
	m.cancel()
	m.supervisor.Join()
	m.cancel = nil
}

func (m *Member) running() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.cancel != nil
}
