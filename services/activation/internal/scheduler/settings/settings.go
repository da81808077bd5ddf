package settings

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// byName returns the settings of a request by their names in JSON, which are those of the rows.
func byName(r contract.SmeshingRequest) (names, values []string, err error) {
	r.Delete = nil
	raw, err := json.Marshal(r)
	if err != nil {
		return nil, nil, err
	}
	var all map[string]json.RawMessage
	if err := json.Unmarshal(raw, &all); err != nil {
		return nil, nil, err
	}
	for name, value := range all {
		names, values = append(names, name), append(values, string(value))
	}
	return names, values, nil
}

// Save stores what a request sets. configured has the configuration's value of every setting.
func Save(ctx context.Context, db *store.DB, configured, r contract.SmeshingRequest) error {
	names, values, err := byName(r)
	if err != nil || len(names) == 0 {
		return err
	}
	known, now, err := byName(configured)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, `INSERT INTO settings (name, value, configured)
		SELECT s.name, s.value, c.value
		FROM unnest($1::text[], $2::text[]) AS s (name, value) JOIN unnest($3::text[], $4::text[]) AS c (name,
		value) USING (name)
		ON CONFLICT (name) DO UPDATE SET value = excluded.value, configured = excluded.configured,
		since = clock_timestamp()`,
		names, values, known, now)
	if err != nil {
		return fmt.Errorf("store settings: %w", err)
	}
	return nil
}

// Expire deletes the settings that are older than the configuration, and returns their names.
func Expire(ctx context.Context, db *store.DB, configured contract.SmeshingRequest) ([]string, error) {
	names, values, err := byName(configured)
	if err != nil {
		return nil, err
	}
	rows, err := db.Query(ctx, `DELETE FROM settings AS s USING unnest($1::text[], $2::text[]) AS c (name, value)
		WHERE s.name = c.name AND s.configured <> c.value RETURNING s.name`, names, values)
	if err != nil {
		return nil, fmt.Errorf("compare settings: %w", err)
	}
	old, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("compare settings: %w", err)
	}
	return old, nil
}

// Load returns the settings; fields that are not set are nil.
func Load(ctx context.Context, db *store.DB) (r contract.SmeshingRequest, err error) {
	var raw []byte
	err = db.QueryRow(ctx, "SELECT coalesce(json_object_agg(name, value::json), '{}')::text FROM settings").Scan(&raw)
	if err == nil {
		err = json.Unmarshal(raw, &r)
	}
	if err != nil {
		return r, fmt.Errorf("read settings: %w", err)
	}
	return r, nil
}
