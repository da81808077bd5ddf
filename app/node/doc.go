// Package node runs services in one process, with an embedded NATS server and a private
// Postgres, in a data directory:
//
//	genesis.json   the network that the directory belongs to (spec 09 §12)
//	postgres/      the private server, see internal/platform/store/postgres
//
// With the URL of a database or of a NATS server, that server is used instead.
//
// A module says how to build one service, and the targets are the services that this process runs. A live node has
// Settings, and takes part in its network. Without them it is a follower, which only validates what a replay gives it.
//
// Configure turns settings into a Config; each service then gets its own Config straight from
// them. CheckMachine finds what the services would miss only later, such as librandomx.
//
// Start migrates the database, restores a checkpoint if one is configured (package
// recovery), then starts the services side by side and waits until each is ready. Meanwhile
// the API serves, and reports which services are starting. Services stop in stages, each
// after those that send requests to it.
//
// Failure handling: a service whose Run returns or panics is restarted with backoff, with
// new connections and a new metrics registry. A private Postgres that exits is restarted on
// the same socket. After a failover or a restore of the database, all services that use it
// restart, because their memory may be ahead of its rows. A service does not run beside replicas that use another
// database. A service whose client of NATS has given up restarts.
// Work that hangs fails /healthz, and is not answered to systemd's watchdog.
//
// Errors that a restart cannot fix (a schema of another release, a service other
// than poet and post-worker that fails before it was ever ready) stop the node: Failed is
// closed and Err returns the reason. A data directory is used by one process at a time.
//
// A process is cut off while Postgres does not reply to it, and then leaves requests to other replicas. The wiring is
// the dependencies of one start of a service. Where a function has two contexts, ctx limits the start, and running
// lasts until Stop.
package node
