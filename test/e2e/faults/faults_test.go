package faults

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// fault is a single fault, with what the node must say about it.
type fault struct {
	// name is the row in the documents.
	name    string
	prepare func(*site)
	// inject returns a function that does what the advice says.
	inject func(*site) (followAdvice func())
	// The status must have this problem. Its summary or its detail must have evidence, and its advice must have advice.
	problem, evidence, advice string
	// before is the true problem of a step that leads to the fault; optional.
	before string
}

var faults = []fault{
	{"A file of labels is deleted", standalone, deleteLabelFile,
		"PostDataUnavailable", "postdata_1.bin is missing", "smeshery identity initialize", ""},
	{"A file of labels is truncated", standalone, truncateLabelFile,
		"PostDataUnavailable", "postdata_1.bin has 65536 bytes instead of 131072", "put them back", ""},
	{"A directory of PoST data is moved away", standalone, moveDataAway,
		"PostDataUnavailable", "is missing from its disk", "Fix the reported error", ""},
	{"A file of metadata is empty", standalone, emptyMetadata,
		"PostDataUnavailable", "postdata_metadata.json", "rebuilds it from the labels", ""},
	{"A disk is unmounted", standalone, unmountDisk, "DiskUnavailable", "no disk is mounted", "Mount the disk", ""},
	{"A disk hangs", standalone, hangDisk, "DiskUnavailable", "does not respond", "umount -l", ""},
	{"A disk fills up while labels are written", standalone, fillDisk,
		"TaskFailing", "no space left on device", "out of space", "PostDataUnavailable"},
	{"A new identity fits on no disk", standalone, createTooMuch,
		"NoSpaceForData", "free space for 16 units", "Mount a disk", ""},
	{"A disk has data of an unknown identity", standalone, bringForeignData,
		"PostDataWithoutKey", "foreign", "move it off", ""},
	{"The settings have fewer units than the data", standalone, requestFewerUnits,
		"PostDataSizeDiffers", "larger than requested", "Set the size", ""},

	{"A storage worker is killed", withWorkerListener, killWorker, "WorkerLost", "refused", "start it", ""},
	{"A storage worker is frozen", withWorkerListener, freezeWorker, "WorkerLost", "deadline", "is frozen", ""},
	{"A storage worker is stopped", withWorkerListener, stopWorker, "WorkerLost", "was stopped", "start it", ""},
	{"A storage worker is restarted with a wrong port of its node", withWorkerListener, mistypeNodeAddress,
		"WorkerLost", "cannot reach the node", "check the address", ""},
	{"The certificate of a storage worker is replaced at the node", withWorkerListener, replaceCertificate,
		"WorkerCertificateRefused", "does not accept this worker's key", "smeshery worker invite", "WorkerLost"},
	{"A firewall blocks copies between workers", withWorkerListener, blockCopies,
		"TaskFailing", "connection refused", "firewall", ""},

	{"A key file is lost", standalone, loseKey, "KeyMissing", "1 identity", "Put the key files back", ""},
	{"The data directory is restored from a backup", standalone, restoreBackup,
		"SigningHalted", "copied", "smeshery identity resume", ""},
	{"Smeshing is stopped", standalone, stopSmeshing, "SmeshingStopped", "stopped", "node start-smeshing", ""},
	{"The data directory is read-only", withSystemDisk, protectDataDirectory,
		"DiskReadOnly", "is not writable", "mount it read-write", ""},
	{"The directory of the keys is read-only", standalone, protectKeys,
		"ProcessUnable", "read-only file system", "mount it read-write", ""},
	{"The disk of the data directory is full", withSystemDisk, fillSystemDisk,
		"DiskFull", "has only", "Free up space", ""},
	{"A TLS certificate has expired", standalone, expireCertificate,
		"CertificateExpiring", "has expired", "Replace the certificate and key files", ""},

	{"The PoET is dead", withForeignPoet, killPoet,
		"PoetFailing", "connection refused", "Nothing is listening", ""},
	{"A proxy cannot reach the PoET", withForeignPoet, failPoetsGateway, "PoetFailing", "502", "proxy", ""},
	{"A login page replies in place of the PoET", withForeignPoet, garblePoet,
		"PoetFailing", "invalid reply", "proxy", ""},
	{"The PoET has another phase than its schedule", withForeignPoet, shiftPoetsPhase,
		"PoetMismatch", "phase-shift", "Set `phase-shift`", ""},
	{"`--poet-listener` is forgotten", standalone, forgetPoetListener,
		"PoetStopped", "PoET has stopped", "--poet-listener", ""},

	{"Postgres is stopped", withServers, stopPostgres, "DatabaseDown", "dial", "Start the Postgres server", ""},
	{"Another client takes all connections of Postgres", withServers, takeConnections,
		"DatabaseConnectionsExhausted", "of its connections", "disconnect other clients", ""},
	{"Another client locks a table", withServers, lockTable,
		"DatabaseLocked", "activation.atxs", "pg_terminate_backend", ""},
	{"Postgres has lost its synchronous standby", withServers, loseStandby,
		"CommitsWaiting", "a synchronous standby", "synchronous_standby_names", ""},
	{"Postgres is read-only", withServers, forbidWrites,
		"DatabaseErrors", "read-only transaction", "default_transaction_read_only", ""},
	{"NATS returns with a small `max_payload`", withServers, restartNATSWith("max_payload: 512"),
		"NATSDown", "max_payload is 512", "Raise that limit", ""},
	{"NATS returns with few subscriptions", withServers, restartNATSWith("max_subscriptions: 1"),
		"NATSDown", "maximum subscriptions exceeded", "Raise that limit", ""},
	{"NATS is frozen", withServers, freezeNATS, "NATSDown", "NATS", "is frozen", ""},
	{"NATS is killed", withServers, killNATS, "NATSDown", "connection refused", "is running, start one", ""},
	{"NATS has the accounts of another release", withServers, outdateAccounts,
		"NATSDeniesAccess", "Permissions Violation", "Regenerate `accounts.conf`", "NATSDown"},
	{"A table of consensus refuses new rows", withServers, breakTable("consensus.attempts"),
		"DutyFailed", "sabotage", "Fix the reported error", ""},
	{"A table of activation refuses new rows", withServers, breakTable("activation.challenges"),
		"StepFailing", "sabotage", "Fix the reported error", ""},
	{"`--target` lacks consensus", withServers, leaveOut("consensus"), "ServiceDown", "consensus", "--target", ""},
	{"`--target` lacks state", withServers, leaveOut("state"), "ServiceDown", "state", "--target", ""},
	{"`--target` lacks gossip", withServers, leaveOut("gossip"), "ServiceDown", "gossip", "--target", ""},

	{"The clock is a minute behind", withPeer, shiftClock(-time.Minute), "ClockWrong", "behind", "NTP", ""},
	{"The clock is ten minutes ahead", withPeer, shiftClock(10 * time.Minute), "ClockWrong", "ahead", "NTP", ""},
}

