package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// Check returns an error unless the schema has exactly the migrations of this program. Services call it at start.
func Check(ctx context.Context, db Querier, s Schema) error {
	pending, err := s.pending(ctx, db)
	switch Code(err) {
	case "42P01", "3F000": // no such table or schema
		err = ErrSchemaTooOld
	}
	if len(pending) > 0 {
		err = fmt.Errorf("%s is missing: %w", pending[0], ErrSchemaTooOld)
	}
	if err != nil {
		return fmt.Errorf("schema %s: %w", s.Name, err)
	}
	return nil
}

// CheckAll is Check for all schemas of a program. It also refuses a database with the schema of another service.
func CheckAll(ctx context.Context, db Querier, schemas ...Schema) error {
	for _, s := range schemas {
		if err := Check(ctx, db, s); err != nil {
			return err
		}
	}
	unknown, err := Query[string](ctx, db, statement("unknown_schemas"), namesOf(schemas)).All()
	if len(unknown) > 0 {
		return fmt.Errorf("schema %s is unknown: %w", unknown[0], ErrSchemaTooNew)
	}
	return err
}

func namesOf(schemas []Schema) []string {
	return slicesx.Map(schemas, func(s *Schema) string { return s.Name })
}

// appliedMigration is a row of schema_version.
type appliedMigration struct {
	Part    string
	Version int
	Sum     string
}

// pending returns the migrations that the database lacks, in their order. It fails if the database has any other.
func (s Schema) pending(ctx context.Context, db Querier) ([]migration, error) {
	var pending []migration
	for _, part := range s.Parts {
		files, err := part.migrations()
		if err != nil {
			return nil, err
		}
		pending = append(pending, files...)
	}
	table := pgx.Identifier{s.Name, "schema_version"}.Sanitize()
	applied, err := Query[appliedMigration](ctx, db,
		"SELECT part, version, sum FROM "+table+" ORDER BY version, part").All()
	if err != nil {
		return nil, err
	}
	var tooNew error // the unpublished versions have both edited and further migrations
	for _, row := range applied {
		i := slices.IndexFunc(pending, func(m migration) bool { return m.part == row.Part && m.version == row.Version })
		switch {
		case i < 0:
			tooNew = fmt.Errorf("migration %04d of %s is unknown: %w", row.Version, row.Part, ErrSchemaTooNew)
		case pending[i].sum != row.Sum:
			return nil, fmt.Errorf("%s: %w", pending[i], ErrMigrationEdited)
		default:
			pending = slices.Delete(pending, i, i+1)
		}
	}
	if tooNew != nil {
		return nil, tooNew
	}
	return pending, nil
}
