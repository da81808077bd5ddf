package bootstrap

import (
	"bufio"
	"encoding/hex"
	"fmt"
	"io"
	"iter"

	"github.com/smeshery/smeshery/pkg/wire"
)

const tail = "]}}}"

func head(epoch wire.EpochID, beacon wire.Beacon) string {
	return fmt.Sprintf(`{"version":%q,"data":{"epoch":{"number":%d,"beacon":"%x","activeSet":[`,
		Version, uint32(epoch), beacon[:])
}

// Length returns the number of bytes that Write writes for a number of ids.
func Length(epoch wire.EpochID, ids int) int {
	const each = len(`"",`) + 2*len(wire.ATXID{})
	return len(head(epoch, wire.Beacon{})) + max(ids*each-len(","), 0) + len(tail)
}

// Write streams a document of any size. The error is that of w or of set.
func Write(w io.Writer, epoch wire.EpochID, beacon wire.Beacon, set iter.Seq2[wire.ATXID, error]) error {
	out := bufio.NewWriterSize(w, 16<<10)
	_, _ = out.WriteString(head(epoch, beacon)) // the writer retains its first error
	before := `"`
	text := make([]byte, 0, 80)
	for id, err := range set {
		if err != nil {
			return err
		}
		text = append(hex.AppendEncode(append(text[:0], before...), id[:]), '"')
		if _, err := out.Write(text); err != nil {
			return err
		}
		before = `,"`
	}
	_, _ = out.WriteString(tail)
	return out.Flush()
}
