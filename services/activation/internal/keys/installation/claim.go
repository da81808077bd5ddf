package installation

import (
	"hash/fnv"
	"os"
)

// claim is a process's lock on a directory of keys. Those of processes with the same
// database go together, those of others exclude each other.
type claim struct {
	dir *os.File
	// server is the database's running server.
	server string
}

// acquire reports whether no process with another database has the directory. A claim
// that is held moves on when its server restarts, or another one takes over.
func (c *claim) acquire(dir, server string) (bool, error) {
	first := c.dir == nil
	if first {
		var err error
		if c.dir, err = os.Open(dir); err != nil {
			return false, err
		}
	}
	// Each server has a byte of its own, which its processes lock for reading.
	h := fnv.New64a()
	_, _ = h.Write([]byte(server))
	at := int64(h.Sum64()>>2) + 1
	c.moveTo(at)
	if first && c.othersBeside(at) {
		c.release()
		return false, nil
	}
	c.server = server
	return true, nil
}

func (c *claim) release() {
	if c.dir != nil {
		_ = c.dir.Close()
	}
	*c = claim{}
}
