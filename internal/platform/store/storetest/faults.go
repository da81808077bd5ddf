package storetest

import (
	"context"
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// Fault makes Postgres fail the statements that use one table or function.
type Fault struct{ begin, end string }

// Missing fails all statements on a table, whose name has the form SCHEMA.TABLE.
func Missing(table string) Fault { return renamed("TABLE", table) }

// MissingFunction fails all calls of a function. A function may still read a table that is Missing.
func MissingFunction(function string) Fault { return renamed("FUNCTION", function) }

func renamed(kind, object string) Fault {
	schema, name, _ := strings.Cut(object, ".")
	return Fault{
		begin: fmt.Sprintf("ALTER %s %s RENAME TO missing", kind, object),
		end:   fmt.Sprintf("ALTER %s %s.missing RENAME TO %s", kind, schema, name),
	}
}

// Full fails the statements that insert or update rows of a table, as a full disk does.
func Full(table string) Fault {
	return Fault{
		begin: fmt.Sprintf("ALTER TABLE %s ADD CONSTRAINT is_full CHECK (false) NOT VALID", table),
		end:   fmt.Sprintf("ALTER TABLE %s DROP CONSTRAINT is_full", table),
	}
}

func (f Fault) String() string { return f.begin }

// During calls test while the database has the fault. admin is the result of Open without a schema.
func (f Fault) During(t TB, admin *store.DB, test func()) {
	t.Helper()
	alter := func(sql string) {
		if _, err := admin.Exec(context.Background(), sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
	alter(f.begin)
	defer alter(f.end)
	test()
}
