package posttest

import (
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/post"
)

// SaveMetadata replaces the metadata file of a directory.
func SaveMetadata(dir string, m *post.Metadata) error {
	return atomicfile.Replace(filepath.Join(dir, post.MetadataFile), m.Encode(), 0o600)
}
