package smeshing

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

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
	err = c.DB.QueryRow(ctx, statement("load_certificate"), id[:], address, certifier).Scan(&out.Data, &out.Signature)
	if errors.Is(err, pgx.ErrNoRows) {
		return out, false, nil
	}
	if err != nil {
		return out, false, fmt.Errorf("load certificate: %w", err)
	}
	return out, true, nil
}

// Save implements poets.Certificates.
func (c Certificates) Save(
	ctx context.Context, id wire.NodeID, address string, certifier []byte, cert poet.SignedCertificate,
) error {
	_, err := c.DB.Exec(ctx, statement("save_certificate"), id[:], address, certifier, cert.Data, cert.Signature)
	if err != nil {
		return fmt.Errorf("save certificate: %w", err)
	}
	return nil
}
