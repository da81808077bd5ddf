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
// Tests that stop Postgres, or measure it with production settings, use Server, which starts a
// separate one. BaseBackup, Standby and Promote copy it, for tests of a fail-over. If PostgreSQL is
// not installed, tests fail and report what to install.
package storetest
