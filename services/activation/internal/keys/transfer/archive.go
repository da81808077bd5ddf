package transfer

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// archivedRow is what a backup takes from the database for one identity.
type archivedRow struct {
	id       wire.NodeID
	reason   signing.Reason
	marks    []byte
	options  backup.Options
	coinbase *wire.Address
	progress *records.Progress
}

func (r *archivedRow) columns() store.Columns {
	return store.Columns{
		"node_id":   &r.id,
		"reason":    &r.reason,
		"marks":     &r.marks,
		"units":     &r.options.Units,
		"coinbase":  &r.coinbase,
		"placement": &r.options.Placement,
		"schedule":  &r.options.Schedule,
		"progress":  &r.progress,

		"coinbase_changed": &r.options.CoinbaseChanged,
	}
}

// Archive returns a backup of some keys. It locks nothing, and their identities go on signing.
func (t Transfer) Archive(ctx context.Context, files []keyfile.Identity, now time.Time) (*backup.Archive, error) {
	ids := slicesx.Map(files, func(f *keyfile.Identity) wire.NodeID { return f.Key.NodeID() })
	rows, err := store.Query[archivedRow](ctx, t.DB, statement("archive"), ids).IntoNamed((*archivedRow).columns).All()
	if err != nil {
		return nil, fmt.Errorf("read identities: %w", err)
	}
	histories, err := read.TagHistories(ctx, t.DB, ids)
	if err != nil {
		return nil, fmt.Errorf("read tags: %w", err)
	}
	archive := &backup.Archive{Version: backup.Version, Created: now.UTC()}
	for i, file := range files {
		row := &rows[i]
		doc, err := t.staleDocument(row, now)
		if err != nil {
			return nil, fmt.Errorf("identity %s: %w", file.Name, err)
		}
		doc.Tags = histories[row.id]
		if row.coinbase != nil {
			row.options.Coinbase = address.Text(t.Network.HRP, *row.coinbase)
		}
		archive.Identities = append(archive.Identities, backup.Identity{
			Name: file.Name, Key: &backup.Key{Key: file.Key}, Retired: row.reason.State() == signing.Retired,
			Options: row.options, Records: *doc,
		})
	}
	archive.Coinbase, err = t.archiveCoinbase(ctx)
	return archive, err
}

// staleDocument reads the file of the progress after the row. An ATX is in that file before it is signed, so a record
// never names an ATX that is newer than the file of the replica that has signed it.
func (t Transfer) staleDocument(row *archivedRow, now time.Time) (*records.Document, error) {
	record, err := signing.DecodeRecord(row.reason, 0, row.marks)
	if err != nil {
		return nil, err
	}
	doc := records.New(t.Network, row.id, now)
	doc.Stale = true
	doc.SetRecord(&record)
	doc.Progress = row.progress
	progress, err := t.readProgressFile(row.id)
	if progress != nil {
		doc.Backup = progress
	}
	return doc, err
}
