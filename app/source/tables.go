package source

import (
	"fmt"
	"slices"
	"strings"
)

// table describes the table of a kind of row in a SQLite file. go-spacemesh has renamed columns over time, so several
// names are accepted.
type table struct {
	// names of the table; the first that exists is used.
	names []string
	// columns by the names that recordings use.
	columns []column
	// joined is a second table, with the encoded objects, by the same key.
	joined string
	// key and body are the columns for Source.Object; empty if it does not support the kind.
	key, body string
	// order has the columns to sort by.
	order []string
	// storedBy is a column by which the rows are sorted in the file already, instead of order. The reader checks that.
	storedBy string
	// derive adds the values that the table does not store, because they follow from the others. It may be nil.
	derive func(*fields)
	// optional: the table may be missing; then there are no rows.
	optional bool
}

type column struct {
	name string
	// accepted names in the database; the first that exists is used.
	accepted []string
	// missing is an SQL expression to use if the column does not exist; empty if it is required.
	missing string
	// joined: the column is in the second table.
	joined bool
}

func col(name string, accepted ...string) column {
	return column{name: name, accepted: append([]string{name}, accepted...)}
}

// stored returns a column that has another name in the file.
func stored(name, inFile string) column { return column{name: name, accepted: []string{inFile}} }

func maybe(missing string, c column) column { c.missing = missing; return c }

func inJoined(c column) column { c.joined = true; return c }

// query has the SQL for a kind in one database.
type query struct {
	names             []string
	rows, count, body string
	// unordered is rows without a request, and including rows that are missing in the joined
	// table. exprs are the SQL expressions of columns.
	unordered string
	exprs     map[string]string
	// storedBy and derive are those of the table.
	storedBy string
	derive   func(*fields)
}

// query returns the SQL for a database with the given tables and columns.
func (t table) query(found map[string][]string) (query, error) {
	i := slices.IndexFunc(t.names, func(n string) bool { return found[n] != nil })
	if i < 0 {
		if t.optional {
			return query{}, nil
		}
		return query{}, fmt.Errorf("table %s is missing", strings.Join(t.names, " or "))
	}
	name := t.names[i]
	if t.joined != "" && found[t.joined] == nil {
		return query{}, fmt.Errorf("table %s is missing", t.joined)
	}
	exprs := make(map[string]string, len(t.columns))
	q := query{exprs: exprs, storedBy: t.storedBy, derive: t.derive}
	var selected []string
	for _, c := range t.columns {
		expr, err := c.expression(name, t.joined, found)
		if err != nil {
			return query{}, err
		}
		exprs[c.name] = expr
		q.names = append(q.names, c.name)
		selected = append(selected, expr)
	}
	from := " FROM " + quote(name) + " t"
	q.count = "SELECT count(*)" + from
	if t.joined != "" {
		from += " JOIN " + quote(t.joined) + " j ON j.id = t.id"
	}
	q.rows = "SELECT " + strings.Join(selected, ", ") + from
	q.unordered = strings.Replace(q.rows, " JOIN ", " LEFT JOIN ", 1)
	for i, o := range t.order {
		q.rows += map[bool]string{true: " ORDER BY ", false: ", "}[i == 0] + exprs[o]
	}
	if t.storedBy != "" {
		q.rows += " ORDER BY t.rowid"
	}
	if t.body != "" {
		q.body = "SELECT " + exprs[t.body] + from + " WHERE " + exprs[t.key] + " = ?"
	}
	return q, nil
}

func (c column) expression(name, joined string, found map[string][]string) (string, error) {
	alias := "t."
	of := name
	if c.joined {
		alias = "j."
		of = joined
	}
	for _, a := range c.accepted {
		if slices.Contains(found[of], a) {
			return alias + quote(a), nil
		}
	}
	if c.missing != "" {
		return c.missing, nil
	}
	return "", fmt.Errorf("table %s has no column %s (it has %s)",
		of, strings.Join(c.accepted, " or "), strings.Join(found[of], ", "))
}

func quote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
