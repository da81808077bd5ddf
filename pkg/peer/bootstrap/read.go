package bootstrap

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/smeshery/smeshery/pkg/codec/jsonlist"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
)

// MaxDocument allows the largest active set with an indented line for each id, in bytes.
const MaxDocument = 100 * wire.MaxActiveSet

// Document is a document of any size.
type Document struct {
	Epoch wire.EpochID
	// Beacon is zero in a document with only the active set.
	Beacon wire.Beacon
	// Size is the number of ids of the set.
	Size int
	// buckets has the ids by their first byte, so that no list of all is copied while it grows.
	buckets   [256]bucket
	signature []byte
}

// Read validates and decodes a document with the expected version, of which it keeps 40 bytes for each id. Errors
// come from this package and from r.
//
// A node that lacks the beacon loses the epoch. So Read calls beacon as soon as it has a valid one, with a document
// that has no set, and whatever becomes of the set. It may do so twice.
func Read(r io.Reader, version string, beacon func(*Document)) (*Document, error) {
	d := new(Document)
	report := func(u *Update) {
		hasBeacon := u != nil && u.Epoch != 0 && u.Beacon != (wire.Beacon{})
		if hasBeacon {
			beacon(&Document{Epoch: u.Epoch, Beacon: u.Beacon})
		}
	}
	rest, err := jsonlist.List{
		Path: []string{"data", "epoch", "activeSet"}, Visit: d.add,
		Begin: func(head []byte) {
			u, _, _ := parse(head, version) // the members that it lacks may follow
			report(u)
		},
	}.Extract(r)
	if errors.Is(err, jsonlist.ErrInvalid) {
		return nil, fmt.Errorf("%w: %w", ErrNotJSON, err)
	}
	if err != nil {
		return nil, err
	}
	u, last, err := parse(rest, version)
	if err != nil {
		return nil, err
	}
	report(u)
	d.Epoch = u.Epoch
	d.Beacon = u.Beacon
	d.signature = signatureIn(rest)
	if err := d.finish(last); err != nil {
		return nil, err
	}
	return d, nil
}

// add only counts the ids above the limit, because the beacon may follow them.
func (d *Document) add(text []byte) error {
	d.Size++
	if d.Size > wire.MaxActiveSet {
		return nil
	}
	var id wire.ATXID
	plain := len(text) == hex.EncodedLen(len(id))
	if plain {
		_, err := hex.Decode(id[:], text)
		plain = err == nil
	}
	if !plain {
		id = lenientATXID(string(text))
	}
	d.buckets[id[0]].add(&id, text)
	return nil
}

// finish adds the last ids, and sorts and validates the set.
func (d *Document) finish(last []string) error {
	for _, text := range last {
		_ = d.add([]byte(text))
	}
	if d.Size > wire.MaxActiveSet {
		return fmt.Errorf("%w: %d", ErrTooManyIDs, d.Size)
	}
	for i := range d.buckets {
		if !d.buckets[i].finish() {
			return errStrings
		}
	}
	return nil
}

// Set is the stream of the sorted ids (spec 08 §12.4).
func (d *Document) Set(yield func([]wire.ATXID) bool) {
	for i := range d.buckets {
		if !yield(d.buckets[i].ids) {
			return
		}
	}
}

// Hash returns the hash of the set.
func (d *Document) Hash() wire.Hash32 {
	hasher := setstream.NewHasher()
	for ids := range d.Set {
		hasher.Add(ids)
	}
	return hasher.Sum()
}
