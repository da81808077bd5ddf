// Package database gives commands the URL of a node's Postgres.
//
// An external Postgres has a URL already. A private Postgres is in the data directory, and is started for the time of
// the command, which needs a stopped node.
package database
