// Package bulk has what the loaders of checkpoints and snapshots share. They run with the credentials of the database's
// owner, while no service does.
//
// Millions of rows are loaded into tables without indexes, because building an index from sorted keys is many times
// faster than inserting random keys. Decoding and writing run side by side, so that Postgres uses the second core.
package bulk
