package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// prepare initializes the data, and makes the initial PoST proof (spec 04 §5.3). It requires a
// post-service only when there is something to prove: some are started when PostInfoService reports
// that.
func (w *worker) prepare(ctx context.Context) error {
	st, err := w.scheduleState(ctx)
	if err != nil {
		return err
	}
	w.follow(w.cfg.Schedules.Next(&st)) // its registrations decide how urgent its data is
	options, err := read.OptionsOf(ctx, w.deps.DB, w.id)
	if err != nil {
		return err
	}
	w.hasUnits = options.Units > 0
	if !w.remote() {
		if err := w.data(ctx); err != nil {
			return err
		}
	}
	rows, err := w.stored.load(ctx)
	if err != nil {
		return err
	}
	if rows.initial != nil || rows.challenge != nil {
		return nil
	}
	if err := w.waitSynced(ctx); err != nil {
		return err
	}
	known, err := w.stored.previous(ctx)
	switch {
	case errors.Is(err, errAwaited): // it has an ATX, which an attempt restores or waits for
		return nil
	case err != nil || known != nil:
		return err
	}
	return w.initialPost(ctx)
}

// data initializes the identity's data unless there is some.
func (w *worker) data(ctx context.Context) error {
	_, ok, err := w.deps.PostProvider.Info(ctx, w.id)
	if err == nil && !ok {
		// Only the network knows whether a key that is new here had data. What was begun here resumes at once.
		if _, _, err = w.stored.storedSetup(ctx); errors.Is(err, pgx.ErrNoRows) {
			if err = w.waitSynced(ctx); err == nil {
				_, ok, err = w.deps.PostProvider.Info(ctx, w.id)
			}
		}
	}
	switch {
	case err != nil:
		return fmt.Errorf("PoST data: %w", err)
	case ok:
		return nil
	}
	if never, err := w.neverHadData(ctx); err != nil || !never {
		return err
	}
	return w.initialize(ctx)
}

func (w *worker) initialize(ctx context.Context) error {
	setup, complete, err := w.setup(ctx)
	if err != nil {
		return err
	}
	// The identity's ATXs decide, whatever was stored before they arrived.
	if bound, err := w.stored.commitment(ctx); err == nil {
		setup.Commitment = bound
	} else if !errors.Is(err, pgx.ErrNoRows) {
		return err
	}
	setup.Registration = w.times().RoundStart(w.calendar.EpochAt(w.now()) + 1)
	w.status.setStep(ctx, read.StepInit, 0, time.Time{})
	if !complete {
		w.status.emit(ctx, "init", &events.InitStart{Node: w.id, Commitment: setup.Commitment})
	}
	if _, err = w.deps.PostProvider.Initialize(ctx, setup); err != nil {
		if ctx.Err() == nil {
			w.status.emit(ctx, fmt.Sprintf("init/%d", w.now().UnixNano()), &events.InitFailed{
				Node: w.id, Commitment: setup.Commitment, Error: err.Error(),
			})
		}
		return fmt.Errorf("initialize: %w", err)
	}
	if complete {
		return nil
	}
	return w.stored.tx(ctx, "initialized", func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("complete_setup"), w.id); err != nil {
			return err
		}
		return w.emitTx(ctx, tx, "init", &events.InitComplete{Node: w.id})
	})
}

// setup returns the stored options of the identity's data, or stores new ones. A size that an
// operator sets replaces the stored one. The queue changes the size of complete data.
func (w *worker) setup(ctx context.Context) (PostSetup, bool, error) {
	options := w.dataOptionsFor(w.id)
	setup, complete, err := w.stored.storedSetup(ctx)
	setup.Dir = options.Dir
	setup.MaxFileSize = options.MaxFileSize
	if err == nil && !w.hasUnits && options.Units > 0 && options.Units != setup.Units {
		setup.Units = options.Units
		return setup, false, w.stored.tx(ctx, "units", func(tx pgx.Tx) error {
			return store.Exec(ctx, tx, statement("resize_setup"), w.id, setup.Units)
		})
	}
	if err == nil || !errors.Is(err, pgx.ErrNoRows) {
		return setup, complete, err
	}
	setup = PostSetup{Node: w.id, DataOptions: options}
	if setup.Commitment, err = w.chooseCommitment(ctx); err != nil {
		return setup, false, err
	}
	own, err := read.OptionsOf(ctx, w.deps.DB, w.id) // only now: syncing may have taken days
	if err != nil {
		return setup, false, err
	}
	setup.Units = cmp.Or(own.Units, options.Units, w.cfg.Units)
	return setup, false, w.stored.tx(ctx, "commitment", func(tx pgx.Tx) error {
		return store.Exec(ctx, tx, statement("insert_setup"), w.id, setup.Commitment, setup.Units)
	})
}

