//go:build !linux

package randomx

// probeExecutable leaves it to the library to follow the rules of other systems.
func probeExecutable() error { return nil }
