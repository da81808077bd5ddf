package contract

import "time"

// RepairInterval returns the interval of polls that only make up for a lost notification, in a network with layers of
// a length. Nothing that must happen within a layer depends on it (docs/design/services.md).
func RepairInterval(layer time.Duration) time.Duration {
	return min(max(4*layer, time.Second), time.Minute)
}

// ScanInterval returns the interval of a poll that reads a number of rows, such as one for each identity. Many rows
// make it longer than the shortest interval, up to a minute.
func ScanInterval(shortest time.Duration, rows int) time.Duration {
	const rowsPerSecond = 100
	return max(shortest, min(time.Duration(rows/rowsPerSecond)*time.Second, time.Minute))
}
