package replay

import (
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Progress receives reports about a replay. Only Notice may be called concurrently.
type Progress interface {
	// Objects reports how many objects of a kind are done, including known ones.
	Objects(k history.Kind, done, total int)
	// Layer reports a processed layer; last is the last one to process.
	Layer(layer, last wire.LayerID)
	// Notice reports an event that the user should see immediately.
	Notice(format string, args ...any)
}

// quiet is a Progress that does nothing.
type quiet struct{}

// Objects implements Progress.
func (quiet) Objects(history.Kind, int, int) {}

// Layer implements Progress.
func (quiet) Layer(_, _ wire.LayerID) {}

// Notice implements Progress.
func (quiet) Notice(string, ...any) {}
