package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sync/singleflight"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// Config configures a Node.
type Config struct {
	Network network.Params
	// Schedules is optional.
	Schedules schedule.Set
	// Standalone: the node is the whole network, and has no peers.
	Standalone bool
}

// Deps are the dependencies of a Node; all are required.
type Deps struct {
	// DB is a pool that may read all tables.
	DB  *store.DB
	Bus *bus.Conn
	Now func() time.Time
}

// Node has the shared queries of the API. It is safe for concurrent use.
type Node struct {
	DB  *store.DB
	Bus *bus.Conn
	Now func() time.Time
	// Network has the parameters of the network.
	Network network.Params
	// Schedules are the PoET schedules of the node.
	Schedules schedule.Set
	// Standalone: the node is the whole network.
	Standalone bool
	// Cursors and the cursors of other lists cache where pages ended.
	Cursors      state.Cursors
	ATXCursors   activation.Cursors
	ProofCursors activation.ProofCursors

	clock   layerclock.Clock
	machine *vm.Machine
	genesis wire.Hash20

	status singleflight.Group
}

// New returns a Node, or an error if parameters of the network are missing.
func New(cfg Config, deps Deps) (*Node, error) {
	incomplete := cfg.Network.LayersPerEpoch == 0 || cfg.Network.LayerDuration <= 0 || cfg.Network.HRP == ""
	if incomplete {
		return nil, errors.New("network: layers per epoch, layer duration and prefix must be set")
	}
	n := &Node{
		DB: deps.DB, Bus: deps.Bus, Now: deps.Now, Network: cfg.Network, Standalone: cfg.Standalone,
		Schedules: cfg.Schedules,
		Cursors:   state.NewCursors(), ATXCursors: activation.NewCursors(),
		ProofCursors: activation.NewProofCursors(),
		genesis:      cfg.Network.Genesis.ID(),
	}
	if len(n.Schedules.All) == 0 {
		n.Schedules = schedule.Only(&cfg.Network)
	}
	n.machine = vm.New(vm.ParamsOf(&cfg.Network), signing.NewVerifier(n.genesis[:]))
	n.clock = cfg.Network.Clock()
	return n, nil
}

// GenesisID returns the network's id.
func (n *Node) GenesisID() wire.Hash20 { return n.genesis }

// EffectiveGenesis returns the layer of the first accounts.
func (n *Node) EffectiveGenesis() wire.LayerID { return n.Network.EffectiveGenesis() }

// CurrentLayer returns the layer of the clock.
func (n *Node) CurrentLayer() wire.LayerID { return n.clock.LayerAt(n.Now()) }

// Bound returns the context of a query that has no deadline of a listener, with its timeout.
func (n *Node) Bound(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, budget.QueryTimeout)
}

// Snapshot runs several queries in one snapshot of the database.
func (n *Node) Snapshot(ctx context.Context, read func(q store.Querier) error) error {
	return pgx.BeginTxFunc(ctx, n.DB, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly},
		func(tx pgx.Tx) error { return read(tx) })
}

// Status is the progress of the node (spec 09 §3.6).
type Status struct {
	Peers  uint64
	Synced bool
	// Latest is the highest known layer, Applied the last one in the state, Processed the
	// last one that was tallied.
	Latest, Applied, Processed, Current wire.LayerID
	consensus.Finality
}

// Status returns the progress from rows, and the rest from the services.
func (n *Node) Status(ctx context.Context) (Status, error) {
	s, err := n.Progress(ctx)
	gossip := n.gossipStatus(ctx)
	s.Synced = gossip.Synced
	s.Peers = uint64(gossip.Peers)
	return s, err
}

// Progress returns the layers of Status, which are in rows.
func (n *Node) Progress(ctx context.Context) (Status, error) {
	s := Status{Current: n.CurrentLayer()}
	progress, err := consensus.Progress(ctx, n.DB, s.Current)
	if err != nil {
		return s, err
	}
	if s.Finality, err = n.Finality(ctx, n.DB); err != nil {
		return s, err
	}
	applied, _, err := state.LastApplied(ctx, n.DB)
	if err != nil {
		return s, err
	}
	genesis := n.EffectiveGenesis() // where every marker starts (spec 06 §12.1)
	s.Applied = max(applied, genesis)
	s.Processed = max(progress.Processed, genesis)
	s.Latest = max(progress.Latest, s.Applied)
	return s, nil
}

// Finality returns which layers are final. Those up to the effective genesis always are.
func (n *Node) Finality(ctx context.Context, q store.Querier) (consensus.Finality, error) {
	found, err := consensus.ReadFinality(ctx, q)
	found.Final = max(found.Final, n.EffectiveGenesis())
	return found, err
}

// requestTimeout is how long the gateway waits for services without which it can reply.
const requestTimeout = 2 * time.Second

// Synced reports whether the node takes part in the network; false while gossip is
// unavailable.
func (n *Node) Synced(ctx context.Context) bool { return n.gossipStatus(ctx).Synced }

// gossipStatus returns gossip's status. Concurrent calls share one request, so that its queue has
// at most one of each gateway, however many clients submit.
func (n *Node) gossipStatus(ctx context.Context) contract.GossipReply {
	const onlyKey = "" // all callers ask the same
	reply := n.status.DoChan(onlyKey, func() (any, error) {
		requestCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
		defer cancel()
		return bus.Request(requestCtx, n.Bus, contract.GossipStatus(), contract.None{})
	})
	// Let another API call use the processor while this one waits for the reply.
	defer budget.Pause(ctx)()
	select {
	case r := <-reply:
		status, _ := r.Val.(contract.GossipReply)
		return status
	case <-ctx.Done():
		return contract.GossipReply{}
	}
}

// Failed returns the gRPC error for a failed query: Internal, unless err has a code
// already.
func Failed(err error) error {
	var known interface{ GRPCStatus() *status.Status }
	switch {
	case err == nil:
		return nil
	case errors.As(err, &known):
		return err
	case errors.Is(err, bus.Unavailable):
		return status.Error(codes.Unavailable, err.Error())
	case errors.Is(err, context.Canceled):
		return status.Error(codes.Canceled, "canceled")
	case errors.Is(err, context.DeadlineExceeded):
		return status.Error(codes.DeadlineExceeded, "the query takes too long")
	case errors.As(err, new(*pgconn.ConnectError)): // its text has the addresses and the role, and the API is public
		return status.Error(codes.Internal, "query failed: the node cannot connect to its database")
	}
	return status.Error(codes.Internal, fmt.Sprintf("query failed: %v", err))
}
