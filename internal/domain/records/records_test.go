package records

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

var fastnet = new(network.Fastnet())

func id(b byte) Bytes { return append(Bytes{b}, make(Bytes, 31)...) }

func document() Document {
	return Document{
		Version: version, Network: New(fastnet, wire.NodeID{}, time.Time{}).Network,
		Identity: wire.NodeID{7}, Exported: time.Unix(9, 0).UTC(),
		Signed:  []Slot{{Kind: "atx", Major: 3, Hash: wire.Hash32{5}}},
		Closed:  []Closed{{Kind: "ballot", Through: 8}},
		LastATX: &LastATX{ID: wire.ATXID{4}, PublishEpoch: 3},
		Progress: &Progress{
			Challenge: &Challenge{
				PublishEpoch: 4, Sequence: 1, Previous: id(4), Positioning: id(5),
				PoetRef: id(6), MemberIndex: new(int64),
			},
			Registrations: []Registration{{Poet: "http://poet", Challenge: id(7), Round: "3", RoundEnd: 9}},
			NIPoST:        &NIPoST{Nonce: -1, Indices: Bytes{1}, Coinbase: make(Bytes, 24)},
		},
	}
}

func encode(t testing.TB, d Document) []byte {
	raw, err := json.Marshal(&d)
	require.NoError(t, err)
	return raw
}

func TestParse(t *testing.T) {
	want := document()
	got, err := Parse(encode(t, want), fastnet)
	require.NoError(t, err)
	require.Equal(t, &want, got)
	for _, spoil := range []func(*Document){
		func(d *Document) { d.Version = version + 1 },
		func(d *Document) { d.Version = 0 },
		func(d *Document) { d.Network = "0102" },
		func(d *Document) { d.Identity = wire.NodeID{} },
		func(d *Document) { d.Signed[0].Kind = "of the next release" },
		func(d *Document) { d.Signed[0].Kind = "poet" },
		func(d *Document) { d.Closed[0].Kind = "" },
		func(d *Document) { d.Progress.Challenge.Positioning = Bytes{1} },
		func(d *Document) { d.Progress.Challenge.Previous = nil },
		func(d *Document) { d.Progress.Challenge.MemberIndex = nil },
		func(d *Document) { d.Progress.NIPoST.Coinbase = nil },
		func(d *Document) { d.Progress.Challenge = nil },
	} {
		d := document()
		spoil(&d)
		_, err := Parse(encode(t, d), fastnet)
		require.Error(t, err)
	}
	_, err = Parse([]byte(`{"version":1,"network":"010203","more":1}`), fastnet)
	require.ErrorIs(t, err, ErrDocument)
}

func TestParse_RefusesOtherPostParameters(t *testing.T) {
	n := network.Fastnet()
	raw, err := New(&n, wire.NodeID{7}, time.Now()).Encode()
	require.NoError(t, err)
	_, err = Parse(raw, &n)
	require.NoError(t, err)
	n.Post.PowDifficulty[0]--
	_, err = Parse(raw, &n)
	require.ErrorIs(t, err, ErrNetwork)
}

func FuzzParse(f *testing.F) {
	f.Add(encode(f, document()))
	f.Fuzz(func(t *testing.T, raw []byte) {
		doc, err := Parse(raw, fastnet)
		if err != nil {
			return
		}
		again, err := Parse(encode(t, *doc), fastnet)
		require.NoError(t, err)
		require.Equal(t, doc.Record(), again.Record())
		again.SetRecord(doc.Record())
		require.Equal(t, doc.Record(), again.Record())
	})
}

func TestParse_RefusesLongListsBeforeItAllocatesThem(t *testing.T) {
	_, err := Parse([]byte(`{"signed":[`+strings.Repeat("{},", maxValues)+`{}]}`), fastnet)
	require.ErrorIs(t, err, textfile.ErrTooManyValues)
}
