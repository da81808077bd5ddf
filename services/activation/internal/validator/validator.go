package validator

import (
	"context"
	"log/slog"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/attacks"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/config"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// Keys is what validation needs to know and report about local identities.
type Keys interface {
	// HasKey reports whether an identity is local.
	HasKey(wire.NodeID) bool
	// Witness halts local identities whose signatures another node made.
	Witness(context.Context, ...guard.Sighting) error
}

// Deps are the dependencies of a Validator. Received, Pow and Proving may be nil; they are described
// at activation.Deps.
type Deps struct {
	DB      *store.DB
	Bus     *bus.Conn
	Log     *slog.Logger
	Metrics *metrics.Metrics
	Now     func() time.Time
	Keys    Keys
	// Listening reports whether gossip is validated: the node has what ATXs build on.
	Listening func() bool
	// NotifyOutbox wakes the outbox relay.
	NotifyOutbox func()
	Received     func(wire.ATXID) (time.Time, bool)
	Pow          post.PowHasher
	Proving      func() bool
}

// Validator validates and stores ATXs, PoET proofs and malfeasance proofs. It is safe for concurrent use.
type Validator struct {
	cfg      *config.Config
	deps     Deps
	calendar atx.Calendar
	pow      *randomx.Lazy // nil if Deps.Pow is used
	posts    intake.CPU
	intake   *intake.Intake
}

// New returns a Validator; it does no I/O.
func New(cfg *config.Config, deps Deps) (*Validator, error) {
	v := &Validator{cfg: cfg, deps: deps, calendar: atx.CalendarOf(&cfg.Network)}
	pow := deps.Pow
	if pow == nil {
		const freeMemoryAfter = time.Minute
		v.pow = randomx.NewLazy(randomx.Config{
			Key: []byte(post.PowKey), VMs: cfg.Workers, InitCores: cfg.Workers, LargePages: true, Log: deps.Log,
		}, freeMemoryAfter)
		pow = v.pow
	}
	verifier, err := post.NewVerifier(atx.PostParams(&cfg.Network), verifying.Remembering(pow), cfg.Workers)
	if err != nil {
		return nil, err
	}
	pool := verifying.New(verifier, verifying.Config{
		Workers: cfg.Workers, MinWorkers: cfg.MinWorkers, Proving: deps.Proving,
		Verified: func(proofs int, took time.Duration) { deps.Metrics.Verified(metrics.Post, proofs, took) },
	})
	v.posts = intake.CPU{Verifier: verifier, Pool: pool, Seed: cfg.Seed}
	validity := atx.ValidityUnknown
	if cfg.SkipPosts {
		deps.Log.Warn("PoST proofs are not verified: any peer can claim any weight",
			"setting", "smeshing-opts-verifying-disable")
	} else if cfg.Network.Post.K3 >= cfg.Network.Post.K2 {
		validity = atx.ValidityValid // the sample of K3 labels is the whole proof
	}
	genesis := cfg.Network.Genesis.ID()
	v.intake = intake.New(deps.DB, intake.Config{
		Rules:        &atx.Rules{Params: atx.ParamsOf(&cfg.Network), Verifier: signing.NewVerifier(genesis[:])},
		PostVerifier: v.posts, IsLocal: deps.Keys.HasKey, Validity: validity, Metrics: deps.Metrics,
		Received: deps.Received, Stored: v.notifyFollowers, SkipPosts: cfg.SkipPosts,
		OnAccusationFlood: func(key wire.NodeID) { deps.Metrics.Attacks.Report(deps.Log, attacks.UnknownAccused, key) },
	})
	return v, nil
}

// Intake returns what validates and stores the objects that this node makes or downloads itself.
func (v *Validator) Intake() *intake.Intake { return v.intake }

// Posts returns the verifier of PoST proofs, whose cores all parts of the service share.
func (v *Validator) Posts() intake.CPU { return v.posts }

// Close waits for verifications in progress, and frees the memory of RandomX.
func (v *Validator) Close() {
	v.posts.Pool.Close()
	if v.pow != nil {
		v.pow.Close()
	}
}

// notifyFollowers publishes a best-effort notification of new rows and wakes the outbox. Followers
// that miss it poll.
func (v *Validator) notifyFollowers(atxs, malicious bool) {
	notify := func(feed string) {
		err := bus.Notify(v.deps.Bus, contract.NewRows(contract.ActivationService, feed), contract.None{})
		if err != nil {
			v.deps.Log.Debug("followers not notified", "feed", feed, "err", err)
		}
	}
	if atxs {
		notify(contract.FeedATXs)
	}
	if malicious {
		notify(contract.FeedMalicious)
	}
	v.deps.NotifyOutbox()
}
