// Package storetest provides Postgres databases for tests.
//
// All test binaries of a user share one server. The first binary starts it. Each binary holds
// a shared lock, and the server stops when the last one has exited, even after a crash. Its
// data is in the temporary directory, without fsync, and is reused by the next run.
//
//	db := storetest.DB(t, activation.Schema)   // a new database, migrated
//
// A database is a copy of a template, which is migrated once for each set of schemas, because
// copies are faster than migrations. It is dropped after the test.
//
// Clock stops the time of a database, and returns a clock that moves it together with the time in Go:
//
//	url := storetest.URL(t, activation.Schema())
//	clock := storetest.Clock(t, url)
//	cfg.LeaseClock = clock          // trust windows, renewals and heartbeats follow it
//	clock.Elapse(lease.DefaultTTL)  // the leases of a process that has crashed expire
//
// The time stands still between moves, so rows that are written between two moves have the same time. A transaction
// with the isolation level REPEATABLE READ sees no move that is newer than its snapshot.
//
// Tests that stop Postgres, or measure it with production settings, use Server, which starts a
// separate one. BaseBackup, Standby and Promote copy it, for tests of a failover. If PostgreSQL is
// not installed, tests fail and report what to install.
package storetest
