package db

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// maxAction is the largest entry of an action in bytes: rows of the audit are never deleted.
const maxAction = 16 << 10

// InsertAction appends an operator's action or its result to the audit, and returns the row's id.
func InsertAction(ctx context.Context, q store.Querier, r contract.AuditRequest) (id int64, err error) {
	detail, err := json.Marshal(r)
	if err != nil {
		return 0, fmt.Errorf("encode action: %w", err)
	}
	if len(detail) > maxAction {
		return 0, fmt.Errorf("action has %d bytes, expected at most %d", len(detail), maxAction)
	}
	if r.ID == 0 {
		return store.Query[int64](ctx, q, statement("insert_action"), string(detail)).One()
	}
	return store.Query[int64](ctx, q, statement("insert_action_result"), r.ID, string(detail)).One()
}
