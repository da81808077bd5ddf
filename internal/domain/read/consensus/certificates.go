package consensus

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of certificates.
var (
	certificatesSQL = statement("certificates")
	certificateSQL  = statement("certificate")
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
	rows, err := q.Query(ctx, certificatesSQL, int64(layer))
	if err != nil {
		return nil, fmt.Errorf("read certificates of layer %d: %w", layer, err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (c Certificate, err error) {
		var block []byte
		if err = row.Scan(&block, &c.Certified, &c.Valid); err == nil {
			c.Block = wire.BlockID(block)
		}
		return c, err
	})
	if err != nil {
		return nil, fmt.Errorf("read certificates of layer %d: %w", layer, err)
	}
	return out, nil
}

// CertificateBlob reads the bytes of a certificate; nil if there is none.
func CertificateBlob(ctx context.Context, q store.Querier, layer wire.LayerID, block wire.BlockID) ([]byte, error) {
	var blob []byte
	err := q.QueryRow(ctx, certificateSQL, int64(layer), block[:]).Scan(&blob)
	if err != nil && !store.NotFound(err) {
		return nil, fmt.Errorf("read certificate of layer %d: %w", layer, err)
	}
	return blob, nil
}
