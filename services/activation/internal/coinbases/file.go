package coinbases

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// file is the second copy of the changes.
type file struct {
	path string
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
func (f file) decode(text []byte) (Change, bool) {
	var in line
	if json.Unmarshal(text, &in) != nil {
		return Change{}, false
	}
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

func (f file) isMissing() bool {
	_, err := os.Stat(f.path)
	return errors.Is(err, fs.ErrNotExist)
}

func (f file) read() (changes []Change, _ error) {
	content, err := os.ReadFile(f.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for text := range bytes.Lines(content) {
		if c, ok := f.decode(text); ok {
			changes = append(changes, c)
		}
	}
	return changes, nil
}

// add returns when the changes are on disk.
func (f file) add(changes []Change) error {
	if len(changes) == 0 {
		return nil
	}
	content := bytes.NewBufferString("\n") // it ends a line that a crash has cut off
	for i := range changes {
		if err := json.NewEncoder(content).Encode(f.encode(&changes[i])); err != nil {
			return err
		}
	}
	out, err := os.OpenFile(f.path, os.O_WRONLY|os.O_APPEND, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return f.create(content.Bytes())
	}
	if err != nil {
		return err
	}
	_, err = out.Write(content.Bytes())
	return errors.Join(err, out.Sync(), out.Close())
}

func (f file) create(content []byte) error {
	if err := os.MkdirAll(filepath.Dir(f.path), 0o700); err != nil {
		return err
	}
	return atomicfile.Create(f.path, content, 0o600)
}
