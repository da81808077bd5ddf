package checkpoint

import (
	"encoding/json"
	"strings"
	"testing"

	check "github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/wire"
)

// fileJSON is a whole document.
type fileJSON struct {
	Command string `json:"command"`
	Version string `json:"version"`
	Data    struct {
		ID        string                   `json:"id"`
		ATXs      []atxJSON                `json:"atxs"`
		Accounts  []accountJSON            `json:"accounts"`
		Marriages map[int64][]marriageJSON `json:"marriages"`
	} `json:"data"`
}

// written is the inverse of restored.
func (a *ATX) written() atxJSON {
	out := atxJSON{
		Name: a.ID[:], Published: uint32(a.PublishEpoch), Committed: a.Commitment[:],
		Proof: a.VRFNonce, StartTick: a.BaseTickHeight, Ticks: a.TickCount,
		Signer: a.Smesher[:], Serial: a.Sequence, PaidTo: a.Coinbase[:], TotalUnits: a.NumUnits,
		Shares: make(map[nodeKey]uint32, len(a.Units)),
	}
	if !wire.IsZero(a.Marriage) {
		out.Marriage = a.Marriage[:]
	}
	for id, units := range a.Units {
		out.Shares[nodeKey(id)] = units
	}
	return out
}

// The fast decoder accepts what nodes write, and nothing that the general one decodes in another way. The fast
// encoder writes what the general one does.
func FuzzCanonicalATX(f *testing.F) {
	for _, a := range []ATX{
		{Units: map[wire.NodeID]uint32{{}: 0}},
		{ID: wire.ATXID{1}, Marriage: wire.ATXID{2}, VRFNonce: 1 << 63, Units: map[wire.NodeID]uint32{{1}: 4, {}: 5}},
		{Units: map[wire.NodeID]uint32{{0x10}: 1, {0xd0}: 2, {0xff}: 3}}, // base64 has another order than bytes
	} {
		raw, err := json.Marshal(a.written())
		check.NoError(f, err)
		got, ok := canonicalATX(raw)
		check.True(f, ok)
		check.Equal(f, a, got)
		f.Add(raw)
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		if fast, ok := canonicalATX(raw); ok {
			general, err := anyATX(raw, "atx")
			check.NoError(t, err)
			check.Equal(t, general, fast)
			expected, err := json.Marshal(fast.written())
			check.NoError(t, err)
			check.Equal(t, string(expected), string(appendATX(nil, &fast)))
		}
	})
}

// The document's types have all fields of a document, in order.
func TestDocument_Vectors(t *testing.T) {
	type document struct {
		Name  string      `json:"name"`
		JSON  string      `json:"json"`
		Bytes vectors.Hex `json:"bytes"`
		Text  string      `json:"text"`
	}
	vectors.Run(t, "types/checkpoint", func(t *testing.T, c document) {
		if c.JSON != "" {
			var file fileJSON
			check.NoError(t, json.Unmarshal([]byte(c.JSON), &file))
			again, err := json.Marshal(&file)
			check.NoError(t, err)
			check.Equal(t, c.JSON, string(again))
			return
		}
		if strings.HasPrefix(c.Name, "text/hash") { // no document has this form
			check.Equal(t, c.Text, "0x"+c.Bytes.String())
			return
		}
		check.Equal(t, c.Text, string(appendBytes(nil, "", c.Bytes)))
		var got atxJSON
		check.NoError(t, json.Unmarshal([]byte(`{"id":"`+c.Text+`"}`), &got))
		check.Equal(t, []byte(c.Bytes), got.Name)
	})
}
