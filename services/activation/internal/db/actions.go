package db

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// maxAction is the largest entry of an action in bytes: rows of the audit are never deleted.
const maxAction = 16 << 10

// InsertAction appends an operator's action or its result to the audit, and returns the row's id. That is 0 for the
// conclusion of an action that is not running.
func InsertAction(ctx context.Context, q store.Querier, r contract.AuditRequest) (id int64, err error) {
	var goal []byte
	if r.Goal != nil {
		if goal, err = protobuf.Marshal(r.Goal); err != nil {
			return 0, fmt.Errorf("encode goal of action: %w", err)
		}
		r.Goal = nil // it may name all identities, so it is kept only while the action runs
	}
	detail, err := json.Marshal(r)
	if err != nil {
		return 0, fmt.Errorf("encode action: %w", err)
	}
	switch {
	case len(detail) > maxAction:
		return 0, fmt.Errorf("action has %d bytes, expected at most %d", len(detail), maxAction)
	case r.ID == 0:
		return store.Query[int64](ctx, q, statement("insert_action"), string(detail)).One()
	case r.Concludes:
		return store.Query[int64](ctx, q, statement("conclude_action"), r.ID, string(detail)).OrZero()
	default:
		return store.Query[int64](ctx, q, statement("insert_action_result"), r.ID, string(detail), goal).One()
	}
}