func TestFaults(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	t.Parallel()
	harness.Program(t)
	for _, f := range faults {
		t.Run(strings.ReplaceAll(f.name, "`", ""), func(t *testing.T) {
			t.Parallel()
			f.check(newSite(t, f.prepare))
		})
	}
}

func (f *fault) check(s *site) {
	require.Empty(s, s.status().GetProblems(), "before the fault")
	stopWatching := s.watch(f.problem, f.before)
	followAdvice := f.inject(s)
	hasEvidence := func(p *pb.Problem) bool { return strings.Contains(p.GetSummary()+p.GetDetail(), f.evidence) }
	var named *pb.Problem
	found := s.Await(f.problem+" names "+f.evidence, func() bool {
		named = find(s.status().GetProblems(), f.problem)
		return hasEvidence(named)
	})
	require.Contains(s, named.Resolution, f.advice)
	s.requireSentences(named)

	s.passEpoch()
	var later *pb.Status
	s.Await(f.problem+" is still there", func() bool { // an identity that waits for its next round has no error
		later = s.status()
		return find(later.GetProblems(), f.problem) != nil
	})
	s.Log(describe(later))
	require.Len(s, later.Problems, 1)
	stopWatching()

	followAdvice()
	ended := s.Await(f.problem+" has ended", func() bool {
		status := s.status()
		return status != nil && find(status.Problems, f.problem) == nil && find(status.Notices, f.problem) == nil
	})
	s.Logf("result: named after %.0f s, ended after %.0f s", found.Seconds(), ended.Seconds())
}

