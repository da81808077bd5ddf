// Package postgres runs a private PostgreSQL server with the installed programs, for nodes on
// a single machine.
//
// Files in Config.Dir:
//
//	lock      locked by the smeshery process that uses the directory (flock)
//	data/     the database cluster, created by initdb on the first start
//	data.new/ a cluster that is being created or converted
//	data.old/ the cluster from before Upgrade
//	initdb/   the input files of initdb, only while that runs
//	run/      the Unix socket; there is no TCP port
//	log       the output of the server, rotated by size (package logfile)
//
// PostgreSQL does not run as root. A root process runs it as another user: the owner of data/
// if it exists, otherwise "postgres" or "nobody". If that user has no access to the
// path of Dir, such as below /root, it receives the directory as an open file. If the path of
// the socket is too long for the system, it is in a private directory below /tmp.
//
// Only that user and root have access to run/ and the socket, so that connections need no
// password.
//
// Invariants and failures:
//   - Only one process can use a Dir; others get ErrInUse.
//   - data/ is always complete: initdb uses another directory, which is then renamed.
//   - data/ is never removed, and is created only if nothing has that name. Start rebuilds only files without data.
//   - Start removes the variables PG* from the environment of this process.
//   - The server stops with this process. It has its own process group, so that Ctrl-C
//     signals only this process, and the kernel signals the server when this process ends.
//   - After a kill -9, the old server may still be stopping. Start waits for all processes
//     whose working directory is data/, and sends stronger signals after some time, before it
//     deletes the old postmaster.pid.
//   - synchronous_commit and fsync are on, unless Config.Settings differ.
//
// The runner is the user of the server's programs. The layout has the paths above, and calls data.new/ fresh. A
// detached server outlives this process, and runs while the file Config.WhileLocked is locked.
package postgres
