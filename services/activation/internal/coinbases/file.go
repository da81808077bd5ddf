package coinbases

import (
	"encoding/hex"
	"errors"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/jsonlines"
)

// file is the second copy of the changes.
type file struct {
	path jsonlines.File[line]
	hrp  string
}

// line is a Change in the file. An empty text stands for a value that is nil or zero.
type line struct {
	Identity   string `json:"identity,omitempty"`
	KeyFile    string `json:"key_file,omitempty"`
	Coinbase   string `json:"coinbase"`
	Configured string `json:"configured,omitempty"`
	Time       int64  `json:"time"`
}

func (f file) encode(c *Change) line {
	out := line{KeyFile: c.KeyFile, Time: c.Time}
	if !wire.IsZero(c.Identity) {
		out.Identity = c.Identity.String()
	}
	if c.Coinbase != nil {
		out.Coinbase = address.Text(f.hrp, *c.Coinbase)
	}
	if c.Configured != (wire.Address{}) {
		out.Configured = address.Text(f.hrp, c.Configured)
	}
	return out
}

// decode reports false for a line that is damaged, or has an address of another network.
func (f file) decode(in line) (Change, bool) {
	c := Change{KeyFile: in.KeyFile, Time: in.Time}
	id, idErr := hex.DecodeString(in.Identity)
	copy(c.Identity[:], id)
	var coinbaseErr, configuredErr error
	if in.Coinbase != "" {
		c.Coinbase = new(wire.Address)
		*c.Coinbase, coinbaseErr = address.Parse(f.hrp, in.Coinbase)
	}
	if in.Configured != "" {
		c.Configured, configuredErr = address.Parse(f.hrp, in.Configured)
	}
	return c, errors.Join(idErr, coinbaseErr, configuredErr) == nil && f.encode(&c) == in
}

func (f file) read() (changes []Change, _ error) {
	lines, err := f.path.Read()
	for _, in := range lines {
		if c, ok := f.decode(in); ok {
			changes = append(changes, c)
		}
	}
	return changes, err
}

// add returns when the changes are on disk.
func (f file) add(changes []Change) error { return f.path.Append(slicesx.Map(changes, f.encode)) }
