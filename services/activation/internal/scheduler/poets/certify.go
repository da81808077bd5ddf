package poets

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Certificates stores certificates by identity and certifier.
type Certificates interface {
	// Load returns a certificate for use at a PoET; false if there is none.
	Load(ctx context.Context, id wire.NodeID, address string, certifier []byte) (poet.SignedCertificate, bool, error)
	// Save replaces the certificate that the identity had for the PoET, unless another PoET uses it.
	Save(ctx context.Context, id wire.NodeID, address string, certifier []byte, c poet.SignedCertificate) error
}

// CertifyRequest returns an identity's PoST proof for certifiers, or an error if there is none yet.
type CertifyRequest func(context.Context) (*rest.CertifyRequest, error)

// Certify gets and stores a certificate ahead of a registration, if the PoET names a certifier and no valid
// one is stored (spec 04 §5.4). A failure of the PoET itself is no error: the registration reports it.
func (s *Server) Certify(ctx context.Context, id wire.NodeID, proof CertifyRequest) (err error) {
	if info, failed := s.Info(ctx); failed == nil && info.Certifier != nil && s.stored(ctx, id, info.Certifier) == nil {
		_, err = s.certify(ctx, id, proof, info.Certifier)
	}
	return err
}

// stored returns nil if no valid certificate can be read.
func (s *Server) stored(ctx context.Context, id wire.NodeID, at *rest.CertifierInfo) *poet.SignedCertificate {
	c, ok, err := s.deps.Certificates.Load(ctx, id, s.name, at.Pubkey)
	if err != nil || !ok {
		return nil
	}
	if _, err := poet.VerifyCertificate(c, at.Pubkey, id[:], s.deps.Now()); err != nil {
		return nil
	}
	return &c
}

// certify also returns a certificate that could not be stored.
func (s *Server) certify(
	ctx context.Context, id wire.NodeID, proof CertifyRequest, at *rest.CertifierInfo,
) (*poet.SignedCertificate, error) {
	request, err := proof(ctx)
	if err != nil {
		return nil, fmt.Errorf("PoST proof for certifier: %w", err)
	}
	c, err := s.client.Certify(ctx, *at, request)
	if err != nil {
		return nil, fmt.Errorf("certifier: %w", err)
	}
	return &c, s.deps.Certificates.Save(ctx, id, s.name, at.Pubkey, c)
}
