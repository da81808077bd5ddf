package activation

import (
	"context"
	"log/slog"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	tables "github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
	"github.com/smeshery/smeshery/services/activation/internal/keys/transfer"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
)

// Transfer exports, imports and resumes identities. The running service does that with the same type.
type Transfer = transfer.Transfer

// NewTransfer returns the Transfer of a stopped node. It uses Network, Identities and DatabaseDir of cfg. db connects
// as activation.
func NewTransfer(cfg *Config, db *store.DB, now func() time.Time) Transfer {
	unregistered := metrics.New(nil)
	g := guard.New(guard.Config{Network: cfg.Network, Keys: cfg.Identities, DatabaseDir: cfg.DatabaseDir},
		guard.Deps{DB: db, Log: slog.New(slog.DiscardHandler), Metrics: unregistered, Now: now})
	return Transfer{DB: db, Guard: g, Network: &cfg.Network, Keys: cfg.Identities}
}

// RecordGenerated notes in a directory of keys that keys have just been generated; call it before their files are
// stored. Unlike keys that are copied there, they sign without listening first.
func RecordGenerated(ctx context.Context, dir string, files ...keyfile.Identity) error {
	if len(files) == 0 {
		return nil
	}
	ids := slicesx.Map(files, func(f *keyfile.Identity) wire.NodeID { return f.Key.NodeID() })
	return journal.New(dir).Generated(ctx, ids...)
}

// CheckJournal refuses a directory of keys whose signing records have the format of another release. It writes nothing.
func CheckJournal(dir string) error { return journal.New(dir).CheckVersion() }

// Audit is contract.Audit for commands that change a stopped node. db connects as activation.
func Audit(ctx context.Context, db *store.DB, r contract.AuditRequest) (id int64, err error) {
	return tables.InsertAction(ctx, db, r)
}

// ForgetPlace is a statement after which a database counts as a copy. Without it, one that is put aside and brought
// back would vouch for its outdated signing records.
const ForgetPlace = `DO $$ BEGIN
	DELETE FROM activation.signing_database;
EXCEPTION WHEN undefined_table THEN NULL; END $$`
