package tortoise

import "github.com/smeshery/smeshery/pkg/fixed"

// Weight returns the weight of the ballot.
func (d *Decoded) Weight() fixed.Num { return d.ballot.weight() }

// Known reports whether the ballot is already stored.
func (d *Decoded) Known() bool { return d.known }
