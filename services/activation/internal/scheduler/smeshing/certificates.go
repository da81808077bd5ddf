package smeshing

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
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