func (s *progressStore) storedSetup(ctx context.Context) (setup PostSetup, complete bool, err error) {
	setup, err = store.Query[PostSetup](ctx, s.deps.DB, statement("setup"), s.id).Into(func(p *PostSetup) []any {
		return []any{&p.Commitment, &p.Units, &complete}
	}).One()
	setup.Node = s.id
	return setup, complete, err
}

// chooseCommitment returns the ATX that new data is bound to (spec 04 §6.5).
func (w *worker) chooseCommitment(ctx context.Context) (wire.ATXID, error) {
	if err := w.waitSynced(ctx); err != nil {
		return wire.ATXID{}, err
	}
	known, err := w.stored.previous(ctx)
	if err != nil {
		return wire.ATXID{}, err
	}
	if known != nil {
		return w.stored.commitment(ctx)
	}
	found, err := w.search.find(ctx, w.Smesher, searchKey{commitment: true, limit: w.times().EpochAt(w.now())},
		wire.NodeID{}, time.Time{})
	if err != nil || found == nil {
		return w.cfg.Network.Genesis.GoldenATX(), err
	}
	return found.ID, nil
}

// commitment returns that of the identity's ATXs.
func (s *progressStore) commitment(ctx context.Context) (wire.ATXID, error) {
	return store.Query[wire.ATXID](ctx, s.deps.DB, statement("commitment"), s.id).One()
}

// initialPost has no deadline: no epoch waits for the proof, which may take days.
func (w *worker) initialPost(ctx context.Context) error {
	w.status.setStep(ctx, read.StepInitialPost, 0, time.Time{})
	proof, err := w.provePost(ctx, wire.Hash32{}, time.Time{}, time.Time{})
	if err != nil {
		return err
	}
	i := proof.Info
	return w.stored.tx(ctx, "initial post", func(tx pgx.Tx) error {
		return w.stored.insertInitial(ctx, tx, &initialPost{
			Post: proof.Post, Units: i.Units, Commitment: i.Commitment, VRFNonce: *i.Nonce,
		})
	})
}

func (s *progressStore) insertInitial(ctx context.Context, tx pgx.Tx, p *initialPost) error {
	return store.Exec(ctx, tx, statement("insert_initial_post"), s.id, p.Post.Nonce, p.Post.Indices, p.Post.Pow,
		p.Challenge, p.Units, p.Commitment, p.VRFNonce)
}

// checkInitial reports whether the initial PoST proof is valid for the data as it is now.
func (w *worker) checkInitial(ctx context.Context, p *wire.PostV1, commitment wire.ATXID, units uint32) (bool, error) {
	return w.valid(ctx, p, post.Statement{NodeID: w.id, CommitmentATX: commitment, NumUnits: units})
}

func (w *worker) valid(ctx context.Context, p *wire.PostV1, about post.Statement) (bool, error) {
	found, errs := w.deps.PostVerifier.Posts(ctx, verifying.Local, []atx.PostCheck{
		{Statement: about, Post: p, All: true},
	})
	return found[0].Valid, errs[0]
}

// errNothingToCertify: the identity has no PoST proof yet.
var errNothingToCertify = errors.New("no PoST proof to certify")

// postToCertify returns the proof for certifiers: the stored one, or that of the identity's last ATX.
func (s *progressStore) postToCertify(ctx context.Context) (*initialPost, error) {
	if p, err := s.initialPost(ctx); p != nil || err != nil {
		return p, err
	}
	p, err := s.lastPost(ctx)
	if err != nil {
		return nil, err
	}
	return p, s.tx(ctx, "certified post", func(tx pgx.Tx) error { return s.insertInitial(ctx, tx, p) })
}

func (s *progressStore) lastPost(ctx context.Context) (*initialPost, error) {
	last, err := s.previous(ctx)
	if err != nil {
		return nil, err
	}
	if last == nil {
		return nil, errNothingToCertify
	}
	blob, err := store.Query[[]byte](ctx, s.deps.DB, statement("atx_blob"), last.ID).One()
	if err != nil {
		return nil, err
	}
	commitment, err := s.commitment(ctx)
	if err != nil {
		return nil, err
	}
	p := &initialPost{Commitment: commitment, VRFNonce: last.VRFNonce}
	m, err := atx.Decode(blob, s.cfg.Network.ATXVersions)
	switch {
	case err != nil || len(blob) == 0:
		return nil, errNothingToCertify
	case m.V1 != nil && m.V1.NIPost != nil && m.V1.NIPost.Post != nil && m.V1.NIPost.PostMetadata != nil:
		p.Post = *m.V1.NIPost.Post
		p.Units = m.V1.NumUnits
		p.Challenge = wire.Hash32(m.V1.NIPost.PostMetadata.PoetRef())
	case m.V2 != nil && len(m.V2.NiPosts) > 0 && len(m.V2.NiPosts[0].Posts) > 0:
		first := &m.V2.NiPosts[0]
		p.Post, p.Units, p.Challenge = first.Posts[0].Post, first.Posts[0].NumUnits, wire.Hash32(first.Challenge)
	default:
		return nil, errNothingToCertify
	}
	return p, nil
}
