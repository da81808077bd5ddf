package tortoise

import (
	"errors"
	"fmt"
	"math"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

var errDigest = errors.New("a ballot refers to a value that the digest does not have")

// digest has what counting needs of some ballots of one layer. Most of them agree in their votes
// and declarations, which it has once: a ballot takes 55 bytes.
type digest struct {
	sharedValues
	ballots []digestEntry
}

// Serialize implements codec.Serializer.
func (d *digest) Serialize(c *codec.Coder) {
	d.sharedValues.Serialize(c)
	codec.List(c, &d.ballots, math.MaxUint32)
}

// sharedValues are those to which the entries of a digest refer.
type sharedValues struct {
	opinions []wire.Opinion
	declared []EpochData
}

// Serialize implements codec.Serializer.
func (v *sharedValues) Serialize(c *codec.Coder) {
	codec.List(c, &v.opinions, math.MaxUint32)
	codec.List(c, &v.declared, math.MaxUint32)
}

type digestEntry struct {
	id     wire.BallotID
	atx    wire.ATXID
	proofs uint32
	// opinion is an index. declared counts from 1; with 0 the ballot has ref instead.
	opinion, declared uint32
	ref               wire.BallotID
}

// Serialize implements codec.Serializer.
func (e *digestEntry) Serialize(c *codec.Coder) {
	c.Fixed(e.id[:])
	c.Fixed(e.atx[:])
	c.Compact32(&e.proofs)
	c.Compact32(&e.opinion)
	c.Compact32(&e.declared)
	if e.declared == 0 {
		c.Fixed(e.ref[:])
	}
}

// Serialize implements codec.Serializer.
func (d *EpochData) Serialize(c *codec.Coder) {
	c.Fixed(d.ActiveSet[:])
	c.Fixed(d.Beacon[:])
	c.Compact32(&d.Slots)
}

// EncodeDigest returns the form in which ballots of one layer are stored for Restore. They must be
// in the order in which they were accepted: of several with the same opinion, only the first had
// its votes decoded (spec 06 §9.5 step 6), and the others get those.
func EncodeDigest(ballots []Ballot) ([]byte, error) {
	d := digest{ballots: make([]digestEntry, len(ballots))}
	opinions := make(map[wire.Hash32]int)
	declared := make(map[EpochData]int)
	for i := range ballots {
		b := &ballots[i]
		if opinions[b.Opinion] == 0 {
			d.opinions = append(d.opinions, wire.Opinion{Hash: b.Opinion, Votes: b.Votes})
			opinions[b.Opinion] = len(d.opinions)
		}
		d.ballots[i] = digestEntry{
			id: b.ID, atx: b.ATX, proofs: uint32(b.Proofs), opinion: uint32(opinions[b.Opinion] - 1), ref: b.Ref,
		}
		if b.EpochData == nil {
			continue
		}
		if declared[*b.EpochData] == 0 {
			d.declared = append(d.declared, *b.EpochData)
			declared[*b.EpochData] = len(d.declared)
		}
		d.ballots[i].declared = uint32(declared[*b.EpochData])
	}
	raw, err := codec.Encode(&d)
	if err != nil {
		return nil, fmt.Errorf("encode digest: %w", err)
	}
	return raw, nil
}

// DecodeDigest appends the ballots of a digest to dst. They share their votes and their epoch data,
// and have no Smesher: that is the identity of their ATX.
func DecodeDigest(dst []Ballot, layer wire.LayerID, raw []byte) ([]Ballot, error) {
	d := digestDecoder{layer: layer, ballots: dst}
	if err := codec.Decode(raw, &d); err != nil {
		return dst, fmt.Errorf("digest of layer %d: %w", layer, err)
	}
	return d.ballots, nil
}

// digestDecoder reads a digest without a list of its entries, because a start reads ten million.
type digestDecoder struct {
	sharedValues
	layer   wire.LayerID
	ballots []Ballot
}

// Serialize implements codec.Serializer, only for reading.
func (d *digestDecoder) Serialize(c *codec.Coder) {
	d.sharedValues.Serialize(c)
	var count uint32
	c.Compact32(&count)
	for ; count > 0 && c.Err() == nil; count-- {
		var e digestEntry
		e.Serialize(c)
		if int(e.opinion) >= len(d.opinions) || int(e.declared) > len(d.declared) {
			c.Fail(errDigest)
			return
		}
		d.add(&e)
	}
}

func (d *digestDecoder) add(e *digestEntry) {
	d.ballots = append(d.ballots, Ballot{})
	b := &d.ballots[len(d.ballots)-1]
	b.ID = e.id
	b.Layer = d.layer
	b.ATX = e.atx
	b.Proofs = int(e.proofs)
	b.Ref = e.ref
	b.Opinion = d.opinions[e.opinion].Hash
	b.Votes = d.opinions[e.opinion].Votes
	if e.declared > 0 {
		b.EpochData = &d.declared[e.declared-1]
	}
}
