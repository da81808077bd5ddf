package store

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
)

// ErrSuperuser is returned if a service logs in as a superuser: an injected RESET ROLE would
// give it all permissions.
var ErrSuperuser = errors.New("a service must not log in as a superuser or with CREATEROLE; " +
	"omit the user from the database URL and unset PGUSER, so that each service logs in as its own role")

// checkPrivileges connects, and checks that the login is no superuser, and cannot create roles as the
// one that migrates.
func checkPrivileges(ctx context.Context, pool *pgxpool.Pool, role string, allowSuperuser bool) error {
	if role == "" || allowSuperuser {
		return pool.Ping(ctx)
	}
	super, err := Query[bool](ctx, pool, statement("is_superuser")).One()
	if err == nil && super {
		return ErrSuperuser
	}
	return err
}

// hasUser reports whether a connection string, or PGUSER, has a user.
func hasUser(conn string) bool {
	if os.Getenv("PGUSER") != "" {
		return true
	}
	if !isURL(conn) {
		for field := range strings.FieldsSeq(conn) {
			if key, _, _ := strings.Cut(field, "="); key == "user" {
				return true
			}
		}
		return false
	}
	u, err := url.Parse(conn)
	return err == nil && (u.User.Username() != "" || u.Query().Get("user") != "")
}

// parameter returns a parameter of a connection string, or "". In the form key=value, the value must have no space.
func parameter(conn, name string) (value string) {
	pairs := strings.Fields(conn)
	if isURL(conn) {
		_, query, _ := strings.Cut(conn, "?")
		pairs = strings.Split(query, "&")
	}
	for _, pair := range pairs {
		if given, found := strings.CutPrefix(pair, name+"="); found {
			value = given
		}
	}
	if !isURL(conn) {
		return strings.Trim(value, "'")
	}
	value, _ = url.PathUnescape(value) // pgx returns the error
	return value
}

// WithUser adds a user to a connection string, unless it has one.
func WithUser(conn, user string) string {
	if hasUser(conn) {
		return conn
	}
	if !isURL(conn) {
		return conn + " user=" + user
	}
	u, err := url.Parse(conn)
	if err != nil {
		return conn // pgx returns the error
	}
	u.RawQuery = strings.Join(append(parametersWithout(u, "user"), "user="+user), "&")
	return u.String()
}

// WithoutUser removes user and password from a URL, so that each service logs in as its own
// role.
func WithoutUser(conn string) (string, error) {
	u, err := url.Parse(conn)
	if err != nil {
		return "", fmt.Errorf("database url: %w", err)
	}
	u.User = nil
	u.RawQuery = strings.Join(parametersWithout(u, "user", "password"), "&")
	return u.String(), nil
}

// parametersWithout returns the other parameters as they are written. url.Values would write a space as +, which
// clients of Postgres do not read as one.
func parametersWithout(u *url.URL, names ...string) []string {
	return slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(parameter string) bool {
		name, _, _ := strings.Cut(parameter, "=")
		return name == "" || slices.Contains(names, name)
	})
}

func isURL(conn string) bool {
	return strings.HasPrefix(conn, "postgres://") || strings.HasPrefix(conn, "postgresql://")
}
