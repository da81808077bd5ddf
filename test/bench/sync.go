package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc/connectivity"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/services/gossip/peertest"
	"github.com/smeshery/smeshery/test/peerhost"
	"github.com/smeshery/smeshery/test/signedhistory"
)

// MinSyncEpochs has one epoch whose layers the later ones decide.
const MinSyncEpochs = 3

// syncLayer is so long that the later nodes of a run have no further epochs to sync.
const syncLayer = 5 * time.Minute

// SyncOptions describe a run of Sync.
type SyncOptions struct {
	// Program and GoSpacemesh are the paths of the two programs. The second one may be empty.
	Program, GoSpacemesh string
	// Epochs is the number of those with ballots.
	Epochs, Identities int
	// Retain leaves the temporary directory of the nodes.
	Retain bool
	// Progress receives lines about what the run does.
	Progress func(format string, args ...any)
}

// syncRun is the state of Sync.
type syncRun struct {
	SyncOptions
	dir     string
	history *signedhistory.History
	// rows have been measured so far.
	rows []string
}

// origin is the only peer of a new node.
type origin struct {
	name, address string
	processor     func() time.Duration
}

// Sync has new nodes sync a generated history, one at a time, and returns a table of those that have finished.
func Sync(ctx context.Context, o SyncOptions) (table string, err error) {
	if err := hostos.RequireLinux("the benchmark"); err != nil {
		return "", err
	}
	r := &syncRun{SyncOptions: o}
	if r.dir, err = os.MkdirTemp("", "smeshery-sync-"); err != nil {
		return "", err
	}
	if !o.Retain {
		defer func() { err = errors.Join(err, os.RemoveAll(r.dir)) }()
	}
	if err := os.Chmod(r.dir, 0o711); err != nil { // Postgres may run as another user
		return "", err
	}
	r.Progress("generating the history; the nodes and their logs are in %s", r.dir)
	r.history = signedhistory.New(o.Epochs, o.Identities, syncLayer)
	ours := implementation{smeshery, o.Program}
	theirs := implementation{goSpacemesh, o.GoSpacemesh}
	if err = r.syncFrom(ctx, ours, ours); err == nil && o.GoSpacemesh != "" {
		err = r.syncFrom(ctx, theirs, theirs, ours)
	}
	return fmt.Sprintf("%s identities, %d epochs and %d decided layers, on %d cores.\n\n"+
		"| new node | its peer | time | its CPU | the peer's CPU | its start before |\n|---|---|---|---|---|---|\n%s",
		countText(o.Identities), o.Epochs, r.history.Decided()-r.history.Params.EffectiveGenesis(), runtime.NumCPU(),
		strings.Join(r.rows, "")), err
}

// syncFrom gives the history to one node, from which the others then sync.
func (r *syncRun) syncFrom(ctx context.Context, first implementation, others ...implementation) error {
	source, err := r.seed(ctx, first)
	if err != nil {
		return err
	}
	defer source.close()
	for _, other := range others {
		f, err := r.sync(ctx, other, origin{first.name, source.address, source.processor})
		if err != nil {
			return err
		}
		f.close()
	}
	return nil
}

// seed returns a node that has synced from the generator, and has no peer any more.
func (r *syncRun) seed(ctx context.Context, i implementation) (*follower, error) {
	host, err := peerhost.Listen(r.history.Params, filepath.Join(r.dir, "generator"))
	if err != nil {
		return nil, err
	}
	tasks, serving := actor.NewGroup(ctx)
	defer tasks.Stop()
	generator := &peertest.Peer{Store: r.history, Unlimited: true}
	handlers := peerhost.Handlers(generator, func(contract.GossipTopic, []byte) {})
	tasks.Go(func() error { return host.Run(serving, handlers) })
	own := func() time.Duration { return timesOf(family(os.Getpid())[:1]).sum() }
	return r.sync(ctx, i, origin{"the generator", host.Addrs()[0], own})
}

// sync adds the row of a new node, and returns when it has the history.
func (r *syncRun) sync(ctx context.Context, i implementation, from origin) (*follower, error) {
	f, err := i.start(ctx, filepath.Join(r.dir, fmt.Sprint("node-", len(r.rows)+1)), r.settings(from.address))
	if err != nil {
		return nil, err
	}
	// go-spacemesh may dial late. Smeshery opens its listener before it syncs, and may report its peer late.
	err = f.await(ctx, "connect", func() bool {
		f.api.Connect()
		return f.api.GetState() == connectivity.Ready && (i.name == smeshery || f.status(ctx).GetConnectedPeers() > 0)
	})
	began := time.Now()
	own := f.processor()
	peers := from.processor()
	if err == nil {
		err = f.await(ctx, "sync from "+from.name, func() bool { return r.hasHistory(ctx, f) })
	}
	if err != nil {
		f.close()
		return nil, err
	}
	row := fmt.Sprintf("| %s | %s | %s | %s | %s | %s, with %s of CPU |", i.name, from.name,
		durationText(time.Since(began)), durationText(f.processor()-own), durationText(from.processor()-peers),
		durationText(began.Sub(f.started)), durationText(own))
	r.Progress("%s", row)
	r.rows = append(r.rows, row+"\n")
	return f, nil
}

// settings are the same for both programs.
func (r *syncRun) settings(peer string) settings {
	return settings{
		"preset": "fastnet", "genesis.genesis-time": r.history.Params.Genesis.Time.Format(time.RFC3339),
		"genesis.accounts": r.history.Accounts(), "post.post-min-numunits": 1, "main.layer-duration": syncLayer,
		"p2p.bootnodes": []string{peer}, "bootstrap.bootstrap-url": "",
		// No node should wait for a timer, or time out on a peer that shares its cores.
		"syncer.interval": time.Second, "fetch.request-timeout": 25 * time.Second,
		// These are mainnet's.
		"syncer.tallyvotesfrequency": 0, "syncer.disable-mesh-agreement": true,
		"syncer.atx-sync.epoch-info-request-interval": 4 * time.Hour,
		"logging.beacon": "warn", // go-spacemesh logs a line for each ballot
	}
}

// hasHistory reports whether a node has processed all layers, and has the true state root in the last decided one.
func (r *syncRun) hasHistory(ctx context.Context, f *follower) bool {
	if f.status(ctx).GetProcessedLayer() < uint32(r.history.Last) {
		return false
	}
	layer := r.history.Decided()
	list, err := v2.NewLayerServiceClient(f.api).List(ctx,
		&v2.LayerRequest{StartLayer: uint32(layer), EndLayer: uint32(layer), Limit: 1})
	root := r.history.Roots[layer]
	return err == nil && len(list.Layers) == 1 && bytes.Equal(list.Layers[0].StateHash, root[:])
}
