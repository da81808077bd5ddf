package rowfile

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/app/history"
)

// Layout has all in which the two formats differ for a reader. The code that decodes and validates rows is shared.
// Each query of a kind selects the columns of its table, in their order.
type Layout struct {
	Format history.Format
	Tables map[history.Kind]Table
	// AllATXs returns the ATXs in the order of epochs, including those without a blob.
	AllATXs func(context.Context, *Database) RawRows
	// ATXsWhere selects from the ATXs t, and ends where a condition follows.
	ATXsWhere string
	// IsNewest is the condition for some ATXs of the last epoch.
	IsNewest string
	// PostsOf selects the identity, the previous ATX, the index of that ATX and the units for each post of an ATX.
	PostsOf string
	// OmitsPosts is set if the file has only the posts that do not follow from a blob.
	OmitsPosts bool
	// The queries of a checkpoint.
	ATXsByIdentity, NewestAccounts, LastApplied string
}

// Kinds of rows that only SQLite files have.
const (
	// Malfeasance has the identities with a proof of version 2, which go-spacemesh v1.8 also makes for unmarried ones.
	Malfeasance history.Kind = "malfeasance"
	// Recovery has the layer at which the node was recovered from a checkpoint, if it was.
	Recovery history.Kind = "recovery"
)

// SmesheryApplication marks the files in Smeshery's format.
const SmesheryApplication = 0x534d5348 // "SMSH"

// Header has the two numbers that SQLite reserves for the program that owns a file.
type Header struct{ Application, Version int }

// ReadHeader reads the header of a file.
func ReadHeader(ctx context.Context, db Querier) (h Header, err error) {
	const text = "SELECT application_id, user_version FROM pragma_application_id, pragma_user_version"
	if err := db.QueryRowContext(ctx, text).Scan(&h.Application, &h.Version); err != nil {
		return h, fmt.Errorf("not a readable SQLite database: %w", err)
	}
	return h, nil
}
