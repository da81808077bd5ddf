package replay

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"iter"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// fields are the values of an object, by the names that recordings and the columns of sql/compare.sql have.
type fields map[string]any

// ScanRow implements pgx.RowScanner.
func (f *fields) ScanRow(rows pgx.Rows) (err error) {
	*f, err = pgx.RowToMap(rows)
	return err
}

// row is what the source has of an object. Only its fields are compared.
type row struct {
	name   string
	place  history.Place
	fields fields
	// excuse reports whether a difference in a field does not count; may be nil.
	excuse func(ctx context.Context, r *run, field string) (bool, error)
}

// table describes how the rows of a kind are compared.
type table[T any] struct {
	kind history.Kind
	// statement selects the target's rows. Their column "object" is the name of the source's row.
	statement string
	describe  func(*T) row
	// presence is the field that differs if only one side has an object; default stored.
	presence string
	// complete: an object that only the target has is a difference, too.
	complete bool
}

const stored = "stored"

// compare compares rows of the source with those that the statement selects.
func (t table[T]) compare(ctx context.Context, r *run, inSource []T, args ...any) error {
	inTarget, err := r.read(ctx, t.statement, args)
	if err != nil {
		return err
	}
	presence := cmp.Or(t.presence, stored)
	for _, expected := range slicesx.Map(inSource, t.describe) {
		found, ok := inTarget[expected.name]
		delete(inTarget, expected.name)
		if !ok {
			found = fields{presence: false}
			expected.fields = fields{presence: true}
		}
		if err := r.compareRow(ctx, t.kind, expected, found); err != nil {
			return err
		}
	}
	if t.complete {
		for name := range inTarget { // what is left is only in the target
			r.reportDifference(t.kind, Difference{name, presence, string(t.kind), "true", "false"})
		}
	}
	return nil
}

// compareAll is compare for a kind with few rows.
func (t table[T]) compareAll(ctx context.Context, r *run, rows iter.Seq2[T, error]) error {
	there, err := collect(rows)
	if err != nil {
		return err
	}
	return t.compare(ctx, r, there)
}

func (r *run) compareRow(ctx context.Context, k history.Kind, there row, here fields) (err error) {
	r.tally(k).Compared++
	for _, field := range slices.Sorted(maps.Keys(there.fields)) {
		d := Difference{there.name, field, there.place.String(), text(here[field]), text(there.fields[field])}
		same := d.Here == d.There
		if !same && there.excuse != nil {
			if same, err = there.excuse(ctx, r, field); err != nil {
				return err
			}
		}
		if !same {
			r.reportDifference(k, d)
		}
	}
	return nil
}

// read returns the target's rows by the names of their objects, which must be unique.
func (r *run) read(ctx context.Context, name string, args []any) (map[string]fields, error) {
	var all []fields
	err := r.query(ctx, strings.ReplaceAll(name, "_", " "), func(ctx context.Context) (err error) {
		all, err = store.Query[fields](ctx, r.target.DB(), statement(name), args...).
			Into(func(f *fields) []any { return []any{f} }).All()
		return err
	})
	byName := make(map[string]fields, len(all))
	for _, f := range all {
		object := text(f["object"])
		if byName[object] != nil {
			return nil, fmt.Errorf("%s is stored twice", object)
		}
		byName[object] = f
	}
	return byName, err
}

const none = "none"

// text returns the same for a value of the source and for its column in Postgres, which has only signed numbers.
func text(value any) string {
	switch v := reflect.Indirect(reflect.ValueOf(value)); {
	case !v.IsValid():
		return none
	case v.CanInt():
		return strconv.FormatUint(uint64(v.Int()), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.Kind() == reflect.Array, v.Kind() == reflect.Slice:
		raw := make([]byte, v.Len())
		reflect.Copy(reflect.ValueOf(raw), v)
		return cmp.Or(hex.EncodeToString(raw), none)
	default:
		return fmt.Sprint(v)
	}
}
