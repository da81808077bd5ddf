package records

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

var genesis = []byte{1, 2, 3}

func id(b byte) Bytes { return append(Bytes{b}, make(Bytes, 31)...) }

func document() Document {
	return Document{
		Version: version, Network: "010203", Identity: wire.NodeID{7}, Exported: time.Unix(9, 0).UTC(),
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
	got, err := parse(encode(t, want), genesis)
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
		_, err := parse(encode(t, d), genesis)
		require.Error(t, err)
	}
	_, err = parse([]byte(`{"version":1,"network":"010203","more":1}`), genesis)
	require.ErrorIs(t, err, ErrDocument)
}

func TestParse_RefusesOtherPostParameters(t *testing.T) {
	n, doc := network.Fastnet(), document()
	raw, err := doc.Encode(&n, time.Now())
	require.NoError(t, err)
	_, err = Transfer{Network: &n}.Parse(raw)
	require.NoError(t, err)
	n.Post.PowDifficulty[0]--
	_, err = Transfer{Network: &n}.Parse(raw)
	require.ErrorIs(t, err, ErrNetwork)
}

func FuzzParse(f *testing.F) {
	f.Add(encode(f, document()))
	f.Fuzz(func(t *testing.T, raw []byte) {
		doc, err := parse(raw, genesis)
		if err != nil {
			return
		}
		again, err := parse(encode(t, *doc), genesis)
		require.NoError(t, err)
		require.Equal(t, doc.record(), again.record())
		again.Signed, again.Closed = slotsOf(doc.record())
		require.Equal(t, doc.record(), again.record())
	})
}
