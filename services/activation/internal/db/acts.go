package db

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// maxAct is the largest entry of an act in bytes: rows of the audit are never deleted.
const maxAct = 16 << 10

// InsertAct appends an operator's act or its result to the audit, and returns the row's id.
func InsertAct(ctx context.Context, q store.Querier, r contract.AuditRequest) (id int64, err error) {
	detail, err := json.Marshal(r)
	if err != nil {
		return 0, fmt.Errorf("encode act: %w", err)
	}
	if len(detail) > maxAct {
		return 0, fmt.Errorf("act has %d bytes, expected at most %d", len(detail), maxAct)
	}
	if err := q.QueryRow(ctx, statement("insert_act"), r.ID, string(detail)).Scan(&id); err != nil {
		return 0, fmt.Errorf("store act: %w", err)
	}
	return id, nil
}
