package smeshing

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// Certificates implements poets.Certificates on the table of that name.
type Certificates struct{ DB *store.DB }

// Load implements poets.Certificates.
func (c Certificates) Load(
	ctx context.Context, id wire.NodeID, address string, certifier []byte,
) (out poet.SignedCertificate, ok bool, err error) {
	return store.Query[poet.SignedCertificate](ctx, c.DB, statement("load_certificate"), id, address, certifier).
		Into(func(s *poet.SignedCertificate) []any { return []any{&s.Data, &s.Signature} }).Find()
}

// Save implements poets.Certificates.
func (c Certificates) Save(
	ctx context.Context, id wire.NodeID, address string, certifier []byte, cert poet.SignedCertificate,
) error {
	return store.Exec(ctx, c.DB, statement("save_certificate"), id, address, certifier, cert.Data, cert.Signature)
}

// certify gets certificates from the certifiers of the schedule's PoETs, in the group. A registration without one
// requests it again, or uses a proof of work.
func (w *worker) certify(ctx context.Context, group *actor.Group) {
	request := w.certifyRequest(nil)
	for _, server := range w.poets(nil) {
		group.Spawn(func() {
			if err := server.Certify(ctx, w.id, request); err != nil && ctx.Err() == nil {
				w.log.Warn("PoET certificate not available", "poet", server.Name(), "err", fmt.Sprintf("%.500s", err))
			}
		})
	}
}

// certifyRequest returns a function for the proof that certifiers get. It reads the proof once, unless it is known.
func (w *worker) certifyRequest(known *initialPost) poets.CertifyRequest {
	var cached shared.Value[*initialPost]
	return func(ctx context.Context) (*rest.CertifyRequest, error) {
		p, err := cached.Get(ctx, w.now, shared.Forever, func(ctx context.Context) (*initialPost, error) {
			if known != nil {
				return known, nil
			}
			return w.stored.postToCertify(ctx)
		})
		if err != nil {
			return nil, err
		}
		return &rest.CertifyRequest{
			Post: p.Post, NodeID: w.id, CommitmentATX: p.Commitment, Challenge: p.Challenge[:], NumUnits: p.Units,
		}, nil
	}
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
