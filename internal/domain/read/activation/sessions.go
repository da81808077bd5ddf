package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// MaxEndedSessions bounds the rows of each role. If a role has that many, its sessions that do not expire after all of
// them have ended, too. So a user who signs out again and again revives no session, and ends none of the other role.
const MaxEndedSessions = 256

// EndedSessions are the sessions of the console whose users have signed out.
type EndedSessions struct {
	ids map[string]bool
	// through has the expiry up to which all sessions have ended: of operators for true, of viewers for false.
	through map[bool]time.Time
}

// SessionsEndedThrough returns all sessions that do not expire after a time.
func SessionsEndedThrough(t time.Time) *EndedSessions {
	return &EndedSessions{through: map[bool]time.Time{false: t, true: t}}
}

// Contains reports whether a session has ended.
func (e *EndedSessions) Contains(id string, operator bool, expires time.Time) bool {
	return e.ids[id] || !expires.After(e.through[operator])
}

// ReadEndedSessions returns the sessions that were ended, or have expired by now.
func ReadEndedSessions(ctx context.Context, q store.Querier, now time.Time) (*EndedSessions, error) {
	type session struct {
		ID       string
		Operator bool
		Expires  time.Time
	}
	ended := SessionsEndedThrough(now)
	count := make(map[bool]int)
	ended.ids = make(map[string]bool)
	err := store.Query[session](ctx, q, statement("ended_sessions"), now).Each(func(s session) {
		ended.ids[s.ID] = true
		count[s.Operator]++
		if count[s.Operator] == MaxEndedSessions { // older rows may be gone, so all older sessions count as ended
			ended.through[s.Operator] = s.Expires
		}
	})
	if err != nil {
		return nil, err
	}
	return ended, nil
}
