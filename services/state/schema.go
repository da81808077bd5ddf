package state

import (
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"

	"github.com/smeshery/smeshery/services/state/internal/db"
)

const schemaName = "state"

// Schema returns the service's schema in Postgres.
func Schema() store.Schema {
	return store.Schema{Name: schemaName, Parts: []store.Part{db.Part(), db.ListsPart(), outbox.Part(), lease.Part()}}
}
