package budget

import (
	"errors"

	"github.com/smeshery/smeshery/internal/domain/settings"
)

// Limits of all calls together. With 0 cores, any number of calls may compute at a time.
type Limits settings.Budget

// Validate requires positive limits.
func (l Limits) Validate() error {
	allPositive := l.Requests > 0 && l.Answers > 0 && l.Streams > 0 && l.IDs > 0
	if l.Cores < 0 || !allPositive {
		return errors.New("call limits must be positive")
	}
	return nil
}
