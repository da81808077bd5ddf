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
	info, infoErr := s.Info(ctx)
	hasCertifier := infoErr == nil && info.Certifier != nil
	if hasCertifier && s.storedCertificate(ctx, id, info.Certifier) == nil {
		_, err = s.certify(ctx, id, proof, info.Certifier)
	}
	return err
}

// storedCertificate returns an identity's certificate from a certifier, or nil if no valid one can be read.
func (s *Server) storedCertificate(
	ctx context.Context, id wire.NodeID, certifier *rest.CertifierInfo,
) *poet.SignedCertificate {
	c, ok, err := s.deps.Certificates.Load(ctx, id, s.name, certifier.Pubkey)
	if err != nil || !ok {
		return nil
	}
	if _, err := poet.VerifyCertificate(c, certifier.Pubkey, id[:], s.deps.Now()); err != nil {
		return nil
	}
	return &c
}

// certify requests a new certificate and stores it. If only storing fails, it returns the certificate with the error.
func (s *Server) certify(
	ctx context.Context, id wire.NodeID, proof CertifyRequest, certifier *rest.CertifierInfo,
) (*poet.SignedCertificate, error) {
	request, err := proof(ctx)
	if err != nil {
		return nil, fmt.Errorf("PoST proof for certifier: %w", err)
	}
	c, err := s.client.Certify(ctx, *certifier, request)
	if err != nil {
		return nil, fmt.Errorf("certifier: %w", err)
	}
	return &c, s.deps.Certificates.Save(ctx, id, s.name, certifier.Pubkey, c)
}
