package command

import "github.com/smeshery/smeshery/internal/platform/textfile"

// MaxDocument is the most bytes of an exported file, and of a reply of the node.
const MaxDocument = 256 << 20

// ReadDocument reads a file of identity export or identity pack.
func ReadDocument(path string) ([]byte, error) { return textfile.Read(path, MaxDocument) }
