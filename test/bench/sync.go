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
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/services/gossip/peertest"
	"github.com/smeshery/smeshery/test/peerhost"
	"github.com/smeshery/smeshery/test/signedhistory"
)

// MinSyncEpochs has one epoch whose layers the later ones decide.
const MinSyncEpochs = 3

// syncLayer is so long that the later nodes of a run have no further epochs to sync.
const syncLayer = 5 * time.Minute

// SyncOptions describe a run of Sync or Proofs.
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

// syncRun is the state of Sync or Proofs.
type syncRun struct {
	SyncOptions
	dir     string
	history *signedhistory.History
	// nodes is the number of those that were started.
	nodes int
	// rows have been measured so far.
	rows []string
}

// origin is the only peer of a new node.
type origin struct {
	name, address string
	cpuTime       func() time.Duration
}

// syncedFastnet returns the parameters of the history that nodes sync.
func syncedFastnet() network.Params {
	params := network.Fastnet()
	params.LayerDuration = syncLayer
	return params
}

// run generates a history, and calls measure while the directory of the nodes exists.
func (o SyncOptions) run(params network.Params, measure func(*syncRun) error) (err error) {
	if err := hostos.RequireLinux("the benchmark"); err != nil {
		return err
	}
	r := &syncRun{SyncOptions: o}
	if r.dir, err = os.MkdirTemp("", "smeshery-sync-"); err != nil {
		return err
	}
	if !o.Retain {
		defer func() { err = errors.Join(err, os.RemoveAll(r.dir)) }()
	}
	if err := os.Chmod(r.dir, 0o711); err != nil { // Postgres may run as another user
		return err
	}
	r.Progress("generating the history; the nodes and their logs are in %s", r.dir)
	r.history = signedhistory.New(params, o.Epochs, o.Identities)
	return measure(r)
}

// Sync has new nodes sync a generated history, one at a time, and returns a table of those that have finished.
func Sync(ctx context.Context, o SyncOptions) (table string, err error) {
	ours := implementation{smeshery, o.Program}
	theirs := implementation{goSpacemesh, o.GoSpacemesh}
	err = o.run(syncedFastnet(), func(r *syncRun) error {
		defer func() { table = r.table() }()
		if err := r.syncFrom(ctx, ours, ours); err != nil || o.GoSpacemesh == "" {
			return err
		}
		return r.syncFrom(ctx, theirs, theirs, ours)
	})
	return table, err
}

func (r *syncRun) table() string {
	return fmt.Sprintf("%s identities, %d epochs and %d decided layers, on %d cores.\n\n"+
		"| new node | its peer | time | its CPU | the peer's CPU | its start before |\n|---|---|---|---|---|---|\n%s",
		countText(r.Identities), r.Epochs, r.history.Decided()-r.history.Params.EffectiveGenesis(), runtime.NumCPU(),
		strings.Join(r.rows, ""))
}

// syncFrom gives the history to one node, from which the others then sync.
func (r *syncRun) syncFrom(ctx context.Context, first implementation, others ...implementation) error {
	source, err := r.seed(ctx, first)
	if err != nil {
		return err
	}
	defer source.close()
	for _, other := range others {
		f, err := r.sync(ctx, other, origin{first.name, source.address, source.cpuTime})
		if err != nil {
			return err
		}
		f.close()
	}
	return nil
}

// seed returns a node that has synced from the generator, and has no peer any more.
func (r *syncRun) seed(ctx context.Context, i implementation) (*follower, error) {
	generator, err := r.listen(ctx)
	if err != nil {
		return nil, err
	}
	defer generator.stop()
	generator.serve(r.history)
	return r.sync(ctx, i, generator.origin)
}

// generator is this process as the peer of a new node.
type generator struct {
	origin
	// serve makes it answer requests. It is called at most once.
	serve func(fetch.Store)
	stop  func()
}

// listen returns a generator that has an address, and does not answer yet.
func (r *syncRun) listen(ctx context.Context) (*generator, error) {
	host, err := peerhost.Listen(r.history.Params, filepath.Join(r.dir, "generator"))
	if err != nil {
		return nil, err
	}
	tasks, serving := actor.NewGroup(ctx)
	stores := make(chan fetch.Store, 1)
	tasks.Go(func() error {
		peer := &peertest.Peer{Unlimited: true}
		select {
		case peer.Store = <-stores:
		case <-serving.Done(): // Run then only closes the host
		}
		return host.Run(serving, peerhost.Handlers(peer, func(contract.GossipTopic, []byte) {}))
	})
	own := func() time.Duration { return timesOf(family(os.Getpid())[:1]).sum() }
	return &generator{
		origin: origin{"the generator", host.Addrs()[0], own},
		serve:  func(listed fetch.Store) { stores <- listed },
		stop:   tasks.Stop,
	}, nil
}

// startNode starts a node in a new directory.
func (r *syncRun) startNode(ctx context.Context, i implementation, all settings) (*follower, error) {
	r.nodes++
	return i.start(ctx, filepath.Join(r.dir, fmt.Sprint("node-", r.nodes)), all)
}

// sync adds the row of a new node, and returns when it has the history.
func (r *syncRun) sync(ctx context.Context, i implementation, from origin) (*follower, error) {
	f, err := r.startNode(ctx, i, r.settings(from.address))
	if err != nil {
		return nil, err
	}
	// go-spacemesh may dial late. Smeshery opens its listener before it syncs, and may report its peer late.
	err = f.await(ctx, "connect", func() bool {
		f.api.Connect()
		return f.api.GetState() == connectivity.Ready && (i.name == smeshery || f.status(ctx).GetConnectedPeers() > 0)
	})
	began := time.Now()
	own := f.cpuTime()
	peers := from.cpuTime()
	if err == nil {
		err = f.await(ctx, "sync from "+from.name, func() bool { return r.hasHistory(ctx, f) })
	}
	if err != nil {
		f.close()
		return nil, err
	}
	row := fmt.Sprintf("| %s | %s | %s | %s | %s | %s, with %s of CPU |", i.name, from.name,
		durationText(time.Since(began)), durationText(f.cpuTime()-own), durationText(from.cpuTime()-peers),
		durationText(began.Sub(f.started)), durationText(own))
	r.Progress("%s", row)
	r.rows = append(r.rows, row+"\n")
	return f, nil
}

// settings are the same for both programs.
func (r *syncRun) settings(peer string) settings {
	post := &r.history.Params.Post
	return settings{
		"preset": "fastnet", "genesis.genesis-time": r.history.Params.Genesis.Time.Format(time.RFC3339),
		"genesis.accounts": r.history.Accounts(), "post.post-min-numunits": 1, "main.layer-duration": syncLayer,
		"post.post-k1": post.K1, "post.post-k2": post.K2, "post.post-k3": post.K3,
		"post.post-labels-per-unit": post.LabelsPerUnit, "smeshing.smeshing-opts.smeshing-opts-scrypt.n": post.ScryptN,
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
