package history

import "fmt"

// Format names the program whose tables a SQLite file has.
type Format string

// The formats of a history in a SQLite file.
const (
	// Smeshery is the format that WriteSnapshot writes.
	Smeshery Format = "Smeshery"
	// GoSpacemesh is the format of a state.sql.
	GoSpacemesh Format = "go-spacemesh"
)

// VersionError is returned for a file with a version of its format that this release does not know.
type VersionError struct {
	Format     Format
	Got, Known int
}

func (e *VersionError) Error() string {
	if e.Format == Smeshery {
		return fmt.Sprintf("the snapshot has format version %d, but this release reads version %d; "+
			"use the release that exported it, or a later one", e.Got, e.Known)
	}
	return fmt.Sprintf("its schema has version %d, but Smeshery can only fill version %d; "+
		"let go-spacemesh v1.7.6 create the file; a later go-spacemesh upgrades the filled file", e.Got, e.Known)
}
