package rotation

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// connectionLifetime replaces the hour after which a service needs its credentials again.
const connectionLifetime = 15 * time.Second

const accessRules = `local all,replication all trust
host replication all 127.0.0.0/8 trust
hostssl all all 127.0.0.0/8 scram-sha-256 clientcert=verify-ca`

func (n *node) securePostgres(t *testing.T) {
	n.postgres = n.newCertificates(t)
	n.installPostgresCertificates(t)
	n.ReloadDatabases(func(dataDir string) {
		n.shell(t, `echo "$2" > "$1/pg_hba.conf"`, dataDir, accessRules)
		n.shell(t, `echo "$2" >> "$1/postgresql.conf"`, dataDir, "ssl = on\nssl_ca_file = 'ca.crt'")
	})
	n.shell(t, `smeshery node migrate --database "$1" --passfile smeshery.pass`, n.OwnerURL())
	require.NoError(t, n.loginToPostgres(n.postgres, "smeshery.pass"))
	n.DatabaseParameters = fmt.Sprintf("%s&pool_max_conn_lifetime=%v&pool_health_check_period=1s",
		n.postgresParameters(n.postgres, "smeshery.pass"), connectionLifetime)
}

func (n *node) postgresParameters(c certificates, passfile string) string {
	return fmt.Sprintf("passfile=%s&sslmode=verify-full&sslrootcert=%s&sslcert=%[3]s&sslkey=%[3]s",
		n.file(passfile), c.file("ca.crt"), c.file("client.pem"))
}

func (n *node) installPostgresCertificates(t *testing.T) {
	n.ReloadDatabases(func(dataDir string) {
		n.shell(t, `cd "$1"; install -m 600 -o "$(stat -c %u "$2")" ca.crt server.crt server.key "$2"`,
			string(n.postgres), dataDir)
	})
}

func (n *node) loginToPostgres(c certificates, passfile string) error {
	return n.loginAs("smeshery_reader", c, passfile)
}

func (n *node) loginAs(role string, c certificates, passfile string) error {
	conn, err := pgx.Connect(n.t.Context(), n.DatabaseURL(n.postgresParameters(c, passfile)+"&user="+role))
	if err != nil {
		return err
	}
	return conn.Close(n.t.Context())
}

// awaitNewSessions returns when the node has replaced all its sessions, so that it has worked with the current files.
func (n *node) awaitNewSessions(t *testing.T) {
	const older = `pg_stat_activity
		WHERE backend_type = 'client backend' AND client_addr IS NOT NULL AND backend_start < $1`
	now := time.Now()
	assert.Positive(t, n.Count(older, now))
	renewed := harness.Within(2*connectionLifetime, poll, func() bool { return n.Count(older, now) == 0 })
	assert.True(t, renewed, "%d sessions were not renewed", n.Count(older, now))
}

func (n *node) rotatePasswords(t *testing.T) {
	n.shell(t, `cp smeshery.pass old.pass
		cut -d: -f1-4 smeshery.pass | while read -r login; do echo "$login:$(openssl rand -hex 24)"; done > new.pass
		cat new.pass >> smeshery.pass`)
	n.awaitNewSessions(t)
	printed := n.shell(t, `smeshery node migrate --database "$1" --passfile new.pass`, n.OwnerURL())
	assert.Contains(t, printed, "services log in with the passwords in new.pass")
	n.awaitNewSessions(t)
	n.shell(t, `mv new.pass smeshery.pass`)
	for role := range strings.FieldsSeq(n.shell(t, `cut -d: -f4 old.pass`)) {
		assert.NoError(t, n.loginAs(role, n.postgres, "smeshery.pass"))
		assert.ErrorContains(t, n.loginAs(role, n.postgres, "old.pass"), "password authentication failed")
	}
}

func (n *node) rotatePostgresCertificates(t *testing.T) {
	apply := func(time.Time) {
		n.installPostgresCertificates(t)
		n.awaitNewSessions(t)
	}
	n.replaceCA(t, n.postgres, apply, func(c certificates) error { return n.loginToPostgres(c, "smeshery.pass") })
}

// beginBackup starts a pg_dump whose output is not read until finish, so that it keeps its snapshot and its locks.
func (n *node) beginBackup(t *testing.T) (finish func(*testing.T)) {
	const snapshots = "pg_stat_activity WHERE application_name = 'pg_dump' AND backend_xmin IS NOT NULL"
	programs, err := postgres.FindBinDir(t.Context(), 0)
	require.NoError(t, err)
	reader, writer, err := os.Pipe()
	require.NoError(t, err)
	defer writer.Close()
	_, err = unix.FcntlInt(writer.Fd(), unix.F_SETPIPE_SZ, os.Getpagesize()) // the dump is small
	require.NoError(t, err)
	cmd := exec.Command(filepath.Join(programs, "pg_dump"), "--format=custom", n.OwnerURL())
	cmd.Stdout = writer
	cmd.Stderr = t.Output()
	dump := harness.Start(t, cmd)
	_, err = reader.Read(make([]byte, 1))
	require.NoError(t, err)
	began := time.Now()
	return func(t *testing.T) {
		defer reader.Close()
		assert.Equal(t, 1, n.Count(snapshots), "the snapshot has ended early")
		t.Logf("the snapshot was open for %.0f s", time.Since(began).Seconds())
		_, err := io.Copy(io.Discard, reader)
		assert.NoError(t, err)
		assert.NoError(t, dump.Wait())
	}
}

// replacePostgresServers replaces the standby, and fails over to it just after a block. The deposits of that block also
// show that the receiver's stream is alive, before the failover ends it.
func (n *node) replacePostgresServers(t *testing.T, r *receiver) {
	addStandby := n.Inject("standby", harness.Killed)
	addStandby()
	before := r.lastLayer()
	await(t, epochDuration, "a new block has deposits", func() bool {
		layer := r.lastLayer()
		// The only PoET has its whole round after the last block of an epoch, and does not survive a restart in it.
		precedesRound := (layer+1)%harness.RedundantPerEpoch == 0
		return layer > before && !precedesRound
	})
	addStandby = n.Inject("primary", harness.Killed)
	addStandby()
	for replica := range n.pids {
		if hasDatabase := !strings.HasPrefix(replica, "post-worker"); hasDatabase {
			await(t, harness.RedundantLayer, replica+" has noticed the failover", func() bool {
				return strings.Contains(n.LogOf(replica), "postgres was restored or failed over")
			})
		}
	}
}
