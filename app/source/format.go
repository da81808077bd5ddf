package source

import (
	"context"
	"fmt"
)

// Format names the program whose tables a SQLite file has.
type Format string

// The formats of a history in a SQLite file.
const (
	// Smeshery is the format that WriteSnapshot writes.
	Smeshery Format = "Smeshery"
	// GoSpacemesh is that of a state.sql. Smeshery 0.2.0 exported it, too.
	GoSpacemesh Format = "go-spacemesh"
)

// layout has all in which the two formats differ for a reader. The code that decodes and validates rows is shared.
// Each query of a kind selects the columns of its table, in their order.
type layout struct {
	format Format
	tables map[Kind]table
	// allATXs returns the ATXs in the order of epochs, including those without a blob.
	allATXs func(context.Context, *database) rawRows
	// atxsWhere selects from the ATXs t, and ends where a condition follows.
	atxsWhere string
	// isNewest is the condition for some ATXs of the last epoch.
	isNewest string
	// postsOf selects the identity, the previous ATX, the index of that ATX and the units for each post of an ATX.
	postsOf string
	// omitsPosts is set if the file has only the posts that do not follow from a blob.
	omitsPosts bool
	// The queries of a checkpoint.
	atxsByIdentity, newestAccounts, lastApplied string
}

// Kinds of rows that only SQLite files have.
const (
	// malfeasance has the identities with a proof of version 2, which go-spacemesh v1.8 also makes for unmarried ones.
	malfeasance Kind = "malfeasance"
	// recovery has the layer at which the node was recovered from a checkpoint, if it was.
	recovery Kind = "recovery"
)

// VersionError is returned for a file with a version of its format that this release does not know.
type VersionError struct {
	Format     Format
	Got, Known int
}

func (e *VersionError) Error() string {
	if e.Format == Smeshery {
		return fmt.Sprintf("the snapshot has version %d of Smeshery's format, but this release reads version %d; "+
			"use the release that has exported it, or a later one", e.Got, e.Known)
	}
	return fmt.Sprintf("its schema has version %d, but Smeshery can only fill version %d; "+
		"let go-spacemesh v1.7.6 create the file; a later go-spacemesh upgrades the filled file", e.Got, e.Known)
}

// header has the two numbers that SQLite reserves for the program that owns a file.
type header struct{ application, version int }

func readHeader(ctx context.Context, db querier) (h header, err error) {
	const text = "SELECT application_id, user_version FROM pragma_application_id, pragma_user_version"
	if err := db.QueryRowContext(ctx, text).Scan(&h.application, &h.version); err != nil {
		return h, fmt.Errorf("not a readable SQLite database: %w", err)
	}
	return h, nil
}

// layout returns the layout of the file. The version of a state.sql does not matter to a reader, which finds the
// columns by their names.
func (h header) layout() (layout, error) {
	if h.application != smesheryApplication {
		return goSpacemeshLayout(), nil
	}
	if h.version != smesheryVersion {
		return layout{}, &VersionError{Format: Smeshery, Got: h.version, Known: smesheryVersion}
	}
	return smesheryLayout(), nil
}
