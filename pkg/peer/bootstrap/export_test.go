package bootstrap

import (
	"path"
	"strconv"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Parse validates and decodes a small document with the expected version. It fails like Read.
func Parse(raw []byte, version string) (*Update, error) {
	u, texts, err := parse(raw, version)
	for _, text := range texts {
		u.ActiveSet = append(u.ActiveSet, lenientATXID(text))
	}
	return u, err
}

// File returns the path of a document in the data directory (spec 08 §12.3).
func File(epoch wire.EpochID, suffix Suffix) string {
	return path.Join("bootstrap", strconv.FormatUint(uint64(epoch), 10), Name(epoch, suffix))
}
