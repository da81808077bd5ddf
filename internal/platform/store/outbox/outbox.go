package outbox

import (
	"context"
	"embed"
	"io/fs"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/tracing"
)

//go:embed sql/*.up.sql
var files embed.FS

// Part returns the migrations of the outbox table and of the feed, for store.Schema.Parts.
func Part() store.Part {
	sub, err := fs.Sub(files, "sql")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Part{Name: "outbox", Files: sub, Grants: grants}
}

// grants lets all services read the feed, and those with an outbox append to it.
const grants = `
GRANT USAGE ON SCHEMA events TO $reader;
GRANT SELECT ON ALL TABLES IN SCHEMA events TO $reader;
REVOKE ALL ON FUNCTION events.append FROM PUBLIC;
GRANT EXECUTE ON FUNCTION events.append TO $writer;`

// AddTx adds messages to the outbox of the schema that tx writes. Call Relay.Notify after
// the commit.
func AddTx(ctx context.Context, tx pgx.Tx, messages ...contract.Outgoing) error {
	if len(messages) == 0 {
		return nil
	}
	return store.Exec(ctx, tx, statement("add"),
		slicesx.Map(messages, func(m *contract.Outgoing) string { return m.Subject }),
		slicesx.Map(messages, func(m *contract.Outgoing) []byte {
			if m.Body == nil {
				return []byte{}
			}
			return m.Body
		}),
		tracing.Traceparent(ctx))
}

// DiscardTx deletes the messages that were not delivered yet.
func DiscardTx(ctx context.Context, tx pgx.Tx) error {
	return store.Exec(ctx, tx, statement("discard"))
}
