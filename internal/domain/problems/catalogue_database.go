package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// minFreeBytes is where DiskLow becomes DiskFull.
const minFreeBytes = 1 << 30

var failedQueries = metric("*_database_query_errors_total")

var databaseProblems = []*Problem{
	DatabaseDown,
	DatabaseLocked,
	CommitsWaiting,
	StatusIncomplete,
	DatabaseLoginRefused,
	{
		Name: "DatabaseConnectionsExhausted", For: 30 * time.Second, Severity: Critical,
		Check: func(m Metrics) Values {
			open := m.Value(metric("*_database_server_connections"))
			return open.per(m.Value(metric("*_database_server_connections_limit"))).above(0.9)
		},
		Latency:   time.Minute,
		CanCause:  []string{"DatabaseDown"},
		Summary:   "Postgres has {percent} of its connections in use",
		Meaning:   "Connections of services that restart or scale out will be refused.",
		Diagnosis: "`select application_name, state, count(*) from pg_stat_activity group by 1, 2`.",
		Resolution: "Increase max_connections, or terminate other clients. If you have raised `pool_max_conns` in " +
			"the URL of `--database`, lower it again, but not below 8.",
	},
	{
		Name: "LongTransaction", For: time.Minute, Severity: Warning,
		Check:      exceeds(metric("state_database_oldest_transaction_seconds"), 300),
		Latency:    5 * time.Minute,
		CanCause:   []string{"Overloaded", "RequestsFailing"},
		Summary:    "A transaction has been open for {duration}",
		Meaning:    "It may hold locks, and prevents vacuum.",
		Diagnosis:  "`pg_stat_activity` ordered by `xact_start`; backups and checkpoints take long.",
		Resolution: "Terminate it with `pg_terminate_backend`, unless it is a backup; services retry.",
	},
	DatabaseErrors,
	{
		Name: "StandbyAsynchronous", For: 5 * time.Minute, Severity: Warning,
		Check:   exceeds(metric("activation_database_asynchronous_standbys"), 0),
		Summary: "Commits do not wait for {count} of the standbys of Postgres",
		Meaning: "A failover to such a standby loses the last commits. They may have the records of signatures, " +
			"or the progress of identities towards their next ATXs.",
		Diagnosis: "As a superuser, `select application_name, sync_state from pg_stat_replication`. As " +
			"`smeshery_activation`, `show synchronous_standby_names` and `show synchronous_commit`. The node sees " +
			"only standbys that are connected to the primary.",
		Resolution: "Name every standby in synchronous_standby_names, such as `ANY 1 (a, b)`: a commit then waits " +
			"for one of them. Set synchronous_commit to `on`; with `off` or `local`, most commits wait for no standby.",
	},
	{
		Name: "DiskLow", For: time.Minute, Severity: Warning,
		Check: func(m Metrics) Values {
			size := m.Value(metric("process_disk_size_bytes").by("directory"))
			free := m.Value(metric("process_disk_free_bytes").by("directory"))
			return free.when(func(bytes float64) bool { return bytes >= minFreeBytes }).per(size).below(0.1)
		},
		Summary:    "{percent} of the disk with the {subject} directory is free",
		Meaning:    "Postgres, streams and PoET rounds stop when the disk is full.",
		Diagnosis:  "Dashboard Database: tables by service, free disk space; other users of the disk.",
		Resolution: "Free or add disk space before the disk is full.",
		Advice:     adviseOnFullDisk,
	},
	DiskReadOnly,
	DiskFull,
}

