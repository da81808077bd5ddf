// Package db has consensus's tables: migrations, and all queries of the service behind the interface
// Tables.
package db
