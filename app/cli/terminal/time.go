package terminal

import "time"

// Time returns a date and time in the local zone, and names that zone.
func Time(t time.Time) string { return t.Local().Format(time.DateTime + " MST") }

// TimeOfDay is Time without the date, if that is the date of now.
func TimeOfDay(t, now time.Time) string {
	if t.Local().Format(time.DateOnly) != now.Local().Format(time.DateOnly) {
		return Time(t)
	}
	return t.Local().Format(time.TimeOnly + " MST")
}
