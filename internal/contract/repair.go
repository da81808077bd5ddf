package contract

import "time"

// RepairInterval returns the interval of polls that only make up for a lost notification, in a network with layers of
// a length. Nothing that must happen within a layer depends on it (ADR 0076).
func RepairInterval(layer time.Duration) time.Duration {
	return min(max(4*layer, time.Second), time.Minute)
}
