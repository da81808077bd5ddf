package diskwatch

import (
	"strings"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// mountsOf returns the ids of the mounts on the way to an absolute path, without using any of them.
func mountsOf(path string) string {
	var ids []string
	for _, m := range hostos.MountsOf(path) {
		ids = append(ids, m.ID)
	}
	return strings.Join(ids, " ")
}
