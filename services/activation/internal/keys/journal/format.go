package journal

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// formatVersion stands for the file's format, and for the rules by which the guard reads the records.
// Raise it for each new protection that an older release would overlook: that release then refuses the file.
const formatVersion = 3

// ErrVersion means that the file has the format of another release. It is not replaced.
var ErrVersion = errors.New("unknown signing record format")

// header is the first frame, as JSON.
type header struct {
	Version int `json:"version"`
	// Stamp is random. It changes when a file that was not in place is adopted.
	Stamp string `json:"stamp"`
	// Place identifies the file to which the header was written, its directory and its anchor.
	Place string `json:"place"`
	// Machine is the id of the machine that adopted the file.
	Machine string `json:"machine"`
	Servers
}

// Servers are what a replica shares with the others. The header names those with which the records were verified last.
type Servers struct {
	// Database is the store.Identity of the database; empty if the file has met none.
	Database string `json:"database,omitempty"`
	// Bus is a hash of the name of the NATS servers; empty if no replica has used the file.
	Bus string `json:"bus,omitempty"`
}

// frameStart is the size of a frame's length and checksum.
const frameStart = 8

// An entry begins with the identity. These are the offsets of the reason, its time, and the length of the marks, which
// begin at entryStart.
const (
	reasonAt      = 32
	sinceAt       = reasonAt + 1
	marksLengthAt = sinceAt + 8
	entryStart    = marksLengthAt + 2
)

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
	badSize := size == 0 || size > int64(len(body))
	if badSize || checksum(body[:size]) != binary.BigEndian.Uint32(b[4:]) {
		return nil, b
	}
	return body[:size], body[size:]
}

// searchLimit bounds the bytes of which hasFrameAfterDamage computes checksums in vain.
const searchLimit = 1 << 32

// hasFrameAfterDamage reports whether any valid frame follows a damaged one. Unlike a frame that a crash has cut off,
// that one was complete, so its signatures may have been sent.
func hasFrameAfterDamage(frames []byte) bool {
	// Skip the valid frames, and then try each later byte as the start of a frame.
	for payload := frames; payload != nil; {
		payload, frames = cutFrame(frames)
	}
	for checksumBudget := int64(searchLimit); len(frames) > frameStart; frames = frames[1:] {
		size := int64(binary.BigEndian.Uint32(frames))
		body := frames[frameStart:]
		if size > min(checksumBudget, int64(len(body))) || !startsWithEntries(body[:size]) {
			continue
		}
		if payload, _ := cutFrame(frames); payload != nil {
			return true
		}
		checksumBudget -= size
	}
	return false
}

// startsWithEntries spares hasFrameAfterDamage the checksums for the many numbers in a record that look like a frame's
// length.
func startsWithEntries(b []byte) bool {
	const entriesToCheck = 4
	for range entriesToCheck {
		if len(b) < entryStart {
			return false
		}
		_, rest, err := cutEntry(b)
		if len(rest) == 0 {
			return err == nil
		}
		b = rest
	}
	return true
}

// cutHeader returns the zero header, and no rest, if the header is damaged.
func cutHeader(b []byte) (h header, rest []byte, err error) {
	payload, rest := cutFrame(b)
	if payload == nil {
		return header{}, nil, nil
	}
	decoder := json.NewDecoder(bytes.NewReader(payload))
	decoder.DisallowUnknownFields() // an unknown field may be a protection, which the next write would drop
	if err := decoder.Decode(&h); err != nil {
		return header{}, nil, fmt.Errorf("%w: %w; use the newer release", ErrVersion, err)
	}
	if h.Version < formatVersion {
		return header{}, nil, fmt.Errorf("%w: they were written by an older Smeshery version, such as 0.3.0, "+
			"so they are left unchanged; %s", ErrVersion, version.WayForward)
	}
	if h.Version > formatVersion {
		return header{}, nil, fmt.Errorf("%w: version %d, expected %d; use the newer release",
			ErrVersion, h.Version, formatVersion)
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
		payload = append(payload, id[:]...)
		payload = append(payload, byte(r.Reason))
		payload = binary.BigEndian.AppendUint64(payload, uint64(r.Since))
		payload = binary.BigEndian.AppendUint16(payload, uint16(len(marks)))
		payload = append(payload, marks...)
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

// cutEntry decodes the first entry of b, and returns the bytes after it.
func cutEntry(b []byte) (r signing.Record, rest []byte, err error) {
	end := entryStart
	if len(b) >= entryStart {
		end += int(binary.BigEndian.Uint16(b[marksLengthAt:]))
	}
	if len(b) < end {
		return r, nil, fmt.Errorf("%w: an entry is incomplete", signing.ErrRecord)
	}
	reason := signing.Reason(b[reasonAt])
	since := int64(binary.BigEndian.Uint64(b[sinceAt:]))
	r, err = signing.DecodeRecord(reason, since, b[entryStart:end])
	if err != nil {
		return r, nil, err
	}
	return r, b[end:], nil
}
