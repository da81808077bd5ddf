//go:build !linux

package hostos

// haveMountsChanged is false, because only Linux has a table of mounts.
func haveMountsChanged() bool { return false }
