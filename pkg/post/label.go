package post

import (
	"encoding/binary"

	"github.com/zeebo/blake3"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Commitment returns the hash that binds PoST data to an identity and an ATX (spec 02 §2.1).
func Commitment(id wire.NodeID, commitmentATX wire.ATXID) [32]byte {
	var in [64]byte
	copy(in[:32], id[:])
	copy(in[32:], commitmentATX[:])
	return blake3.Sum256(in[:])
}

// FullLabel is the full output of the label function. The first 16 bytes are stored on
// disk; all 32 are compared with the VRF difficulty (spec 02 §2.2).
type FullLabel [32]byte

// Short returns the label as it is stored on disk.
func (l *FullLabel) Short() [LabelSize]byte { return [LabelSize]byte(l[:LabelSize]) }

// Place identifies a label. Any index is valid, also one past the end of the data.
type Place struct {
	Commitment [32]byte
	Index      uint64
}

// Labeler computes labels of one cost. It keeps its scratch memory (128·N bytes a
// lane, 1 MiB on mainnet) and must be used by one goroutine at a time.
type Labeler struct {
	cost    Scrypt
	kernel  labelKernel
	lanes   int
	scratch scratch
	keys    [maxLanes]keyedHash
	states  [maxLanes]mixState
	places  [maxLanes]Place
	labels  [maxLanes]FullLabel
}

// NewLabeler fails with ErrScryptParams for parameters for which no labels are defined.
// Scratch memory is allocated on first use.
func NewLabeler(cost Scrypt) (*Labeler, error) {
	if !cost.computable() {
		return nil, ErrScryptParams
	}
	return &Labeler{cost: cost, kernel: labelKernels()[0], lanes: maxLanes}, nil
}

// Lanes returns the number of places for which Fill is most efficient.
func (l *Labeler) Lanes() int { return l.kernel.lanes }

// SetLanes limits the number of labels that are computed at once, from 1 to Lanes. Fewer
// lanes need less of the processor's cache.
func (l *Labeler) SetLanes(lanes int) { l.lanes = min(max(lanes, 1), maxLanes) }

// Label computes one label.
func (l *Labeler) Label(at Place) FullLabel {
	var out [1]FullLabel
	l.Fill([]Place{at}, out[:])
	return out[0]
}

// Fill computes out[i] of places[i]; places may belong to different commitments.
// out must be at least as long as places.
func (l *Labeler) Fill(places []Place, out []FullLabel) {
	for len(places) > 0 {
		n := min(len(places), l.lanes)
		l.fillLanes(places[:n], out[:n])
		places = places[n:]
		out = out[n:]
	}
}

func (l *Labeler) fillLanes(places []Place, out []FullLabel) {
	if l.cost.R != 1 || l.cost.P != 1 {
		for i, at := range places {
			password := labelPassword(at)
			// The cost was checked by NewLabeler, so this cannot fail.
			_ = DeriveKey(password[:], nil, l.cost, out[i][:])
		}
		return
	}
	var bytes [128]byte
	for i, at := range places {
		password := labelPassword(at)
		l.keys[i].setKey(password[:])
		l.keys[i].derive(nil, bytes[:])
		for w := range l.states[i] {
			l.states[i][w] = binary.LittleEndian.Uint32(bytes[4*w:])
		}
	}
	l.kernel.mix(&l.states, len(places), &l.scratch, l.cost.N)
	for i := range places {
		for w, v := range l.states[i] {
			binary.LittleEndian.PutUint32(bytes[4*w:], v)
		}
		l.keys[i].derive(bytes[:], out[i][:])
	}
}

func labelPassword(at Place) (password [keccakRate]byte) {
	copy(password[:], at.Commitment[:])
	binary.LittleEndian.PutUint64(password[32:], at.Index)
	return password
}

// Range writes the labels start, start+1, … into out, 16 bytes each, and passes each to
// search, which may be nil. len(out) must be a multiple of 16.
func (l *Labeler) Range(commitment [32]byte, start uint64, out []byte, search *NonceSearch) {
	for len(out) > 0 {
		n := min(len(out)/LabelSize, l.lanes)
		if n == 0 {
			return
		}
		for i := range n {
			l.places[i] = Place{Commitment: commitment, Index: start + uint64(i)}
		}
		l.fillLanes(l.places[:n], l.labels[:n])
		for i := range n {
			copy(out[LabelSize*i:], l.labels[i][:LabelSize])
			search.Offer(start+uint64(i), &l.labels[i])
		}
		start += uint64(n)
		out = out[LabelSize*n:]
	}
}
