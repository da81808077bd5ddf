package monitor

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/health"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// nodeHealth has the last values that could be read of the node's services, and the errors of the last attempt.
type nodeHealth struct {
	// These are from Postgres. signs has the last heartbeat of each service, and replicas the running activations.
	signs     health.Signs
	replicas  []string
	layers    node.Status
	lastBlock wire.LayerID
	tip       tip
	chain     chain
	atxs      storedATXs
	balance   uint64

	// These are the replies of gossip and of activation.
	peers    contract.GossipReply
	settings *contract.SmeshingReply

	// starting has the services of this process that were not ready yet, with the reasons.
	starting map[string]string

	// databaseErr is set if Postgres replies to nothing. rowsErr is why the values above could not be read from it,
	// which may also be a lock or a busy pool.
	databaseErr, rowsErr error
	// lock holds up services; nil if none does.
	lock *health.Lock

	busErr, gossipErr, settingsErr error
}

// read probes Postgres, NATS and the services in parallel, within healthTimeout.
func (h *nodeHealth) read(ctx context.Context, n *node.Node) {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()

	// A statement that hangs must still be waiting when we ask Postgres what it waits for.
	reading, endReading := context.WithTimeout(ctx, inspectAfter)
	defer endReading()
	var inspectErr error
	var inspection actor.Group
	inspection.Spawn(func() {
		<-reading.Done()
		inspectErr = h.readLock(ctx, n.DB)
	})
	h.probe(ctx, n)
	if h.rowsErr == nil {
		h.rowsErr = errors.Join(h.readBalance(ctx, n.DB), h.countATXs(ctx, n.DB))
	}
	endReading()
	inspection.Join()

	h.databaseErr = nil
	if h.rowsErr != nil {
		h.databaseErr = inspectErr
		h.rowsErr = withPoolState(h.rowsErr, n.DB)
	}
}

// withPoolState adds to an error that the pool is exhausted, if it is. A timeout alone does not show that.
func withPoolState(err error, db *store.DB) error {
	pool := db.Stat()
	if pool.AcquiredConns() < pool.MaxConns() {
		return err
	}
	return fmt.Errorf("all %d of the gateway's Postgres connections are in use: %w", pool.MaxConns(), err)
}

func (h *nodeHealth) readLock(ctx context.Context, db *store.DB) error {
	h.lock = nil
	return db.Inspect(ctx, func(q store.Querier) (err error) {
		h.lock, err = health.BlockingLock(ctx, q)
		return err
	})
}

// probe reads the rows of the services, and requests their replies.
func (h *nodeHealth) probe(ctx context.Context, n *node.Node) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	h.busErr = n.Bus.Ready()
	h.gossipErr = nil
	h.settingsErr = nil
	isConnected := h.busErr == nil

	var requests actor.Group
	defer requests.Join()
	if isConnected {
		requests.Spawn(func() { h.busErr = n.Bus.Ping(ctx) })
		requests.Spawn(func() { h.requestPeers(ctx, n) })
	}
	h.rowsErr = h.readRows(ctx, n)
	if isConnected && h.rowsErr == nil {
		h.requestSettings(ctx, n)
	}
}

// isStarting reports whether a service of this process is not ready yet. Such a service gets no requests: they would
// count as failed calls, which are a problem for minutes.
func (h *nodeHealth) isStarting(service string) bool {
	_, starting := h.starting[service]
	return starting
}

// gossipReplied reports whether h.peers is up to date.
func (h *nodeHealth) gossipReplied() bool { return h.busErr == nil && h.gossipErr == nil }

func (h *nodeHealth) requestPeers(ctx context.Context, n *node.Node) {
	if h.isStarting(contract.GossipService) {
		h.gossipErr = errors.New(h.starting[contract.GossipService])
		return
	}
	h.peers, h.gossipErr = bus.Request(ctx, n.Bus, contract.GossipStatus(), contract.None{})
}

// requestSettings asks the replicas of activation until one replies. It keeps only the error of a replica that is
// silent, because the heartbeat in Postgres decides whether activation is available.
func (h *nodeHealth) requestSettings(ctx context.Context, n *node.Node) {
	if h.isStarting(contract.ActivationService) {
		return
	}
	for _, replica := range h.replicas {
		reply, err := bus.Request(ctx, n.Bus, contract.Smeshing(replica), contract.SmeshingRequest{})
		if err == nil {
			h.settings = &reply
			return
		}
		if errors.Is(err, bus.DeadlineExceeded) {
			h.settingsErr = err
			return
		}
	}
}

// readRows reads the heartbeats and the progress of the services. If a query fails, all last values are kept.
func (h *nodeHealth) readRows(ctx context.Context, n *node.Node) error {
	signs, err := health.Read(ctx, n.DB, n.Network.Epoch(n.CurrentLayer()))
	if err != nil {
		return err
	}
	layers, err := n.Progress(ctx)
	if err != nil {
		return err
	}
	lastBlock, err := state.LastAppliedBlock(ctx, n.DB)
	if err != nil {
		return err
	}
	replicas, err := activation.Replicas(ctx, n.DB)
	if err != nil {
		return err
	}
	tip, err := readTip(ctx, n.DB, layers)
	if err != nil {
		return err
	}
	chain, err := readChain(ctx, n.DB, &n.Network, layers)
	if err != nil {
		return err
	}
	h.chain = chain
	h.signs = signs
	h.layers = layers
	h.lastBlock = lastBlock
	h.replicas = replicas
	h.tip = tip
	return nil
}

// readBalance reads the balance of the node's coinbase. It must follow requestSettings, which provides that address.
func (h *nodeHealth) readBalance(ctx context.Context, q store.Querier) error {
	if h.settings == nil {
		return nil
	}
	accounts, err := state.AccountsAt(ctx, q, []wire.Address{h.settings.Coinbase}, state.Latest)
	if err != nil {
		return err
	}
	h.balance = 0
	if len(accounts) == 1 {
		h.balance = accounts[0].Balance
	}
	return nil
}
