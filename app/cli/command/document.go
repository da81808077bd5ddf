package command

import (
	"fmt"
	"os"
)

// MaxDocument is the most bytes of an exported file, and of a reply of the node.
const MaxDocument = 256 << 20

// ReadDocument reads a file of identity export or identity pack.
func ReadDocument(path string) ([]byte, error) {
	if st, err := os.Stat(path); err == nil && st.Size() > MaxDocument {
		return nil, fmt.Errorf("%s has %d bytes; files of identity export have at most %d",
			path, st.Size(), MaxDocument)
	}
	return os.ReadFile(path)
}
