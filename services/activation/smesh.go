package activation

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/smeshery/smeshery/internal/engine/poetclient"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

type (
	// PostProvider makes PoST data and proofs for identities.
	PostProvider = smeshing.PostProvider
	// PostSetup describes the data to initialise for an identity.
	PostSetup = smeshing.PostSetup
	// PostInfo describes the data that an identity has.
	PostInfo = smeshing.PostInfo
	// PostProof is a PoST proof with a description of its data.
	PostProof = smeshing.PostProof
)

// Smeshing configures identity workers. Zero values are the network's defaults (spec 04 §3).
type Smeshing struct {
	// Off makes the supervised identity wait until an operator starts smeshing.
	Off bool
	// InitKeys are the key files of identities whose PoST data post-workers initialise, with Units
	// units; 0 is the network's minimum. Other identities wait for their post-services.
	InitKeys keyfile.Patterns
	Units    uint32
	// DataRoots are the directories below which operators may place that data, also over the API.
	// Post-workers check their own settings as well; empty allows all here.
	DataRoots postdata.Roots
	// RequestTimeout bounds requests to PoETs, except registrations.
	RequestTimeout time.Duration
	// RetryDelay and MaxRetries are those of one request; RetryInterval is the pause of an identity
	// after all PoETs failed.
	RetryDelay, RetryInterval time.Duration
	MaxRetries                int
	// InfoTTL and PowParamsTTL are how long replies of PoETs are cached.
	InfoTTL, PowParamsTTL time.Duration
	// These are for requests to certifiers.
	CertifierRetries                            int
	CertifierRetryDelay, CertifierMaxRetryDelay time.Duration
	// Registrations is how many identities register with a PoET at a time; default 64.
	Registrations int
	// PowWorkers is how many proofs of work are solved at a time; default half of the cores.
	PowWorkers int
}

// shortLayers is the layer duration below which a network gets the short defaults of tests.
const shortLayers = time.Minute

func (s *Smeshing) setDefaults(n *network.Params) {
	long := n.LayerDuration >= shortLayers
	or := func(v *time.Duration, slow, fast time.Duration) {
		switch {
		case *v > 0:
		case long:
			*v = slow
		default:
			*v = fast
		}
	}
	or(&s.RequestTimeout, n.Poet.RequestTimeout, n.Poet.RequestTimeout)
	or(&s.RequestTimeout, 10*time.Minute, 12*time.Second)
	or(&s.RetryDelay, 10*time.Second, time.Second)
	or(&s.RetryInterval, n.Hare3.PreroundDelay, time.Second)
	or(&s.InfoTTL, 5*time.Minute, time.Minute)
	or(&s.PowParamsTTL, 5*time.Minute, 10*time.Second)
	or(&s.CertifierRetryDelay, time.Second, time.Second)
	or(&s.CertifierMaxRetryDelay, 30*time.Second, 30*time.Second)
	count := func(v *int, def int) {
		if *v <= 0 {
			*v = def
		}
	}
	count(&s.MaxRetries, map[bool]int{true: 10, false: 3}[long])
	count(&s.CertifierRetries, 5)
	count(&s.Registrations, 64)
	count(&s.PowWorkers, max(1, runtime.GOMAXPROCS(0)/2))
}

// assembleSmeshing creates the Smesher and its PoET clients, if there is a PostProvider.
func (w *working) assembleSmeshing() error {
	if w.deps.PostProvider == nil {
		return nil
	}
	s, n := &w.cfg.Smeshing, &w.cfg.Network
	var err error
	w.poets, err = poets.New(w.cfg.PoETs, poets.Config{
		PhaseShift: n.Poet.PhaseShift, RequestTimeout: s.RequestTimeout,
		InfoTTL: s.InfoTTL, PowParamsTTL: s.PowParamsTTL, MaxRetries: s.MaxRetries, RetryDelay: s.RetryDelay,
		Certifier: poetclient.CertifierConfig{
			MaxRetries: s.CertifierRetries, RetryDelay: s.CertifierRetryDelay, MaxRetryDelay: s.CertifierMaxRetryDelay,
		},
		Registrations: int64(s.Registrations), PowWorkers: int64(s.PowWorkers),
	}, poets.Deps{
		Now: w.deps.Now, Store: w.storePoet, Certificates: smeshing.Certificates{DB: w.deps.DB},
		Downloaded: func(address, round string, leaves uint64) { w.smesher.Downloaded(address, round, leaves) },
	})
	if err != nil {
		return err
	}
	w.smesher, err = smeshing.New(smeshing.Config{
		Network: *n, Coinbase: w.cfg.Coinbase, InitKeys: s.InitKeys, Units: s.Units, RetryInterval: s.RetryInterval,
	}, smeshing.Deps{
		DB: w.deps.DB, PostProvider: w.deps.PostProvider, PostVerifier: w.postVerifier, Intake: w.intake, PoETs: w.poets,
		Sign: w.guard.Sign, Held: w.guard.Terms, Name: w.names.of, Clock: clock.Clock{Now: w.deps.Now, Timer: w.deps.Timer},
		Log: w.deps.Log, Registry: w.deps.Registry, NotifyOutbox: w.outbox.Notify, Synced: w.synced,
	})
	if err == nil && s.Off {
		w.smesher.Wait()
	}
	return err
}

