package faults

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

func loseKey(s *site) (repair func()) {
	key := filepath.Join(s.node.Dir, "identities", s.firstIdentity())
	backup := filepath.Join(s.TempDir(), "backup.key")
	s.node.Args = append(s.node.Args, "--identities", "1") // or the node would create another key
	// The fault lasts for an epoch. Without weight in the next one, it would become the problem IdleKeyMissing.
	s.Await("the identity has weight in this epoch and in the next", func() bool {
		identity := s.identity(filepath.Base(key))
		return identity.GetWeight() > 0 && identity.GetLastAtx().GetEpoch() == s.status().GetEpoch()
	})
	s.whileStopped(func() { harness.Shell(s.T, `mv "$1" "$2"`, key, backup) })
	return func() { s.whileStopped(func() { harness.Shell(s.T, `mv "$1" "$2"`, backup, key) }) }
}

func restoreBackup(s *site) (repair func()) {
	s.whileStopped(func() { harness.Shell(s.T, `cp -a "$1" "$1.backup"; rm -r "$1"; mv "$1.backup" "$1"`, s.node.Dir) })
	return func() { s.whileStopped(func() { s.cli.Run("identity", "resume", "--all", "--yes") }) }
}

func stopSmeshing(s *site) (repair func()) {
	s.cli.Run("node", "stop-smeshing")
	return func() { s.cli.Run("node", "start-smeshing") }
}

// coverReadOnly lets no new access write to a directory. A remount would be refused, because files there are open.
func (s *site) coverReadOnly(dir string) (uncover func()) {
	require.NoError(s, unix.Mount(dir, dir, "", unix.MS_BIND, ""))
	require.NoError(s, unix.Mount("", dir, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY, ""))
	s.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) }) // it fails after uncover
	return func() { require.NoError(s, unix.Unmount(dir, unix.MNT_DETACH)) }
}

func protectDataDirectory(s *site) (repair func()) { return s.coverReadOnly(s.node.Dir) }

func protectKeys(s *site) (repair func()) {
	return s.coverReadOnly(filepath.Join(s.node.Dir, "identities"))
}

func fillSystemDisk(s *site) (repair func()) {
	s.system.Fill()
	return s.system.Free
}

func expireCertificate(s *site) (repair func()) {
	ca := certtest.New(s.T)
	cert, key := ca.IssueUntil(s.T, time.Now().Add(-time.Minute))
	s.restart("--grpc-tls-listener", porttest.Reserve(s.T), "--gprc-tls-ca-cert", ca.File,
		"--grpc-tls-cert", cert, "--grpc-tls-key", key)
	return func() {
		newCert, newKey := ca.IssueUntil(s.T, time.Now().AddDate(0, 3, 0))
		require.NoError(s, os.Rename(newKey, key))
		require.NoError(s, os.Rename(newCert, cert))
	}
}

// leaveOut returns the fault of a --target that lacks a service.
func leaveOut(service string) func(*site) func() {
	return func(s *site) func() {
		all := []string{"gossip", "poet", "activation", "post-worker", "state", "consensus", "api-gateway"}
		others := slices.DeleteFunc(all, func(name string) bool { return name == service })
		// An ATX that is lost by the restart itself would be a second fault.
		var status *pb.Status
		s.Await("all identities have registered", func() bool {
			status = s.status()
			states := status.GetTotals().GetStates()
			return len(states) == 1 && states[0].State == pb.IdentityState_waiting_for_poet
		})
		s.node.Args[0] = "run" // standalone has no targets
		withoutTargets := slices.Concat(s.node.Args, []string{
			"--preset", "standalone", "--smeshing-start", "--coinbase", status.GetCoinbase(),
			"--genesis-time", status.GetClock().GetGenesis().AsTime().Format(time.RFC3339),
		})
		runWith := func(targets []string) {
			s.node.Interrupt()
			s.node.Args = append(slices.Clone(withoutTargets), "--target", strings.Join(targets, ","))
			s.node.Launch() // with targets, it prints no addresses that Start could wait for
		}
		runWith(others)
		return func() { runWith(append(others, service)) }
	}
}

func stopPostgres(s *site) (repair func()) {
	s.postgres.Stop()
	return s.postgres.Start
}

func freezeNATS(s *site) (repair func()) { return s.freeze(s.nats.PID()) }

func killNATS(s *site) (repair func()) {
	s.nats.Stop()
	return s.nats.Start
}

// outdateAccounts restarts NATS without the permissions for the subjects of state.
func outdateAccounts(s *site) (repair func()) {
	return s.reconfigureNATS(func(config []byte) []byte {
		return bytes.ReplaceAll(config, []byte(`"state.`), []byte(`"ledger.`))
	})
}

func restartNATSWith(setting string) func(*site) func() {
	return func(s *site) func() {
		return s.reconfigureNATS(func(config []byte) []byte { return fmt.Appendf(nil, "%s\n%s\n", config, setting) })
	}
}

func (s *site) reconfigureNATS(change func(config []byte) []byte) (repair func()) {
	restartWith := func(config []byte) {
		s.nats.Stop()
		require.NoError(s, os.WriteFile(s.nats.File, config, 0o600))
		s.nats.Start()
	}
	present, err := os.ReadFile(s.nats.File)
	require.NoError(s, err)
	restartWith(change(present))
	return func() { restartWith(present) }
}

// takeConnections is another client of Postgres, which leaves no connection free.
func takeConnections(s *site) (repair func()) {
	var taken []*pgx.Conn
	for {
		conn, err := pgx.Connect(s.Context(), s.postgres.URL())
		if err != nil {
			break
		}
		taken = append(taken, conn)
	}
	return func() {
		for _, conn := range taken {
			require.NoError(s, conn.Close(s.Context()))
		}
	}
}

func lockTable(s *site) (repair func()) {
	conn, err := pgx.Connect(s.Context(), s.postgres.URL())
	require.NoError(s, err)
	_, err = conn.Exec(s.Context(), "BEGIN; LOCK TABLE activation.atxs")
	require.NoError(s, err)
	return func() { require.NoError(s, conn.Close(s.Context())) }
}

func loseStandby(s *site) (repair func()) {
	return s.alterSystem("synchronous_standby_names", "'lost'")
}

func forbidWrites(s *site) (repair func()) {
	return s.alterSystem("default_transaction_read_only", "on")
}

func (s *site) alterSystem(setting, value string) (repair func()) {
	admin := s.postgres.Admin()
	set := func(to string) {
		_, err := admin.Exec(s.Context(), "ALTER SYSTEM SET "+setting+" = "+to)
		require.NoError(s, err)
		_, err = admin.Exec(s.Context(), "SELECT pg_reload_conf()")
		require.NoError(s, err)
	}
	set(value)
	return func() { set("DEFAULT") }
}

// breakTable returns a fault for which no problem was written: a table refuses all new rows.
func breakTable(table string) func(*site) func() {
	return func(s *site) func() {
		admin := s.postgres.Admin()
		alter := func(change string) {
			_, err := admin.Exec(s.Context(), "ALTER TABLE "+table+" "+change)
			require.NoError(s, err)
		}
		alter("ADD CONSTRAINT sabotage CHECK (false) NOT VALID")
		return func() { alter("DROP CONSTRAINT sabotage") }
	}
}

func shiftClock(by time.Duration) func(*site) func() {
	return func(s *site) func() {
		s.clock.Shift(by)
		return func() { s.clock.Shift(0) }
	}
}
