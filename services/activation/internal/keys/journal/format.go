package journal

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// version of the file's format.
const version = 1

// ErrVersion means that the file has a format of a later release. It is not replaced.
var ErrVersion = errors.New("unknown format of signing records")

// header is the first frame, as JSON.
type header struct {
	Version int `json:"version"`
	// Stamp is random. It changes when a file that was not in place is adopted.
	Stamp string `json:"stamp"`
	// Place is that of the file to which the header was written.
	Place string `json:"place"`
	// Machine is the id of the machine that adopted the file.
	Machine string `json:"machine"`
}

// frameStart is the size of a frame's length and checksum.
const frameStart = 8

// entryStart is the size of an entry's identity, reason, time, and length of marks.
const entryStart = 32 + 1 + 8 + 2

func checksum(payload []byte) uint32 {
	return crc32.Checksum(payload, crc32.MakeTable(crc32.Castagnoli))
}

func appendFrame(b, payload []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(len(payload)))
	return append(binary.BigEndian.AppendUint32(b, checksum(payload)), payload...)
}

// cutFrame returns nil for a frame that is incomplete or damaged.
func cutFrame(b []byte) (payload, rest []byte) {
	if len(b) < frameStart {
		return nil, b
	}
	size := int64(binary.BigEndian.Uint32(b))
	body := b[frameStart:]
	if size == 0 || size > int64(len(body)) || checksum(body[:size]) != binary.BigEndian.Uint32(b[4:]) {
		return nil, b
	}
	return body[:size], body[size:]
}

// searchLimit bounds the bytes of which hasGap computes checksums in vain.
const searchLimit = 1 << 32

// hasGap reports whether any valid frame follows a damaged one. Unlike a frame that a crash has cut off, that one was
// complete, so its signatures may have been sent.
func hasGap(frames []byte) bool {
	for payload := frames; payload != nil; {
		payload, frames = cutFrame(frames)
	}
	for left := int64(searchLimit); len(frames) > frameStart; frames = frames[1:] {
		size := int64(binary.BigEndian.Uint32(frames))
		body := frames[frameStart:]
		if size > min(left, int64(len(body))) || !startsWithEntries(body[:size]) {
			continue
		}
		if payload, _ := cutFrame(frames); payload != nil {
			return true
		}
		left -= size
	}
	return false
}

// startsWithEntries spares hasGap the checksums for the many numbers in a record that look like a frame's length.
func startsWithEntries(b []byte) bool {
	for range 4 {
		if len(b) < entryStart {
			return false
		}
		_, rest, err := cutEntry(b)
		if b = rest; len(b) == 0 {
			return err == nil
		}
	}
	return true
}

// cutHeader returns the zero header, and no rest, if the header is damaged.
func cutHeader(b []byte) (h header, rest []byte, err error) {
	payload, rest := cutFrame(b)
	if payload == nil {
		return header{}, nil, nil
	}
	if err := json.Unmarshal(payload, &h); err != nil || h.Version != version {
		return header{}, nil, fmt.Errorf("%w: version %d, expected %d", ErrVersion, h.Version, version)
	}
	return h, rest, nil
}

// records are by identity.
type records map[wire.NodeID]*signing.Record

func (all records) merge(id wire.NodeID, r *signing.Record) {
	if all[id] == nil {
		all[id] = new(signing.Record)
	}
	all[id].Merge(r)
}

// appendTo appends a frame with all records, or nothing if there is none.
func (all records) appendTo(b []byte) []byte {
	if len(all) == 0 {
		return b
	}
	var payload, marks []byte
	for id, r := range all {
		marks = r.AppendMarks(marks[:0])
		payload = binary.BigEndian.AppendUint64(append(append(payload, id[:]...), byte(r.Reason)), uint64(r.Since))
		payload = append(binary.BigEndian.AppendUint16(payload, uint16(len(marks))), marks...)
	}
	return appendFrame(b, payload)
}

// readFrames merges the whole frames of b, and returns the bytes after them.
func (all records) readFrames(b []byte) (rest []byte, err error) {
	for {
		var payload []byte
		if payload, b = cutFrame(b); payload == nil {
			return b, nil
		}
		if err := all.readEntries(payload); err != nil {
			return nil, err
		}
	}
}

func (all records) readEntries(b []byte) error {
	for len(b) > 0 {
		r, rest, err := cutEntry(b)
		if err != nil {
			return err
		}
		all.merge(wire.NodeID(b), &r)
		b = rest
	}
	return nil
}

// cutEntry returns no rest with an error.
func cutEntry(b []byte) (r signing.Record, rest []byte, err error) {
	if len(b) < entryStart || len(b) < entryStart+int(binary.BigEndian.Uint16(b[41:])) {
		return r, nil, fmt.Errorf("%w: an entry is incomplete", signing.ErrRecord)
	}
	end := entryStart + int(binary.BigEndian.Uint16(b[41:]))
	r, err = signing.DecodeRecord(signing.Reason(b[32]), int64(binary.BigEndian.Uint64(b[33:])), b[entryStart:end])
	if err != nil {
		return r, nil, err
	}
	return r, b[end:], nil
}
