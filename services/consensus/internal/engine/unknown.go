package engine

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/wire"
)

// UnknownATXs returns those ids that are no stored ATXs for an epoch. It fails while the epoch is not in memory.
func (e *Engine) UnknownATXs(epoch wire.EpochID, ids []wire.ATXID) ([]wire.ATXID, error) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	known := e.index.Epoch(epoch)
	if known == nil || epoch >= e.index.end() { // it may be loading
		return nil, fmt.Errorf("the ATXs for epoch %d are not in memory", epoch)
	}
	return known.Missing(ids), nil
}
