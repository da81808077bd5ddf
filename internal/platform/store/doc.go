// Package store has what services share for Postgres: a connection pool, transactions,
// migrations with roles, and bulk writes.
//
// Sub-packages: postgres runs a private server, storetest provides databases for tests,
// outbox publishes messages after a commit, and read/<owner> has the queries that other
// services may use.
//
// One writer. Every service has one schema and one role that may write it
// ("smeshery_<schema>"). All services may read all schemas through "smeshery_reader". Open
// returns a pool with the service's role, whose search_path starts with its schema. The
// database rejects writes to the tables of other services.
//
// Migrations are numbered files, NNNN_name.up.sql. There are no down migrations, and released
// files are never edited. A schema consists of parts (the service's own tables, the outbox,
// the leases), each with its own numbers. Services call Check at start, which fails if
// migrations are missing.
//
// Upgrades. A program runs only on exactly its own migrations, and changes nothing in a database that has others.
// A migration is refused while any service is connected.
//
// Locks. Services lock rows of their own tables. They use neither advisory locks, which every
// login can take, nor LOCK TABLE: every login can hold ROW EXCLUSIVE on any table by preparing
// a write (docs/design/services.md).
//
// Connections. Each new connection reads the files of the URL and resolves its hosts again, tries each password that
// may be the current one, and sets what our statements depend on (docs/design/services.md). Statements of a crowd
// of workers let all others pass in the queue for a connection (WithLowPriority).
//
// Frozen parties. A replica that is frozen inside a transaction loses its sessions to the replica that it blocks
// (TerminateFrozen). Disconnect leaves a server that is frozen. Neither limits the time of a statement.
//
// Time. SQL reads the time with clock.now(), clock.statement_timestamp() and clock.clock_timestamp(), which Migrate
// creates. They are the functions of Postgres under other names, and only storetest replaces them
// (docs/development/testing.md).
//
// Rows. Statements are in the files sql/*.sql of the package that runs them, and Query, Map and Set read their rows.
// A single row for variables that exist already is read with QueryRow. More than four arguments have names
// (pgx.StrictNamedArgs), and more than four columns are read by their names.
//
// Types. All connections of this package know the protocol's types in arguments, arrays, COPY and results. An id
// is a bytea, and one of another length is an error. A bigint has the bits of an unsigned number. In both, NULL is read
// as zero, or as nil into a pointer. A bytea is decoded if its target is a codec.Serializer. A nil slice is NULL.
//
// Transactions. InTx commits or rolls back. If the reply to a commit is lost, the error is
// ErrCommitUnknown: the rows may exist. RetryTx repeats the function after serialization
// failures and deadlocks. Transactions must not send or publish messages: they add rows to
// the outbox.
package store
