package post

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spacemeshos/post/shared"

	"github.com/smeshery/smeshery/pkg/wire"
)

// MetadataFile is the name of a data directory's metadata. Package shared does not have this name.
const MetadataFile = "postdata_metadata.json"

// maxMetadataSize bounds what is parsed; real files have some 300 bytes.
const maxMetadataSize = 64 << 10

// ErrMetadata means that a metadata file is invalid.
var ErrMetadata = errors.New("post: bad metadata file")

// Metadata describes a data directory (spec 02 §3.2). Scrypt's N is not part of it:
// only verification detects data of another N. It is a shared.PostMetadata whose lengths have been checked.
type Metadata struct {
	NodeID        wire.NodeID
	CommitmentATX wire.ATXID
	LabelsPerUnit uint64
	NumUnits      uint32
	MaxFileSize   uint64  // bytes
	Nonce         *uint64 // VRF nonce
	NonceValue    []byte  // the first 16 bytes of its label, or nil
	LastPosition  *uint64 // of the search past the data
}

// Layout returns how the labels are divided into files. The error is ErrMetadata.
func (m *Metadata) Layout() (Layout, error) {
	l, ok := NewLayout(m.LabelsPerUnit, m.NumUnits, m.MaxFileSize)
	if !ok {
		return l, fmt.Errorf("%w: sizes overflow", ErrMetadata)
	}
	return l, nil
}

// Encode returns the content of the file: tabs, fields in order, no newline at the end.
func (m *Metadata) Encode() []byte {
	out := shared.PostMetadata{
		NodeId: m.NodeID[:], CommitmentAtxId: m.CommitmentATX[:],
		LabelsPerUnit: m.LabelsPerUnit, NumUnits: m.NumUnits, MaxFileSize: m.MaxFileSize,
		Nonce: m.Nonce, NonceValue: m.NonceValue, LastPosition: m.LastPosition,
	}
	raw, err := json.MarshalIndent(out, "", "\t")
	if err != nil {
		panic(err) // numbers and bytes always encode
	}
	return raw
}

// ParseMetadata reads a metadata file of this or another PoST tool. It fails with
// ErrMetadata.
func ParseMetadata(raw []byte) (*Metadata, error) {
	var in shared.PostMetadata
	if len(raw) > maxMetadataSize {
		return nil, fmt.Errorf("%w: %d bytes", ErrMetadata, len(raw))
	}
	if err := json.Unmarshal(raw, &in); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMetadata, err)
	}
	switch {
	case len(in.NodeId) != 32:
		return nil, fmt.Errorf("%w: NodeId has %d bytes", ErrMetadata, len(in.NodeId))
	case len(in.CommitmentAtxId) != 32:
		return nil, fmt.Errorf("%w: CommitmentAtxId has %d bytes", ErrMetadata, len(in.CommitmentAtxId))
	case in.LabelsPerUnit == 0 || in.NumUnits == 0 || in.MaxFileSize == 0:
		return nil, fmt.Errorf("%w: LabelsPerUnit, NumUnits or MaxFileSize is missing or 0", ErrMetadata)
	}
	m := &Metadata{
		NodeID: wire.NodeID(in.NodeId), CommitmentATX: wire.ATXID(in.CommitmentAtxId),
		LabelsPerUnit: in.LabelsPerUnit, NumUnits: in.NumUnits, MaxFileSize: in.MaxFileSize,
		Nonce: in.Nonce, LastPosition: in.LastPosition,
	}
	if len(in.NonceValue) > 0 {
		if len(in.NonceValue) != LabelSize {
			return nil, fmt.Errorf("%w: NonceValue has %d bytes", ErrMetadata, len(in.NonceValue))
		}
		m.NonceValue = in.NonceValue
	}
	return m, nil
}
