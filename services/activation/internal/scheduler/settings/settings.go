package settings

import (
	"context"
	"encoding/json"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// byName returns the settings of a request by their names in JSON, which also name their rows.
func byName(r contract.SmeshingRequest) (names, values []string, err error) {
	r.Delete = nil // a deletion is an action, and no setting
	raw, err := json.Marshal(r)
	if err != nil {
		return nil, nil, err
	}
	var all map[string]json.RawMessage
	if err := json.Unmarshal(raw, &all); err != nil {
		return nil, nil, err
	}
	for name, value := range all {
		names = append(names, name)
		values = append(values, string(value))
	}
	return names, values, nil
}

// Save stores what a request sets. configured has the configuration's value of every setting.
func Save(ctx context.Context, db *store.DB, configured, r contract.SmeshingRequest) error {
	names, values, err := byName(r)
	if err != nil || len(names) == 0 {
		return err
	}
	configuredNames, configuredValues, err := byName(configured)
	if err != nil {
		return err
	}
	return store.Exec(ctx, db, statement("save"),
		names, values, configuredNames, configuredValues)
}

// Expire clears the settings that are older than the configuration, and returns their names.
func Expire(ctx context.Context, db *store.DB, configured contract.SmeshingRequest) ([]string, error) {
	names, values, err := byName(configured)
	if err != nil {
		return nil, err
	}
	return store.Query[string](ctx, db, statement("expire"), names, values).All()
}

// Load returns the settings; fields that are not set are nil.
func Load(ctx context.Context, db *store.DB) (contract.SmeshingRequest, error) {
	return store.Query[contract.SmeshingRequest](ctx, db, statement("load")).One()
}
