package contract

import (
	"regexp"
	"strings"
)

// Place names a disk for people. It stays the same when the worker restarts.
type Place struct {
	// Worker is the name of the storage worker. Disk is the name that the disk was given, or else its path.
	Worker, Disk string
}

// ParsePlace is the inverse of String.
func ParsePlace(text string) Place {
	worker, disk, _ := strings.Cut(text, ":")
	return Place{Worker: worker, Disk: disk}
}

// String returns WORKER:DISK.
func (p Place) String() string { return p.Worker + ":" + p.Disk }

// Matches reports whether an IdentityOptions.Placement allows the place.
func (p Place) Matches(placement string) bool {
	return placement == "" || placement == p.Worker || placement == p.Disk || ParsePlace(placement) == p
}

var (
	validDiskName  = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$`)
	validPlacement = regexp.MustCompile(`^\PC{0,512}$`)
)

// ValidDiskName reports whether a disk may be given the name.
func ValidDiskName(name string) bool { return validDiskName.MatchString(name) }

// ValidPlacement reports whether a text may be an IdentityOptions.Placement. Its disk need not exist yet.
func ValidPlacement(text string) bool { return validPlacement.MatchString(text) }

// SoleProcess is the name of a node in one process, and of its storage worker unless that is given another.
const SoleProcess = "sole"
