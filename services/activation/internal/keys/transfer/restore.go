package transfer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// Restore adds the records, the progress and the options of identities from a backup, and halts these identities until
// Resume. It replaces only older coinbases. The caller stores the keys afterwards.
func (t Transfer) Restore(ctx context.Context, identities ...backup.Identity) error {
	all := make(map[wire.NodeID]*signing.Record, len(identities))
	for _, identity := range identities {
		if err := identity.Records.Check(t.Network); err != nil {
			return fmt.Errorf("identity %s: %w", identity.Name, err)
		}
		record := identity.Records.Record()
		if identity.Retired {
			record.Reason = signing.Superseded
		}
		all[identity.Records.Identity] = record
	}
	err := t.Guard.Restore(ctx, all, func(tx pgx.Tx) error {
		for _, identity := range identities {
			if err := t.restoreRows(ctx, tx, &identity); err != nil {
				return fmt.Errorf("identity %s: %w", identity.Name, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, identity := range identities {
		path := journal.ProgressFile(t.Keys, identity.Records.Identity)
		if err := atomicfile.Create(path, identity.Records.Backup, 0o600); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

func (t Transfer) restoreRows(ctx context.Context, tx pgx.Tx, identity *backup.Identity) error {
	if err := importTx(ctx, tx, &identity.Records); err != nil {
		return err
	}
	options := identity.Options
	if options == (backup.Options{}) {
		return nil
	}
	var coinbase *wire.Address
	if options.Coinbase != "" {
		parsed, err := address.Parse(t.Network.HRP, options.Coinbase)
		if err != nil {
			return fmt.Errorf("coinbase: %w", err)
		}
		coinbase = &parsed
	}
	return store.Exec(ctx, tx, statement("restore_options"), pgx.StrictNamedArgs{
		"node_id": identity.Records.Identity, "key_file": identity.Name,
		"units": options.Units, "coinbase": coinbase, "placement": options.Placement,
		"coinbase_changed": options.CoinbaseChanged,
	})
}
