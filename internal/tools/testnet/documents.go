package testnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

// documents is the network's bootstrap server (spec 08 §12). Nodes cannot agree on a beacon and on
// committees before the first ballots, so it provides them for the epochs in which those begin.
//
// After an epoch without blocks it provides active sets: without ballots there are no committees, and
// without the weak coin of a committee there may be no ballots.
type documents struct {
	dir    string
	params network.Params
	// last is the last epoch with a document.
	last wire.EpochID
	// activations returns the ATXs of an epoch that the nodes have.
	activations func(ctx context.Context, publish wire.EpochID) ([]wire.ATXID, error)
	// applied returns the last layer in the state of any node.
	applied func(ctx context.Context) wire.LayerID

	mu sync.Mutex
	// reached is the highest result of applied.
	reached wire.LayerID
}

func (n *Network) newDocuments() (*documents, error) {
	params, err := n.Plan.params()
	if err != nil {
		return nil, err
	}
	d := &documents{dir: n.dir, params: params, activations: n.activations, applied: n.applied}
	d.last = d.first()
	if d.params.Restored > d.params.FirstLayer(d.last) {
		d.last++ // the protocol for its beacon runs from the start of the epoch before
	}
	if n.Plan.First > 0 {
		// New identities may miss the first round of the PoET, and vote in the epoch after their ATXs.
		d.last = max(d.last, params.Epoch(n.Plan.First)+3)
	}
	return d, nil
}

// first is the epoch of the first ballots.
func (d *documents) first() wire.EpochID { return d.params.Epoch(d.params.EffectiveGenesis() + 1) }

// serve serves documents until ctx ends.
func (d *documents) serve(ctx context.Context, address string) error {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return fmt.Errorf("bootstrap server: %w", err)
	}
	return serve(ctx, l, d)
}

// ServeHTTP implements http.Handler.
func (d *documents) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	next := d.params.Epoch(d.params.Clock().LayerAt(time.Now())) + 1
	for epoch := d.first(); epoch <= max(next, d.last); epoch++ {
		kind := bootstrap.BeaconAndActiveSet
		if epoch > d.last {
			kind = bootstrap.ActiveSetOnly
		}
		if r.URL.Path != bootstrap.URL("", epoch, kind) {
			continue
		}
		if raw, err := d.document(r.Context(), epoch, kind); err == nil {
			_, _ = w.Write(raw)
			return
		}
	}
	http.NotFound(w, r)
}

var errNone = errors.New("there is no document, or not yet")

// document returns the document about an epoch. It is made once, a layer before the epoch begins:
// by then the ATXs for it are published.
func (d *documents) document(ctx context.Context, epoch wire.EpochID, kind bootstrap.Suffix) ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	path := filepath.Join(d.dir, bootstrap.File(epoch, kind))
	raw, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return raw, err
	}
	if time.Now().Before(d.params.Clock().Start(d.params.FirstLayer(epoch) - 1)) {
		return nil, errNone
	}
	if kind == bootstrap.ActiveSetOnly && d.hasApplied(ctx, d.params.FirstLayer(epoch-1)) {
		return nil, errNone
	}
	set, err := d.activations(ctx, epoch-1)
	if err != nil {
		return nil, err
	}
	if len(set) == 0 {
		return nil, errNone
	}
	update := bootstrap.Update{Epoch: epoch, ActiveSet: set}
	if kind == bootstrap.BeaconAndActiveSet {
		beacon := wire.Sum(set[0][:]) // any value that no client can choose
		update.Beacon = wire.Beacon(beacon[:4])
	}
	var b bytes.Buffer
	_ = bootstrap.Write(&b, epoch, update.Beacon, func(yield func(wire.ATXID, error) bool) {
		for _, id := range set {
			yield(id, nil)
		}
	})
	raw = b.Bytes()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	return raw, atomicfile.Create(path, raw, 0o600)
}

// hasApplied reports whether a node has applied a layer. It asks the nodes only until one has: each of them polls
// for documents all the time.
func (d *documents) hasApplied(ctx context.Context, layer wire.LayerID) bool {
	if d.reached < layer {
		d.reached = max(d.reached, d.applied(ctx))
	}
	return d.reached >= layer
}

// applied returns the last layer in the state of the nodes that reply.
func (n *Network) applied(ctx context.Context) (last wire.LayerID) {
	for _, s := range n.Status(ctx) {
		last = max(last, wire.LayerID(s.Applied))
	}
	return last
}

// activations returns the ATXs that were published in an epoch, as the first node that replies has
// them.
func (n *Network) activations(ctx context.Context, publish wire.EpochID) (ids []wire.ATXID, err error) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	for _, m := range n.members() {
		if ids, err = m.activations(ctx, publish); err == nil && len(ids) > 0 {
			return ids, nil
		}
	}
	return ids, err
}

func (m *member) activations(ctx context.Context, publish wire.EpochID) (ids []wire.ATXID, err error) {
	conn, err := m.dial()
	if err != nil {
		return nil, err
	}
	const page = 100
	for {
		list, err := v2.NewActivationServiceClient(conn).List(ctx, &v2.ActivationRequest{
			StartEpoch: uint32(publish), EndEpoch: uint32(publish), Offset: uint64(len(ids)), Limit: page,
		})
		if err != nil {
			return nil, err
		}
		for _, a := range list.GetActivations() {
			ids = append(ids, wire.ATXID(a.GetId()))
		}
		if len(list.GetActivations()) < page {
			return ids, nil
		}
	}
}
