package checkpoint

import (
	"bytes"
	"encoding/base64"
	"math"
	"slices"
	"strconv"

	"github.com/smeshery/smeshery/pkg/wire"
)

// appendATX encodes an ATX as json.Marshal encodes an atxJSON, which is too slow for millions of ATXs.
func appendATX(b []byte, a *ATX) []byte {
	b = appendBytes(b, `{"id":"`, a.ID[:])
	b = appendNumber(b, `","epoch":`, uint64(a.PublishEpoch))
	b = appendBytes(b, `,"commitmentAtx":"`, a.Commitment[:])
	if wire.IsZero(a.Marriage) {
		b = append(b, `","marriageAtx":null`...)
	} else {
		b = append(appendBytes(b, `","marriageAtx":"`, a.Marriage[:]), '"')
	}
	b = appendNumber(b, `,"vrfNonce":`, a.VRFNonce)
	b = appendNumber(b, `,"baseTickHeight":`, a.BaseTickHeight)
	b = appendNumber(b, `,"tickCount":`, a.TickCount)
	b = appendBytes(b, `,"publicKey":"`, a.Smesher[:])
	b = appendNumber(b, `","sequence":`, a.Sequence)
	b = appendBytes(b, `,"coinbase":"`, a.Coinbase[:])
	b = appendNumber(b, `","numUnits":`, uint64(a.NumUnits))
	members := make([][]byte, 0, 1)
	for id, units := range a.Units {
		members = append(members, appendNumber(appendBytes(make([]byte, 0, 64), `"`, id[:]), `":`, uint64(units)))
	}
	slices.SortFunc(members, bytes.Compare)
	b = append(append(b, `,"units":{`...), bytes.Join(members, []byte(","))...)
	return append(b, `}}`...)
}

func appendBytes(b []byte, before string, value []byte) []byte {
	return base64.StdEncoding.AppendEncode(append(b, before...), value)
}

func appendNumber(b []byte, before string, value uint64) []byte {
	return strconv.AppendUint(append(b, before...), value, 10)
}

// canonicalATX decodes an ATX that is exactly as nodes write it; ok is false for all other texts.
// It has the result of anyATX, which is too slow for millions of ATXs.
func canonicalATX(raw []byte) (a ATX, ok bool) {
	c := cursor{rest: raw, ok: true}
	c.bytes(`{"id":"`, a.ID[:])
	a.PublishEpoch = wire.EpochID(c.number(`","epoch":`, math.MaxUint32))
	c.bytes(`,"commitmentAtx":"`, a.Commitment[:])
	if !c.skip(`","marriageAtx":null`) {
		c.bytes(`","marriageAtx":"`, a.Marriage[:])
		c.expect(`"`)
	}
	a.VRFNonce = c.number(`,"vrfNonce":`, math.MaxUint64)
	a.BaseTickHeight = c.number(`,"baseTickHeight":`, math.MaxUint64)
	a.TickCount = c.number(`,"tickCount":`, math.MaxUint64)
	c.bytes(`,"publicKey":"`, a.Smesher[:])
	a.Sequence = c.number(`","sequence":`, math.MaxUint64)
	c.bytes(`,"coinbase":"`, a.Coinbase[:])
	a.NumUnits = uint32(c.number(`","numUnits":`, math.MaxUint32))
	a.Units = make(map[wire.NodeID]uint32, 1)
	for before := `,"units":{"`; c.ok; before = `,"` {
		var id wire.NodeID
		c.bytes(before, id[:])
		a.Units[id] = uint32(c.number(`":`, math.MaxUint32))
		if c.skip(`}}`) {
			break
		}
	}
	return a, c.ok && len(c.rest) == 0
}

// cursor reads a text with a known layout. ok is false after the first difference.
type cursor struct {
	rest []byte
	ok   bool
}

func (c *cursor) skip(text string) (found bool) {
	c.rest, found = bytes.CutPrefix(c.rest, []byte(text))
	return found
}

func (c *cursor) expect(text string) { c.ok = c.skip(text) && c.ok }

// bytes reads the text before, and then base64 of exactly as many bytes as out has: at most 32.
func (c *cursor) bytes(before string, out []byte) {
	c.expect(before)
	size := base64.StdEncoding.EncodedLen(len(out))
	if c.ok = c.ok && len(c.rest) >= size; !c.ok {
		return
	}
	var decoded [33]byte
	n, err := base64.StdEncoding.Decode(decoded[:], c.rest[:size])
	c.rest = c.rest[size:]
	c.ok = err == nil && n == len(out)
	copy(out, decoded[:])
}

// number reads the text before, and then digits.
func (c *cursor) number(before string, limit uint64) uint64 {
	c.expect(before)
	size := 0
	for size < len(c.rest) && c.rest[size] >= '0' && c.rest[size] <= '9' {
		size++
	}
	n, err := strconv.ParseUint(string(c.rest[:size]), 10, 64)
	c.ok = c.ok && err == nil && n <= limit && (size == 1 || c.rest[0] != '0')
	c.rest = c.rest[size:]
	return n
}