// Problems that the gateway finds, or refers to.
var (
	DatabaseDown = &Problem{
		Name: "DatabaseDown", For: 15 * time.Second, Severity: Critical,
		Check: func(m Metrics) Values {
			return m.Value(metric("*_database_up")).below(1)
		},
		CanCause:   []string{"DatabaseErrors", "WorkerLost"},
		Logs:       []string{"postgres disconnected; services wait for it"},
		AnyLog:     true,
		Summary:    "The node cannot use Postgres",
		Refines:    errclass.Refused,
		Meaning:    "Nothing is stored and, after the trust window of the leases, nothing is signed.",
		Diagnosis:  "The server's log; its disk (DiskLow); the network.",
		Resolution: "Restore it. Services reconnect automatically, also to a database that was restored.",
		Advice:     adviseOnDatabase,
	}
	DatabaseErrors = &Problem{
		Name: "DatabaseErrors", For: time.Minute, Severity: Warning, Transient: true, Window: 5 * time.Minute,
		Check:   rises(failedQueries.where("class", "53|58|XX"), 0, 5*time.Minute),
		Latency: 2 * time.Minute,
		CanCause: []string{
			"Overloaded", "RequestsFailing", "ProcessUnable", "ServiceStarting", "WorkerLost", "StatusIncomplete",
		},
		Summary: "Postgres replies to the node with errors",
		AnyLog:  true,
		Meaning: "Postgres runs, but statements fail because of the server: it is read-only, lacks a resource, a " +
			"table or a privilege, cancels them, or cannot use its files.",
		Diagnosis: "`smeshery status` has the error, and the server's log has all of them.",
		Resolution: "Correct what the log of Postgres names. If that is damaged data, first stop the node, and " +
			"back up its data directory.",
	}
	DatabaseLocked = &Problem{
		Name: "DatabaseLocked", For: 15 * time.Second, Severity: Critical,
		CanCause:   append([]string{"LongTransaction"}, DatabaseDown.CanCause...),
		Summary:    "A session of Postgres has locked {subject}",
		Meaning:    "Postgres runs, but the services that need this table or row wait until the lock is released.",
		Diagnosis:  "`smeshery status` has the pid of the session, and `pg_stat_activity` shows what it does.",
		Resolution: errclass.Lock.Advice(),
	}
	CommitsWaiting = &Problem{
		Name: "CommitsWaiting", For: 15 * time.Second, Severity: Critical,
		CanCause:  append([]string{"DatabaseLocked"}, DatabaseDown.CanCause...),
		Summary:   "Commits of Postgres wait for {subject}",
		Meaning:   "Postgres replies to queries, but no change ends. So leases expire, and nothing is signed.",
		Diagnosis: "`wait_event` in `pg_stat_activity`; `pg_stat_replication`; `dmesg` on the machine of Postgres.",
		Resolution: "Bring back what the commits wait for: a standby that `synchronous_standby_names` lists, or a " +
			"disk that completes writes. The node then continues by itself.",
	}
	StatusIncomplete = &Problem{
		Name: "StatusIncomplete", For: time.Minute, Severity: Warning, Transient: true,
		Summary:    "The node could not read its {subject}",
		Meaning:    "The status has older values of this part, or none, so it may lack problems.",
		Diagnosis:  "`smeshery status` has the error, and the age of the values.",
		Resolution: "If the read is slow, `pg_stat_activity` shows what it waits for. Otherwise see the error.",
	}
	DatabaseLoginRefused = &Problem{
		Name: "DatabaseLoginRefused", For: 15 * time.Second, Severity: Critical,
		Check:    exceeds(metric("process_database_login_refused"), 0),
		CanCause: []string{"DatabaseDown"},
		Logs:     []string{"postgres login failed"},
		Summary:  "A login to Postgres fails",
		Refines:  errclass.Login,
		Meaning: "A process cannot log in with its files, so it could not start again. Unless its former password " +
			"still works, it stores and signs nothing once its connections have ended, within an hour.",
		Diagnosis: "The error names the role or the certificate; the server's log; `pg_hba.conf`.",
		Resolution: "The log of Postgres has the exact reason. Check the role and its `VALID UNTIL`, `pg_hba.conf`, " +
			"and the password file and the certificates of `--database`. If the passwords differ, `smeshery node " +
			"migrate --passfile` sets those of that file. Changed files need no restart (docs/operations/rotation.md).",
	}
	DiskReadOnly = &Problem{
		Name: "DiskReadOnly", Severity: Critical,
		Check:    exceeds(metric("process_disk_read_only").by("directory"), 0),
		CanCause: []string{"DatabaseDown", "Overloaded"},
		Summary:  "The {subject} directory cannot be written",
		Meaning: "Its file system is read-only, or the node's user lacks the permission. Linux makes a file " +
			"system read-only after errors of its disk. Nothing is signed without a record in the data directory.",
		Diagnosis: "`dmesg` and `findmnt` on that machine; the owner of the directory.",
		Resolution: "If `findmnt` shows that the file system is read-only, check it and mount it for writing " +
			"again. Otherwise look at the directory's owner, mode and attributes (`lsattr -d`).",
	}
	DiskFull = &Problem{
		Name: "DiskFull", Severity: Critical,
		Check: func(m Metrics) Values {
			return m.Value(metric("process_disk_free_bytes").by("directory")).below(minFreeBytes)
		},
		CanCause:  []string{"DatabaseDown", "Overloaded"},
		Summary:   "{bytes} are free on the disk with the {subject} directory",
		Meaning:   "Less than 1 GiB: writes will fail within the hour.",
		Diagnosis: "As for DiskLow.",
		Resolution: "Free disk space now. Nothing needs a restart afterwards, except perhaps an external nats-server " +
			"(docs/operations/running.md).",
		Advice: adviseOnFullDisk,
	}
)
