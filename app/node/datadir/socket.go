package datadir

import "path/filepath"

// Socket returns the path at which the node of a data directory serves the commands of the directory's owner.
func Socket(dir string) string { return filepath.Join(dir, "api", "socket") }
