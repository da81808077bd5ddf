package db

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// EndSession stores that a session of the console has ended, and deletes the rows that read.EndedSessions implies.
func EndSession(ctx context.Context, q store.Execer, r contract.EndSessionRequest) error {
	_, err := q.Exec(ctx, statement("end_session"), r.Session, r.Operator, r.Expires, read.MaxEndedSessions)
	if err != nil {
		return fmt.Errorf("end session: %w", err)
	}
	return nil
}
