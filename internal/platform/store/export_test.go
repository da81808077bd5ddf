package store

import "time"

// ScrapePatiently keeps a slow server from being reported as down. The pool must have a registry.
func (db *DB) ScrapePatiently() { db.Config().ConnConfig.Tracer.(*metrics).timeout = time.Minute }

// AgeFailure makes the last failed write older.
func (db *DB) AgeFailure(by time.Duration) {
	last := *db.connector.failures.last.Load()
	last.at = last.at.Add(-by)
	db.connector.failures.last.Store(&last)
}
