package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/health"
)

var databaseProblems = []*Problem{
	DatabaseDown,
	DatabaseLocked,
	CommitsWaiting,
	StatusIncomplete,
	DatabaseLoginRefused,
	{
		Name: "DatabaseConnectionsExhausted", For: 30 * time.Second, Severity: Critical,
		Code:      health.DatabaseConnectionsExhausted,
		CanCause:  []string{"DatabaseDown"},
		Summary:   "Postgres is using {percent} of its connections",
		Meaning:   "Services that restart or scale out will be unable to connect.",
		Diagnosis: "Run `select application_name, state, count(*) from pg_stat_activity group by 1, 2`.",
		Resolution: "Increase max_connections, or disconnect other clients. If you have raised `pool_max_conns` in " +
			"the `--database` URL, lower it again, but not below 8.",
	},
	{
		Name: "LongTransaction", For: time.Minute, Severity: Warning,
		Code:     health.LongTransaction,
		CanCause: []string{"Overloaded", "RequestsFailing"},
		Summary:  "A transaction has been open for {duration}",
		Meaning:  "It may hold locks, and it blocks vacuum.",
		Diagnosis: "Query `pg_stat_activity` ordered by `xact_start`. Backups and checkpoints are expected to take a " +
			"long time.",
		Resolution: "Terminate it with `pg_terminate_backend`, unless it is a backup. Services retry automatically.",
	},
	DatabaseErrors,
	{
		Name: "StandbyAsynchronous", For: 5 * time.Minute, Severity: Warning,
		Code:    health.StandbyAsynchronous,
		Summary: "Commits do not wait for {count} Postgres {standby|standbys}",
		Meaning: "A failover to such a standby loses the latest commits, which may include signing records or the " +
			"identities' progress towards their next ATXs.",
		Diagnosis: "As a superuser, run `select application_name, sync_state from pg_stat_replication`. As " +
			"`smeshery_activation`, run `show synchronous_standby_names` and `show synchronous_commit`. The node " +
			"sees only standbys that are connected to the primary.",
		Resolution: "List every standby in synchronous_standby_names, for example `ANY 1 (a, b)`, so that a commit " +
			"waits for one of them. Set synchronous_commit to `on`; with `off` or `local`, most commits do not wait " +
			"for any standby.",
	},
	{
		Name: "DiskLow", For: time.Minute, Severity: Warning,
		Code:    health.DiskLow,
		Summary: "The disk with the {subject} directory has only {percent} free",
		Meaning: "Postgres and PoET rounds stop when the disk is full.",
		Diagnosis: "Check table sizes by service and free disk space on the Database dashboard, and look for other " +
			"users of the disk.",
		Resolution: "Free up or add disk space before the disk fills up.",
		Advice:     adviseOnFullDisk,
	},
	DiskReadOnly,
	DiskFull,
}

