package statetest

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// ForgetRules lets the next start have other pinned settings than the last one.
func ForgetRules(ctx context.Context, q store.Execer) error {
	_, err := q.Exec(ctx, "UPDATE state.genesis SET rules = ''")
	return err
}
