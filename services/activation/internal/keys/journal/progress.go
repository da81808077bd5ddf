package journal

import (
	"path/filepath"

	"github.com/smeshery/smeshery/pkg/wire"
)

// ProgressFile returns the file in a directory of keys in which an identity's worker backs up its progress.
func ProgressFile(keys string, id wire.NodeID) string {
	return filepath.Join(keys, Dir, id.String()+".json")
}
