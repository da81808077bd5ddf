package store

import (
	"time"

	"github.com/jackc/pgx/v5/multitracer"
)

// ScrapePatiently keeps a slow server from being reported as down. The pool must have a registry.
func (db *DB) ScrapePatiently() {
	db.Config().ConnConfig.Tracer.(*multitracer.Tracer).QueryTracers[1].(*metrics).timeout = time.Minute
}

// AgeFailure makes the last failed write older.
func (db *DB) AgeFailure(by time.Duration) {
	last := *db.connector.failures.last.Load()
	last.at = last.at.Add(-by)
	db.connector.failures.last.Store(&last)
}
