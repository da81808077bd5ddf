package signing

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrRecord means that stored bytes are no Record.
var ErrRecord = errors.New("invalid signing record")

// markSize is the encoded size of kind, major, minor and hash.
const markSize = 1 + 4 + 4 + 32

// AppendMarks appends the encoded marks of a record: 41 bytes for each, in the order of Marks.
func (r *Record) AppendMarks(b []byte) []byte {
	for slot, hash := range r.Marks() {
		b = binary.BigEndian.AppendUint64(append(b, byte(slot.Kind)), slot.Number())
		b = append(b, hash[:]...)
	}
	return b
}

// DecodeRecord returns the record with a reason, its time, and the bytes of AppendMarks. The error is ErrRecord.
func DecodeRecord(reason Reason, since int64, encoded []byte) (Record, error) {
	r := Record{Reason: reason, Since: since}
	if reason >= reasons || len(encoded)%markSize != 0 {
		return Record{}, fmt.Errorf("%w: reason %d, and marks of %d bytes", ErrRecord, uint8(reason), len(encoded))
	}
	for b := encoded; len(b) > 0; b = b[markSize:] {
		slot := Slot{SlotKind(b[0]), binary.BigEndian.Uint32(b[1:]), binary.BigEndian.Uint32(b[5:])}
		if slot.Kind == SlotUnknown || int(slot.Kind) > len(r.kinds) {
			return Record{}, fmt.Errorf("%w: %v is not guarded", ErrRecord, slot)
		}
		if m := &r.kinds[slot.Kind-1]; m.n > 0 && slot.Major <= m.list[0].Major {
			return Record{}, fmt.Errorf("%w: %v is out of order", ErrRecord, slot)
		}
		r.Add(slot, wire.Hash32(b[9:markSize]))
	}
	return r, nil
}
