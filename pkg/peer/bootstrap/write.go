package bootstrap

import (
	"bufio"
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"io"
	"iter"

	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Writer writes one document.
type Writer struct {
	Epoch  wire.EpochID
	Kind   Suffix
	Beacon wire.Beacon
	// Key signs the document, unless it is nil.
	Key ed25519.PrivateKey
}

func (d *Writer) head() string {
	return fmt.Sprintf(`{"version":%q,"data":{"epoch":{"number":%d,"beacon":"%x","activeSet":[`,
		Version, uint32(d.Epoch), d.Beacon[:])
}

// tail has the signature, so that the set is hashed while it is sent.
func (d *Writer) tail(set wire.Hash32) string {
	if d.Key == nil {
		return "]}}}"
	}
	signature := ed25519.Sign(d.Key, signed(Name(d.Epoch, d.Kind), d.Epoch, d.Beacon, set))
	return fmt.Sprintf(`]}},"signature":"%x"}`, signature)
}

// Length returns the number of bytes that Write writes for a number of ids.
func (d *Writer) Length(ids int) int {
	const each = len(`"",`) + 2*len(wire.ATXID{})
	return len(d.head()) + max(ids*each-len(","), 0) + len(d.tail(wire.Hash32{}))
}

// Write streams a document of any size. Its signature is valid only if set is sorted. The error comes from w or from
// set.
func (d *Writer) Write(w io.Writer, set iter.Seq2[wire.ATXID, error]) error {
	out := bufio.NewWriterSize(w, 16<<10)
	hasher := setstream.NewHasher()
	_, _ = out.WriteString(d.head()) // the writer keeps its first error
	before := `"`
	text := make([]byte, 0, 80)
	one := make([]wire.ATXID, 1)
	for id, err := range set {
		if err != nil {
			return err
		}
		one[0] = id
		hasher.Add(one)
		text = append(hex.AppendEncode(append(text[:0], before...), id[:]), '"')
		if _, err := out.Write(text); err != nil {
			return err
		}
		before = `,"`
	}
	_, _ = out.WriteString(d.tail(hasher.Sum()))
	return out.Flush()
}
