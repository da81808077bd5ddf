package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Certificate is an output of hare, or a certificate for one.
type Certificate struct {
	Block wire.BlockID
	// Certified is set if there is a certificate.
	Certified bool
	Valid     bool
}

// Certificates reads the certificates and outputs of a layer, ascending by block.
func Certificates(ctx context.Context, q store.Querier, layer wire.LayerID) ([]Certificate, error) {
	return store.Query[Certificate](ctx, q, statement("certificates"), layer).All()
}

// CertificateBlob reads the bytes of a certificate; nil if there is none.
func CertificateBlob(ctx context.Context, q store.Querier, layer wire.LayerID, block wire.BlockID) ([]byte, error) {
	return store.Query[[]byte](ctx, q, statement("certificate"), layer, block).OrZero()
}