// Problems that the gateway finds, or refers to.
var (
	DatabaseDown = &Problem{
		Name: "DatabaseDown", For: 15 * time.Second, Severity: Critical,
		Code:       health.DatabaseDown,
		CanCause:   []string{"DatabaseErrors", "WorkerLost"},
		Summary:    "The node cannot use Postgres",
		Refines:    errclass.Refused,
		Meaning:    "Nothing is stored, and once the leases' trust window has passed, nothing is signed.",
		Diagnosis:  "Check the Postgres log, its disk (DiskLow) and the network.",
		Resolution: "Bring Postgres back up. Services reconnect automatically, even to a restored database.",
		Advice:     adviseOnDatabase,
	}
	DatabaseErrors = &Problem{
		Name: "DatabaseErrors", For: time.Minute, Severity: Warning, Transient: true, Event: true,
		Code: health.DatabaseErrors,
		CanCause: []string{
			"Overloaded", "RequestsFailing", "ProcessUnable", "ServiceStarting", "WorkerLost", "StatusIncomplete",
		},
		Summary: "Postgres is returning errors to the node",
		Meaning: "Postgres is running, but statements fail on the server side: it is read-only, lacks a resource, " +
			"table or privilege, cancels statements, or cannot access its files.",
		Diagnosis: "`smeshery status` shows the error, and the Postgres log has all of them.",
		Resolution: "Fix the error in the Postgres log. If data is corrupt, first stop the node and back up its data " +
			"directory.",
	}
	DatabaseLocked = &Problem{
		Name: "DatabaseLocked", For: 15 * time.Second, Severity: Critical,
		CanCause:   append([]string{"LongTransaction"}, DatabaseDown.CanCause...),
		Summary:    "A Postgres session has locked {subject}",
		Meaning:    "Postgres is running, but services that need this table or row wait until the lock is released.",
		Diagnosis:  "`smeshery status` shows the session's pid, and `pg_stat_activity` shows what it is doing.",
		Resolution: errclass.Lock.Advice(),
	}
	CommitsWaiting = &Problem{
		Name: "CommitsWaiting", For: 15 * time.Second, Severity: Critical,
		CanCause: append([]string{"DatabaseLocked"}, DatabaseDown.CanCause...),
		Summary:  "Postgres commits are waiting for {subject}",
		Meaning:  "Postgres answers queries, but no write completes. Leases expire, and nothing is signed.",
		Diagnosis: "Check `wait_event` in `pg_stat_activity`, `pg_stat_replication`, and `dmesg` on the Postgres " +
			"host.",
		Resolution: "Restore whatever the commits are waiting for: a standby listed in `synchronous_standby_names`, " +
			"or a disk that completes writes. The node then recovers automatically.",
	}
	StatusIncomplete = &Problem{
		Name: "StatusIncomplete", For: time.Minute, Severity: Warning, Transient: true,
		Summary:    "The node could not read its {subject}",
		Meaning:    "This part of the status is stale or empty, so some problems may be missing.",
		Diagnosis:  "`smeshery status` shows the error and the age of the values.",
		Resolution: "If the read is slow, `pg_stat_activity` shows what it is waiting for. Otherwise see the error.",
	}
	DatabaseLoginRefused = &Problem{
		Name: "DatabaseLoginRefused", For: 15 * time.Second, Severity: Critical,
		Code:     health.DatabaseLoginRefused,
		CanCause: []string{"DatabaseDown"},
		Summary:  "A Postgres login is failing",
		Refines:  errclass.Login,
		Meaning: "A process cannot log in with its credential files, so it would fail to restart. Unless its " +
			"previous password still works, it stops storing and signing when its open connections close, within an " +
			"hour.",
		Diagnosis: "The error names the role or the certificate. Check the Postgres log and `pg_hba.conf`.",
		Resolution: "The Postgres log has the exact reason. Check the role and its `VALID UNTIL`, `pg_hba.conf`, and " +
			"the password file and certificates given in `--database`. If the passwords differ, `smeshery node " +
			"migrate --passfile` applies the ones in that file. Changed files take effect without a restart " +
			"(docs/operations/rotation.md).",
	}
	DiskReadOnly = &Problem{
		Name: "DiskReadOnly", Severity: Critical,
		Code:     health.DiskReadOnly,
		CanCause: []string{"DatabaseDown", "Overloaded"},
		Summary:  "The {subject} directory is not writable",
		Meaning: "Its filesystem is read-only, or the node's user lacks write permission. Linux remounts a " +
			"filesystem read-only after disk errors. Nothing is signed unless it can be recorded in the data " +
			"directory.",
		Diagnosis: "Check `dmesg` and `findmnt` on that machine, and the directory's owner.",
		Resolution: "If `findmnt` shows that the filesystem is read-only, check it and remount it read-write. " +
			"Otherwise check the directory's owner, mode and attributes (`lsattr -d`).",
	}
	DiskFull = &Problem{
		Name: "DiskFull", Severity: Critical,
		Code:       health.DiskFull,
		CanCause:   []string{"DatabaseDown", "Overloaded"},
		Summary:    "The disk with the {subject} directory has only {bytes} free",
		Meaning:    "Less than 1 GiB is free, so writes will fail within the hour.",
		Diagnosis:  "See DiskLow.",
		Resolution: "Free up disk space now. No restart is needed.",
		Advice:     adviseOnFullDisk,
	}
)
