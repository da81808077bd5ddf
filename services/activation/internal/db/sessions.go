package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// EndSession stores that a session of the console has ended, and deletes the rows that read.EndedSessions implies.
func EndSession(ctx context.Context, q store.Execer, r contract.EndSessionRequest) error {
	return store.Exec(ctx, q, statement("end_session"), r.Session, r.Operator, r.Expires, read.MaxEndedSessions)
}
