package monitor

import (
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

func findingOf(name, subject string, class errclass.Class) contract.ProblemFinding {
	return contract.ProblemFinding{Problem: name, Subject: subject, Error: "the error", ErrorClass: string(class)}
}

func taskFailsWith(class errclass.Class) func(*mainnetFarm) {
	return func(f *mainnetFarm) {
		fails(&f.tasks[0])
		f.tasks[0].ErrorClass = class
	}
}

func workerIsProbedAs(class errclass.Class) func(*mainnetFarm) {
	return func(f *mainnetFarm) {
		firstWorkerLost(f)
		f.probed = probeResults{f.workers[0].Name: {text: "the error", class: class}}
	}
}

func TestEvidence_DecidesAboutSimultaneousProblems(t *testing.T) {
	readOnlyKeys := findingOf("ProcessUnable", "activation: disk", errclass.ReadOnly)
	readOnlyServer := findingOf("WorkFailing", "activation: renewing failed", errclass.DatabaseReadOnly)
	type reported = []contract.ProblemFinding
	nothing := func(*mainnetFarm) {}
	for name, c := range map[string]struct {
		reported reported
		fault    func(*mainnetFarm)
		atTop    []string
	}{
		"a worker's disk fails by itself": {
			reported{readOnlyKeys}, taskFailsWith(errclass.FileSize), []string{"ProcessUnable", "TaskFailing"},
		},
		"a timeout may follow from anything": {
			reported{readOnlyKeys}, taskFailsWith(errclass.Timeout), []string{"ProcessUnable"},
		},
		"NATS makes no file read-only": {
			reported{readOnlyKeys}, func(f *mainnetFarm) { f.health.busErr = syscall.ECONNREFUSED },
			[]string{"NATSDown", "ProcessUnable"},
		},
		"a limit of NATS is one problem, also during a reconnect": {
			reported{findingOf("NATSDeniesAccess", "it is denied", errclass.NATSLimit)},
			func(f *mainnetFarm) { f.health.busErr = syscall.ECONNRESET }, []string{"NATSDown"},
		},
		"a disk makes a file read-only": {
			reported{readOnlyKeys, {Problem: "DiskReadOnly"}}, nothing, []string{"DiskReadOnly"},
		},
		"the keys let no certificate expire": {
			reported{readOnlyKeys, findingOf("PoetFailing", "https://a: TLS", errclass.CertificateExpired)}, nothing,
			[]string{"ProcessUnable", "PoetFailing"},
		},
		"one error of Postgres is one problem": {
			reported{readOnlyServer, findingOf("WorkFailing", "state: it failed", errclass.DatabaseReadOnly)},
			workerIsProbedAs(errclass.DatabaseReadOnly), []string{"DatabaseErrors"},
		},
		"Postgres ends no worker": {
			reported{readOnlyServer}, workerIsProbedAs(errclass.WorkerDown), []string{"DatabaseErrors", "WorkerLost"},
		},
		"one failed query stops no process": {
			reported{{Problem: "DatabaseErrors"}, {Problem: "ProcessUnable"}}, nothing,
			[]string{"DatabaseErrors", "ProcessUnable"},
		},
		"a worker misses a node that hangs": {
			reported{{Problem: "ProcessUnable"}}, workerIsProbedAs(errclass.Unreachable), []string{"ProcessUnable"},
		},
		"a worker cannot blame Postgres": {
			nil, taskFailsWith(errclass.DatabaseFull), []string{"TaskFailing"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory()
			s.reported = c.reported
			s.after(0, c.fault)
			shown := s.after(2*time.Minute, c.fault)
			require.ElementsMatch(t, c.atTop, namesOf(s.status.Problems), shown)
		})
	}
}

func TestEvidence_KnownErrorIsANoticeBeforeItIsDue(t *testing.T) {
	s := newStory()
	s.pending = []contract.ProblemFinding{findingOf("PoetFailing", "http://a: no such host", errclass.DNS)}
	require.Equal(t, "| PoetFailing", s.after(0))
	require.Zero(t, exported(s.Monitor))
}

func TestEvidence_NewAttemptEndsNoFault(t *testing.T) {
	s := newStory()
	retries := func(f *mainnetFarm) { f.tasks[0].Error = "input/output error" }
	s.after(0, taskFailsWith(errclass.IO))
	require.Equal(t, "TaskFailing", s.after(time.Minute, retries))
}

func TestEvidence_ReadOnlyDiskIsNotCalledFull(t *testing.T) {
	s := newStory()
	s.after(0, func(f *mainnetFarm) { f.disks[0].Capacity, f.disks[1].Status.ReadOnly = 0, true })
	require.Equal(t, []string{"NoSpaceForData"}, namesOf(s.status.Problems))
	require.Contains(t, s.status.Problems[0].Detail, "cannot write there")
	require.Contains(t, s.status.Problems[0].Resolution, errclass.NotWritable.Advice())
}

func TestEvidence_NewDataThatFailsLacksNoWorker(t *testing.T) {
	s := newStory()
	s.lasting(taskFailsWith(errclass.NoSpace), func(f *mainnetFarm) {
		f.tasks = f.tasks[:1]
		f.tasks[0].Disk, f.tasks[0].Delayed = "", false
	})
	require.Equal(t, []string{"TaskFailing"}, namesOf(s.status.Problems))
}

func TestEvidence_DiskWithFreeBytesMayLackInodes(t *testing.T) {
	s := newStory()
	s.lasting(taskFailsWith(errclass.NoSpace))
	require.Contains(t, s.status.Problems[0].Resolution, "`df -i`")
}

func TestEvidence_FailingWorkHasItsErrorAndEndsWithItsReport(t *testing.T) {
	s := newStory()
	s.reported = []contract.ProblemFinding{findingOf("WorkFailing", "state: renewing the lease", errclass.Timeout)}
	require.Equal(t, "WorkFailing", s.after(0))
	require.Contains(t, s.status.Problems[0].Detail, "the error")
	require.NotEmpty(t, s.status.Problems[0].Resolution)
	s.reported = nil
	require.Empty(t, s.after(time.Minute))
}

func TestEvidence_CrawlingDiskIsTheCauseOfItsMissedATX(t *testing.T) {
	disk := farmAt(midRound).disks[0].Place
	crawls := []contract.ProblemFinding{{Problem: "DiskCrawling", Subject: disk.String()}}
	for worker, expected := range map[string]string{
		disk.Worker: "DiskCrawling(ATXMissed)", "liar": "DiskCrawling ATXMissed",
	} {
		s := newStory()
		s.triage.Receive(s.now, contract.PostWorkerService, contract.ProblemReport{Replica: worker, Findings: crawls})
		require.Equal(t, expected, s.after(0, missedATX(0, 31)))
	}
}

func TestTree_DiskStandsBelowItsOwnWorker(t *testing.T) {
	s := newStory()
	s.reported = []contract.ProblemFinding{findingOf("WorkFailing", "activation: it failed", errclass.Schema)}
	require.Contains(t, s.lasting(workerIsProbedAs(errclass.WorkerUnreachable)), "WorkerLost(DiskUnavailable")
}
