package rowfile

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// Table describes the table of a kind of row in a SQLite file. go-spacemesh has renamed columns over time, so several
// names are accepted.
type Table struct {
	// Names of the table; the first that exists is used.
	Names []string
	// Columns by the names that recordings use.
	Columns []Column
	// Joined is a second table, with the encoded objects, by the same key.
	Joined string
	// Key and Body are the columns for Source.Object; empty if it does not support the kind.
	Key, Body string
	// Order has the columns to sort by.
	Order []string
	// StoredBy is a column by which the rows are sorted in the file already, instead of Order. The reader checks that.
	StoredBy string
	// Derive adds the values that the table does not store, because they follow from the others. It may be nil.
	Derive func(*Fields)
	// Optional: the table may be missing; then there are no rows.
	Optional bool
}

// Column describes a column of a Table.
type Column struct {
	Name string
	// Accepted names in the database; the first that exists is used.
	Accepted []string
	// missing is an SQL expression to use if the column does not exist; empty if it is required.
	missing string
	// Joined: the column is in the second table.
	Joined bool
}

// Col returns a column that has this name in the file, or one of the accepted names.
func Col(name string, accepted ...string) Column {
	return Column{Name: name, Accepted: append([]string{name}, accepted...)}
}

// Stored returns a column that has another name in the file.
func Stored(name, inFile string) Column { return Column{Name: name, Accepted: []string{inFile}} }

// Maybe allows that a file lacks the column. The SQL expression missing then stands for it.
func Maybe(missing string, c Column) Column {
	c.missing = missing
	return c
}

// InJoined marks a column as a part of the joined table.
func InJoined(c Column) Column {
	c.Joined = true
	return c
}

// Query has the SQL for a kind in one database.
type Query struct {
	// names are the selected columns.
	names []string
	// rows selects all rows in their order, and body selects one encoded object by its key.
	rows, body string
	// Count selects the number of rows.
	Count string
	// Unordered is rows without an order, and including rows that are missing in the joined
	// table. Exprs are the SQL expressions of columns.
	Unordered string
	Exprs     map[string]string
	// storedBy and derive are copied from the table.
	storedBy string
	derive   func(*Fields)
}

// query returns the SQL for a database with the given tables and columns.
func (t Table) query(found map[string][]string) (Query, error) {
	i := slices.IndexFunc(t.Names, func(n string) bool { return found[n] != nil })
	if i < 0 {
		if t.Optional {
			return Query{}, nil
		}
		return Query{}, fmt.Errorf("table %s is missing", strings.Join(t.Names, " or "))
	}
	name := t.Names[i]
	if t.Joined != "" && found[t.Joined] == nil {
		return Query{}, fmt.Errorf("table %s is missing", t.Joined)
	}
	exprs := make(map[string]string, len(t.Columns))
	q := Query{Exprs: exprs, storedBy: t.StoredBy, derive: t.Derive}
	var selected []string
	for _, c := range t.Columns {
		expr, err := c.expression(name, t.Joined, found)
		if err != nil {
			return Query{}, err
		}
		exprs[c.Name] = expr
		q.names = append(q.names, c.Name)
		selected = append(selected, expr)
	}
	from := " FROM " + Quote(name) + " t"
	q.Count = "SELECT count(*)" + from
	if t.Joined != "" {
		from += " JOIN " + Quote(t.Joined) + " j ON j.id = t.id"
	}
	q.rows = "SELECT " + strings.Join(selected, ", ") + from
	q.Unordered = strings.Replace(q.rows, " JOIN ", " LEFT JOIN ", 1)
	if len(t.Order) > 0 {
		keys := slicesx.Map(t.Order, func(name *string) string { return exprs[*name] })
		q.rows += " ORDER BY " + strings.Join(keys, ", ")
	}
	if t.StoredBy != "" {
		q.rows += " ORDER BY t.rowid"
	}
	if t.Body != "" {
		q.body = "SELECT " + exprs[t.Body] + from + " WHERE " + exprs[t.Key] + " = ?"
	}
	return q, nil
}

func (c Column) expression(name, joined string, found map[string][]string) (string, error) {
	alias := "t."
	of := name
	if c.Joined {
		alias = "j."
		of = joined
	}
	for _, a := range c.Accepted {
		if slices.Contains(found[of], a) {
			return alias + Quote(a), nil
		}
	}
	if c.missing != "" {
		return c.missing, nil
	}
	return "", fmt.Errorf("table %s has no column %s (it has %s)",
		of, strings.Join(c.Accepted, " or "), strings.Join(found[of], ", "))
}

// Quote returns a name as an identifier of SQL.
func Quote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// Compare orders two lines by the numbers that a database sorts by, with null first.
func (t Table) Compare(a, b *Fields) int {
	number := func(f *Fields, name string) int64 {
		if _, isID := f.Values[name].(string); isID || !f.has(name) {
			return math.MinInt64
		}
		return int64(f.U64(name))
	}
	return slices.CompareFunc(t.Order, t.Order, func(name, _ string) int {
		return cmp.Compare(number(a, name), number(b, name))
	})
}
