//go:build !linux

package cpu

// Levels.
const (
	ProvingNice      = 10
	InitializingNice = 19
)

// Nice does nothing on this system.
func Nice(int) {}