func TestFaults_TwoAreBothAtTheTop(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	t.Parallel()
	harness.Program(t)
	s := newSite(t, withServers)
	defer s.watch("PostDataUnavailable", "DatabaseDown")()
	isAtTop := func(name string) bool { return find(s.status().GetProblems(), name) != nil }

	deleteLabelFile(s)
	s.Await("the node misses the file", func() bool { return isAtTop("PostDataUnavailable") })
	startPostgres := stopPostgres(s)
	s.Await("both are named", func() bool { return isAtTop("DatabaseDown") && isAtTop("PostDataUnavailable") })
	startPostgres()
	s.Await("only the file is named", func() bool { return !isAtTop("DatabaseDown") && isAtTop("PostDataUnavailable") })
}

func TestHealthy(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	t.Parallel()
	harness.Program(t)
	for name, play := range map[string]func(*site){
		"restart and kill": restartAndKill, "export and import": exportAndImport, "new worker": restartWorker,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, withWorkerListener)
			defer s.watch()()
			s.Await("the identities have weight", func() bool { return s.identity(s.firstIdentity()).GetWeight() > 0 })
			play(s)
			s.passEpoch()
			s.passEpoch()
		})
	}
}

func restartAndKill(s *site) {
	s.restart()
	s.passEpoch()
	s.node.Kill()
	s.node.Start()
}

// exportAndImport lets an identity with weight listen, as it does on the node to which it has moved.
func exportAndImport(s *site) {
	records := filepath.Join(s.TempDir(), "records.json")
	s.cli.Run("identity", "export", s.firstIdentity(), records)
	s.whileStopped(func() { s.cli.Run("identity", "import", records, "--yes") })
}

func restartWorker(s *site) {
	s.addWorker()
	s.worker.Interrupt()
	s.worker.Launch()
}

func TestFaults_AreInTheRunbook(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/problems.md")
	require.NoError(t, err)
	require.GreaterOrEqual(t, len(faults), 30)
	for _, f := range faults {
		require.Contains(t, string(page), fmt.Sprintf("\n### %s\n", f.problem), f.name)
	}
}

func TestFaults_ClockThatJumpsIsNamed(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	t.Parallel()
	harness.Program(t)
	s := newSite(t, func(s *site) {
		standalone(s)
		s.clock = harness.NewClock(s.T)
		s.node.Env = []string{s.clock.Env}
	})
	s.passEpoch()
	s.clock.Shift(time.Hour) // after a much longer jump, a standalone network starts anew
	var status *pb.Status
	isNamed := func() bool {
		status = s.status()
		return strings.Contains(describe(status), "ClockJumped: ")
	}
	s.Await("the jump is named", isNamed)
	ahead := status.Layer
	s.clock.Shift(0)
	s.Await("the node is back in the present", func() bool {
		return isNamed() && status.Layer < ahead && status.AppliedLayer <= status.Layer
	})
	s.passEpoch()
	require.True(t, isNamed())
	s.Log(describe(status))
	for _, p := range slices.Concat(status.Problems, status.Notices) {
		require.NotContains(t, []string{"Overloaded", "StateReverted"}, p.Alert, describe(status))
	}
}
