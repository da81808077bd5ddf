//go:build !linux

package hostos

import "io/fs"

// Origin returns 0, which is unknown.
func Origin(fs.FileInfo) uint64 { return 0 }
