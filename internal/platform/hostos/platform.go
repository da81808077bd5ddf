package hostos

import (
	"errors"
	"fmt"
	"runtime"
)

var (
	// ErrLocked means that another process, or another open file of this one, has a lock.
	ErrLocked = errors.New("locked")
	// ErrLinuxOnly completes a sentence that begins with what was attempted.
	ErrLinuxOnly = errors.New("requires Linux; use a container")
)

// RequireLinux fails with ErrLinuxOnly on other systems.
func RequireLinux(what string) error {
	if runtime.GOOS != "linux" {
		return fmt.Errorf("%s %w", what, ErrLinuxOnly)
	}
	return nil
}

// Inode has what fs.FileInfo lacks.
type Inode struct {
	UID, GID      uint32
	Links, Device uint64
	// Number identifies the file on its device.
	Number uint64
}
