//go:build !linux

package verifying

import "time"

// cpuTimeOf calls f, and returns its elapsed time. Nodes run only on Linux.
func cpuTimeOf(f func()) time.Duration {
	began := time.Now()
	f()
	return time.Since(began)
}
