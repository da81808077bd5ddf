package smeshing

import (
	"cmp"
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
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
	return store.Exec(ctx, c.DB, statement("save_certificate"), pgx.StrictNamedArgs{
		"node_id":   id,
		"poet":      address,
		"certifier": certifier,
		"data":      cert.Data,
		"signature": cert.Signature,
	})
}

// prefetchCertificates starts a goroutine in the group for each PoET, which gets a certificate from its certifier. A
// failure is only logged: the registration requests the certificate again, or uses a proof of work.
func (w *worker) prefetchCertificates(ctx context.Context, group *actor.Group) {
	request := w.certifyRequest(nil)
	for _, server := range w.poets(nil) {
		group.Spawn(func() {
			if err := server.Certify(ctx, w.id, request); err != nil && ctx.Err() == nil {
				w.log.Warn("PoET certificate not available", "poet", server.Name(), "err", telemetry.Shortened(err))
			}
		})
	}
}

// certifyRequest returns a function that builds the request to a certifier. If known is nil, that function loads the
// PoST proof when it is first called, and caches it.
func (w *worker) certifyRequest(known *initialPost) poets.CertifyRequest {
	load := func(ctx context.Context) (*initialPost, error) {
		if known != nil {
			return known, nil
		}
		return w.store.postToCertify(ctx)
	}
	var cached shared.Value[*initialPost]
	return func(ctx context.Context) (*rest.CertifyRequest, error) {
		proof, err := cached.Get(ctx, w.now, shared.Forever, load)
		if err != nil {
			return nil, err
		}
		return &rest.CertifyRequest{
			NodeID:        w.id,
			Post:          proof.Post,
			CommitmentATX: proof.Commitment,
			Challenge:     proof.Challenge[:],
			NumUnits:      proof.Units,
		}, nil
	}
}

// errNothingToCertify means that the identity has no PoST proof yet.
var errNothingToCertify = errors.New("no PoST proof to certify")

// postToCertify returns the PoST proof for certifiers. An imported identity may have no initial proof. The proof in its
// last ATX is then stored in that place.
func (s *progressStore) postToCertify(ctx context.Context) (*initialPost, error) {
	proof, err := s.initialPost(ctx)
	if err != nil || proof != nil {
		return proof, err
	}
	if proof, err = s.postOfLastATX(ctx); err != nil {
		return nil, err
	}
	err = s.fencedTx(ctx, "certified post", func(tx pgx.Tx) error { return s.insertInitialPost(ctx, tx, proof) })
	return proof, err
}

// postOfLastATX returns the PoST proof in the identity's last ATX, or errNothingToCertify.
func (s *progressStore) postOfLastATX(ctx context.Context) (*initialPost, error) {
	last, err := s.previousATX(ctx)
	if err != nil {
		return nil, err
	}
	if last == nil {
		return nil, errNothingToCertify
	}
	blob, err := s.atxBlob(ctx, last.ID)
	if err != nil {
		return nil, err
	}
	commitment, err := s.publishedCommitment(ctx)
	if err != nil {
		return nil, err
	}
	decoded, err := atx.Decode(blob, s.cfg.Network.ATXVersions)
	if err != nil || len(blob) == 0 {
		return nil, errNothingToCertify
	}
	proof := cmp.Or(postInV1(decoded.V1), postInV2(decoded.V2))
	if proof == nil {
		return nil, errNothingToCertify
	}
	proof.Commitment = commitment
	proof.VRFNonce = last.VRFNonce
	return proof, nil
}

// postInV1 returns the PoST proof in an ATX of version 1, or nil if there is no such ATX or proof.
func postInV1(v1 *wire.ActivationTxV1) *initialPost {
	if v1 == nil || v1.NIPost == nil {
		return nil
	}
	proofs := v1.NIPost
	if proofs.Post == nil || proofs.PostMetadata == nil {
		return nil
	}
	return &initialPost{Post: *proofs.Post, Units: v1.NumUnits, Challenge: wire.Hash32(proofs.PostMetadata.PoetRef())}
}

// postInV2 returns the first PoST proof in an ATX of version 2, or nil if there is no such ATX or proof.
func postInV2(v2 *wire.ActivationTxV2) *initialPost {
	if v2 == nil || len(v2.NiPosts) == 0 {
		return nil
	}
	proofs := &v2.NiPosts[0]
	if len(proofs.Posts) == 0 {
		return nil
	}
	first := &proofs.Posts[0]
	return &initialPost{Post: first.Post, Units: first.NumUnits, Challenge: wire.Hash32(proofs.Challenge)}
}
