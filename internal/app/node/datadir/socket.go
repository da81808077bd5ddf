package datadir

import "path/filepath"

// Socket returns the path at which the node of a data directory serves smeshery.v1 to the directory's owner.
func Socket(dir string) string { return filepath.Join(dir, "api", "socket") }