// storePoet validates and stores a proof that this node downloaded from a PoET, like a fetched one.
func (w *working) storePoet(ctx context.Context, ref wire.PoetProofRef, encoded []byte) error {
	results, err := w.intake.Poets(ctx, []intake.PoetItem{{Ref: ref, Blob: encoded}})
	if err == nil {
		err = results[0]
	}
	return err
}

func (w *working) runSmeshing(ctx context.Context, group *errgroup.Group) {
	if w.smesher == nil {
		return
	}
	group.Go(func() error {
		defer w.poets.Close()
		return w.smesher.Run(ctx)
	})
	group.Go(func() error { return w.smesher.Regossip(ctx) })
}

// shares are the identities that this process should hold.
type shares struct {
	mu  sync.Mutex
	ids map[wire.NodeID]struct{}
}

// set returns which identities were added and removed.
func (s *shares) set(ids []wire.NodeID) (added, removed []wire.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := make(map[wire.NodeID]struct{}, len(ids))
	for _, id := range ids {
		next[id] = struct{}{}
		if _, ok := s.ids[id]; !ok {
			added = append(added, id)
		}
	}
	for id := range s.ids {
		if _, ok := next[id]; !ok {
			removed = append(removed, id)
		}
	}
	s.ids = next
	return added, removed
}

// share heartbeats, and acquires and resigns leases until this process holds its share of the
// identities. While signing is suspended, its share is empty.
func (w *working) share(ctx context.Context) error {
	keys := w.guard.All()
	if suspended, err := w.checkInstallation(ctx); err != nil {
		return err
	} else if suspended {
		keys = nil
	}
	shared, err := w.member.Heartbeat(ctx, keys)
	if err != nil {
		return err
	}
	added, removed := w.shares.set(shared)
	if len(removed) > 0 {
		if w.smesher != nil {
			w.smesher.End(removed)
		}
		if err := w.leases.Resign(ctx, leaseNames(removed)...); err != nil {
			return fmt.Errorf("resign leases of identities: %w", err)
		}
	}
	w.leases.Request(leaseNames(added)...)
	if len(added) > 0 {
		return w.leases.Renew(ctx)
	}
	return nil
}

func leaseNames(ids []wire.NodeID) []string {
	names := make([]string, len(ids))
	for i := range ids {
		names[i] = guard.LeaseName(ids[i])
	}
	return names
}

// runSharing calls share until ctx ends.
func (w *working) runSharing(ctx context.Context) error {
	tick := time.NewTicker(w.cfg.LeaseTTL / 5)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if err := w.share(ctx); err != nil && ctx.Err() == nil {
			w.deps.Log.Warn("sharing identities failed; retrying", "err", err)
		}
		if err := w.applySettings(ctx); err != nil && ctx.Err() == nil {
			w.deps.Log.Warn("updating smeshing settings failed; retrying", "err", err)
		}
	}
}

// supervised returns the identity whose key file is local.key; nil if there is none.
func (w *working) supervised() *wire.NodeID {
	for _, id := range w.guard.All() {
		if w.names.of(id) == keyfile.LocalName {
			return &id
		}
	}
	return nil
}

// keyNames are the names of key files by identity.
type keyNames struct {
	mu    sync.Mutex
	names map[wire.NodeID]string
}

func (k *keyNames) add(found []keyfile.Identity) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.names == nil {
		k.names = make(map[wire.NodeID]string)
	}
	for i := range found {
		k.names[found[i].Key.NodeID()] = found[i].Name
	}
}

func (k *keyNames) of(id wire.NodeID) string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.names[id]
}
