package store_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// Managed servers have no superuser, and `smeshery identity resume` must work there.
func TestMigrate_OwnerCanActAsServices(t *testing.T) {
	needs.Time(t)
	server := storetest.Server(t, t.TempDir(), map[string]string{"fsync": "off"}) // roles belong to a whole server
	url := server.URL(server.Database())
	admin, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	defer admin.Close(t.Context())
	_, err = admin.Exec(t.Context(),
		"CREATE ROLE owner LOGIN CREATEROLE; ALTER DATABASE "+server.Database()+" OWNER TO owner")
	require.NoError(t, err)

	owner := storetest.Services(t, url) + "&user=owner"
	require.NoError(t, store.Migrate(t.Context(), owner, store.Schema{Name: "guarded"}))
	for _, cfg := range []store.Config{{URL: owner, Schema: "guarded"}, {URL: owner, ReadOnly: true}} {
		cfg.AllowSuperuser = true
		db, err := store.Open(t.Context(), cfg)
		require.NoError(t, err)
		db.Close()

		cfg.AllowSuperuser = false
		_, err = store.Open(t.Context(), cfg)
		require.ErrorIs(t, err, store.ErrSuperuser, "services must not log in as the owner")
	}
}
