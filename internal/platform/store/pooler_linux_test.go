package store_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// startPgBouncer returns the address of a pooler in front of a database, which it names as its modes.
func startPgBouncer(t *testing.T, url, authentication string) string {
	to, err := pgconn.ParseConfig(url)
	require.NoError(t, err)
	address := porttest.Reserve(t)
	_, port, _ := strings.Cut(address, ":")
	dir, err := os.MkdirTemp("", "pgbouncer") // which another user can enter
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	settings := "[databases]\n"
	for _, mode := range []string{"session", "transaction", "statement"} {
		settings += fmt.Sprintf("%s = host=%s dbname=%s pool_mode=%[1]s\n", mode, to.Host, to.Database)
	}
	settings += "[pgbouncer]\nlisten_addr = 127.0.0.1\nunix_socket_dir =\nauth_file = users\n" +
		"auth_type = " + authentication + "\nlisten_port = " + port + "\n"
	users := `"smeshery" "right"` + "\n" + `"smeshery_activation" ""` + "\n"
	require.NoError(t, errors.Join(os.Chmod(dir, 0o755), os.WriteFile(dir+"/settings", []byte(settings), 0o644),
		os.WriteFile(dir+"/users", []byte(users), 0o644)))
	cmd := exec.CommandContext(t.Context(), "/usr/sbin/pgbouncer", "settings")
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = dir, t.Output(), &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if os.Geteuid() == 0 {
		socket, err := os.Stat(to.Host)
		require.NoError(t, err)
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: socket.Sys().(*syscall.Stat_t).Uid}
	}
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	require.Eventually(t, func() bool {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		return err == nil && conn.Close() == nil
	}, 20*time.Second, 10*time.Millisecond)
	return address
}

func TestPgBouncer_OnlyInSessionMode(t *testing.T) {
	needs.Programs(t, "/usr/sbin/pgbouncer")
	url := "postgres://" + startPgBouncer(t, storetest.URL(t), "trust") + "/"
	require.NoError(t, store.Migrate(t.Context(), url+"session?user=smeshery", leased))
	db := openPool(t, store.Config{URL: url + "session?target_session_attrs=read-write", Schema: leased.Name})
	for range 3 { // later connections get the sessions of earlier ones
		_, err := db.Exec(t.Context(), "UPDATE lease SET term = $1", 1)
		require.NoError(t, err)
		db.Reset()
	}
	for _, mode := range []string{"transaction", "statement"} {
		_, err := store.Open(t.Context(), store.Config{URL: url + mode, Schema: leased.Name})
		require.ErrorIs(t, err, store.ErrPooler, mode)
		require.ErrorIs(t, store.Migrate(t.Context(), url+mode+"?user=smeshery", leased), store.ErrPooler, mode)
	}
}

func TestPgBouncer_RefusesAPassword(t *testing.T) {
	needs.Programs(t, "/usr/sbin/pgbouncer")
	for _, method := range []string{"md5", "scram-sha-256"} {
		address := startPgBouncer(t, storetest.URL(t), method)
		_, err := pgconn.Connect(t.Context(), "postgres://smeshery:wrong@"+address+"/session")
		requireRefused(t, err)
		_, err = pgconn.Connect(t.Context(), "postgres://smeshery:right@"+address+"/unknown")
		require.Error(t, err)
		require.False(t, store.LoginRefused(err), "%v", err)
	}
}
