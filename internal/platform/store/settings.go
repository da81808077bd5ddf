package store

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
)

// requiredSettings decide what our statements mean, so they replace every other value.
var requiredSettings = map[string]string{
	// A statement that has waited for a lock must see what the holder of that lock has committed.
	"default_transaction_isolation": "read committed",

	"timezone":                    "UTC",
	"datestyle":                   "ISO, MDY",
	"intervalstyle":               "postgres",
	"bytea_output":                "hex",
	"standard_conforming_strings": "on",
}

// preference is a setting that the user may choose differently.
type preference struct {
	value string
	// yieldsTo reports whether the value that a new session has stays.
	yieldsTo func(setting) bool
}

var preferences = map[string]preference{
	// A crash must not undo what a service has announced, such as a term of a lease or an accepted transaction.
	"synchronous_commit": {"on", func(s setting) bool { return s.isChosenForUs() || s.waitsForStandby() }},

	// Honest statements take minutes at mainnet's size, and would fail on each attempt (docs/design/services.md).
	"statement_timeout":                   {"0", setting.isChosenForUs},
	"lock_timeout":                        {"0", setting.isChosenForUs},
	"transaction_timeout":                 {"0", setting.isChosenForUs},
	"idle_in_transaction_session_timeout": {"0", setting.isChosenForUs},
	"idle_session_timeout":                {"0", setting.isChosenForUs},

	// The server ends connections to dead machines within half a minute. By default their locks would last for hours.
	"tcp_keepalives_idle":     {"10", setting.isChosenForUs},
	"tcp_keepalives_interval": {"5", setting.isChosenForUs},
	"tcp_keepalives_count":    {"3", setting.isChosenForUs},
	"tcp_user_timeout":        {"25000", setting.isChosenForUs},

	// Compiling a statement on a large table takes longer than running it.
	"jit": {"off", setting.isChosenForUs},

	// The benchmarks have measured the plans with these values, but the server's operator knows its hardware.
	"random_page_cost": {"1.1", setting.isChosen},
	"work_mem":         {"16MB", setting.isChosen},
}

// setting is a row of pg_settings.
type setting struct{ Name, Value, Source string }

func (s setting) isChosen() bool { return s.Source != "default" }

// isChosenForUs reports whether the value is from the URL or from ALTER ROLE, and so is not meant for other clients.
func (s setting) isChosenForUs() bool {
	return slices.Contains([]string{"client", "user", "database user"}, s.Source)
}

func (s setting) waitsForStandby() bool { return s.Value != "off" && s.Value != "local" }

// commonSettings returns what a new session must set. It leaves out the preferences that the server is too old for.
func commonSettings(ctx context.Context, conn *pgx.Conn) (map[string]string, error) {
	names := slices.Collect(maps.Keys(preferences))
	found, err := Query[setting](ctx, conn, statement("settings"), pgx.QueryExecModeExec, names).All()
	if err != nil {
		return nil, err
	}
	settings := maps.Clone(requiredSettings)
	for _, current := range found {
		if preferred, known := preferences[current.Name]; known && !preferred.yieldsTo(current) {
			settings[current.Name] = preferred.value
		}
	}
	return settings, nil
}
