package testnet

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Status is a row of the table: figures of a node's smeshery.v1.Status, and of its process.
type Status struct {
	Name string `json:"name"`
	// State is "running", "starting" or "stopped".
	State      string `json:"state"`
	Identities int    `json:"identities"`
	Peers      uint64 `json:"peers"`
	Synced     bool   `json:"synced"`
	// Layer is the current one, Applied the last one in the state, whose root is Root.
	Layer   uint32 `json:"layer"`
	Applied uint32 `json:"applied"`
	Root    string `json:"root"`
	// Balance of the account that receives the node's rewards, in smidge.
	Balance uint64 `json:"balance"`
	// Rewarded is the layer of the last reward of its identities; 0 if there is none.
	Rewarded uint32 `json:"rewarded"`
	// Problems is how many the node reports.
	Problems int `json:"problems"`
	// Causes are those problems. Notices need no action, but mean that all is not well yet.
	Causes  []*pb.Problem `json:"causes,omitempty"`
	Notices []*pb.Problem `json:"notices,omitempty"`
	// Separated: the node was separated from others by a partition.
	Separated bool `json:"separated"`
	// Differs: another node has another root after the same layer.
	Differs bool `json:"differs"`
	// Memory is the resident size of the node's processes in bytes, without Postgres.
	Memory int64 `json:"memory"`
	// CPU is the time that they used, in seconds.
	CPU float64 `json:"cpu"`
}

// polled is the connection to a node.
type polled struct {
	mu   sync.Mutex
	conn *grpc.ClientConn
}

// Dial returns the connection to the node's public API.
func (m *Member) Dial() (_ *grpc.ClientConn, err error) {
	m.polled.mu.Lock()
	defer m.polled.mu.Unlock()
	if m.polled.conn == nil {
		// By default gRPC waits up to two minutes until it resolves and dials again.
		redial := grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: pollTimeout}
		redial.Backoff.MaxDelay = pollTimeout
		m.polled.conn, err = client.New(client.Config{Address: m.Public}, grpc.WithConnectParams(redial))
	}
	return m.polled.conn, err
}

// record drops a connection to a server that is not a node. Until Kubernetes routes a new
// Service, its address leads out of the cluster, where a proxy may accept the connection.
func (p *polled) record(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if status.Code(err) == codes.Unimplemented && p.conn != nil {
		_ = p.conn.Close()
		p.conn = nil
	}
}

const pollTimeout = 2 * time.Second

// Status asks all nodes at once.
func (n *Network) Status(ctx context.Context) []Status {
	nodes := n.Members()
	out := make([]Status, len(nodes))
	var all actor.Group
	for i, m := range nodes {
		all.Spawn(func() { out[i] = m.Status(ctx) })
	}
	var usage map[string]stat
	if n.prometheus != "" {
		usage, _ = readUsage(ctx, n.prometheus) // while it is unavailable, the table has no figures
	}
	all.Join()
	for i := range out {
		if used, ok := usage[out[i].Name]; ok {
			out[i].Memory = used.memory
			out[i].CPU = used.cpu
		}
	}
	compare(out)
	return out
}

// Status asks the node.
func (m *Member) Status(ctx context.Context) Status {
	s := Status{Name: m.Name, State: "stopped", Identities: m.Identities, Separated: m.separated.Load()}
	if !m.running() {
		return s
	}
	s.State = "starting"
	used := readStat(m.Process.PID())
	s.Memory = used.memory
	s.CPU = used.cpu
	conn, err := m.Dial()
	if err != nil {
		return s
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	read := s.read
	if m.GoSpacemesh {
		read = s.readGoSpacemesh
	}
	err = read(ctx, conn)
	m.polled.record(err)
	if err == nil {
		s.State = "running"
	}
	return s
}

var errStarting = errors.New("the node's services are starting")

// read reads the status that a node has read last. Unlike GetStatus, that costs the node no query.
func (s *Status) read(ctx context.Context, conn *grpc.ClientConn) error {
	stream, err := pb.NewNodeServiceClient(conn).WatchStatus(ctx, new(pb.WatchStatusRequest))
	if err != nil {
		return err
	}
	now, err := stream.Recv()
	if err != nil {
		return err
	}
	s.Peers = uint64(now.Peers)
	s.Synced = now.Synced
	s.Layer = now.Layer
	s.Applied = now.AppliedLayer
	s.Root = now.StateRoot
	s.Balance = now.Balance
	s.Rewarded = now.Totals.GetLastRewardLayer()
	s.Problems = len(now.Problems)
	s.Identities = int(now.Totals.GetIdentities())
	s.Causes = now.Problems
	s.Notices = now.Notices
	isStarting := func(p *pb.Problem) bool { return p.Alert == problems.ServiceStarting.Name }
	// A start is a notice, and becomes a problem if it lasts too long.
	if slices.ContainsFunc(now.Notices, isStarting) || slices.ContainsFunc(now.Problems, isStarting) {
		return errStarting
	}
	return nil
}

// compare marks nodes that disagree about the state after a layer.
func compare(all []Status) {
	for i := range all {
		for _, other := range all {
			a := &all[i]
			canCompare := a.Root != "" && other.Root != "" && a.Applied == other.Applied
			if canCompare && a.Root != other.Root {
				a.Differs = true
			}
		}
	}
}
