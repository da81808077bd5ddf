package node_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// logIn connects as a role; as the database's owner if it is empty.
func logIn(t *testing.T, url, role string) *pgx.Conn {
	t.Helper()
	if role != "" {
		url = storetest.Services(t, url) + "&user=" + role
	}
	conn, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// A statement that only waits for a strong lock blocks all that come after it. Postgres requests some locks before
// it checks permissions.
func TestAttack_OtherRolesLockNoTableOfActivation(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, node.Schemas()...)
	rows, _ := logIn(t, url, "").Query(t.Context(), "SELECT tablename FROM pg_tables WHERE schemaname = 'activation'")
	tables, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(t, err)
	_, err = logIn(t, url, "").Exec(t.Context(),
		"BEGIN; LOCK activation."+strings.Join(tables, ", activation.")+" IN ROW EXCLUSIVE MODE")
	require.NoError(t, err)
	for _, schema := range []string{"reader", "consensus", "state", "gossip", "poet", "bootstrap"} {
		conn := logIn(t, url, store.WriterRole(schema))
		_, err = conn.Exec(t.Context(), "SET lock_timeout = '1s'")
		require.NoError(t, err)
		attacks := []string{"SELECT nextval('activation.outbox_id_seq')", "LOCK migration.lock IN ACCESS SHARE MODE"}
		for _, table := range tables {
			attacks = append(attacks, "SELECT FROM activation."+table+" FOR KEY SHARE",
				"LOCK activation."+table+" IN SHARE MODE")
		}
		for _, attack := range append(attacks,
			"TRUNCATE activation.lease", "REINDEX TABLE activation.lease", "ALTER TABLE activation.lease ADD n int",
			"CREATE RULE r AS ON INSERT TO activation.lease DO NOTHING",
			"CREATE TRIGGER t BEFORE INSERT ON activation.lease EXECUTE FUNCTION activation.lease_only_grows()",
			"CREATE TEMP TABLE t (name text REFERENCES activation.lease)",
		) {
			_, err := conn.Exec(t.Context(), "SELECT; "+attack) // LOCK needs a transaction
			assert.Equal(t, "42501", store.Code(err), "%s: %s: %v", schema, attack, err)
		}
	}
}

func TestAttack_AdvisoryLockDelaysNoMigration(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, node.Schemas()...)
	_, err := logIn(t, url, store.ReaderRole).Exec(t.Context(),
		"SELECT pg_advisory_lock(hashtextextended('smeshery migrate ' || current_database(), 0))")
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	require.NoError(t, store.Migrate(ctx, url, node.Schemas()...))
}
