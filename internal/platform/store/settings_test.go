package store_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func requireSettings(t *testing.T, q store.Querier, expected map[string]string) {
	t.Helper()
	for name, value := range expected {
		got, err := store.Query[string](t.Context(), q, "SELECT current_setting($1)", name).One()
		require.NoError(t, err)
		require.Equal(t, value, got, name)
	}
}

func TestSessions_SetWhatTheyNeedAndHonourTheUser(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, alpha)
	admin := storetest.Open(t, url, "")
	database := "DATABASE " + admin.Config().ConnConfig.Database
	alter := func(object string, settings ...string) {
		for _, setting := range settings {
			require.NoError(t, store.Exec(t.Context(), admin, "ALTER "+object+" SET "+setting))
		}
	}
	alter(database, "default_transaction_isolation = serializable", "synchronous_commit = off", "jit = on",
		"statement_timeout = '1min'", "lock_timeout = '1min'", "idle_session_timeout = '1min'", "work_mem = '5MB'",
		"idle_in_transaction_session_timeout = '1min'", "search_path = other", "timezone = 9", "datestyle = German")
	conn, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	for _, q := range []store.Querier{conn, storetest.Open(t, url, alpha.Name)} {
		requireSettings(t, q, map[string]string{
			"transaction_isolation": "read committed", "synchronous_commit": "on", "jit": "off",
			"statement_timeout": "0", "lock_timeout": "0", "idle_session_timeout": "0", "work_mem": "5MB",
			"idle_in_transaction_session_timeout": "0", "timezone": "UTC", "datestyle": "ISO, MDY",
		})
	}

	alter(database, "synchronous_commit = remote_apply")
	alter("ROLE smeshery_alpha IN "+database, "lock_timeout = '2h'")
	url += "&statement_timeout=1h&options=-c%20jit%3Don&default_transaction_isolation=serializable"
	requireSettings(t, storetest.Open(t, url, alpha.Name), map[string]string{
		"synchronous_commit": "remote_apply", "lock_timeout": "2h", "statement_timeout": "1h", "jit": "on",
		"transaction_isolation": "read committed", "search_path": "alpha",
	})
}

func TestOpen_HonoursTheParametersOfTheURL(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t)
	for parameters, size := range map[string]int{
		"": 2, "&pool_max_conns=1": 1, "&pool_max_conns=30": 30, "&pool_min_conns=3": 3,
	} {
		db := openPool(t, store.Config{URL: url + parameters, MaxConns: 2})
		require.EqualValues(t, size, db.Stat().MaxConns(), parameters)
	}
	conn, err := store.Connect(t.Context(), url+"&pool_max_conns=30&connect_timeout=40")
	require.NoError(t, err, "a command takes the URL of the services")
	defer conn.Close(t.Context())
	require.Equal(t, 40*time.Second, conn.Config().ConnectTimeout)
}
