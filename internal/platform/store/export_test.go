package store

import "time"

// AgeFailure makes the last failed write older.
func (db *DB) AgeFailure(by time.Duration) {
	last := *db.failures.last.Load()
	last.at = last.at.Add(-by)
	db.failures.last.Store(&last)
}
