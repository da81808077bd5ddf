package roundstore

import "github.com/smeshery/smeshery/pkg/wire"

// StoredProof returns the proof in a directory, also if other files of the round are
// missing; nil if there is none.
func StoredProof(dir FS) (*wire.PoetProof, error) { return loadProof(dir) }

// Saved returns the number of leaves at the last checkpoint.
func (r *Round) Saved() uint64 { return r.saved }
