package fetch

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// memory is a Store in memory.
type memory struct {
	atxs      map[wire.EpochID][]wire.ATXID
	malicious []wire.NodeID
	ballots   map[wire.LayerID][]wire.BallotID
	hashes    map[wire.LayerID]wire.Hash32
	// certificates are nil for outputs of hare without one.
	certificates map[wire.LayerID]map[wire.BlockID][]byte
	blobs        map[wire.Hint]map[wire.Hash32][]byte
	err          error
}

func newMemory() *memory {
	m := &memory{
		atxs: map[wire.EpochID][]wire.ATXID{}, ballots: map[wire.LayerID][]wire.BallotID{},
		hashes:       map[wire.LayerID]wire.Hash32{},
		certificates: map[wire.LayerID]map[wire.BlockID][]byte{}, blobs: map[wire.Hint]map[wire.Hash32][]byte{},
	}
	for _, h := range []wire.Hint{
		wire.HintATX, wire.HintBallot, wire.HintBlock, wire.HintProposal, wire.HintTX, wire.HintPoet,
		wire.HintMalfeasance, wire.HintActiveSet,
	} {
		m.blobs[h] = map[wire.Hash32][]byte{}
	}
	return m
}

func (m *memory) EpochATXs(e wire.EpochID) (IDs, error)           { return IDsOf(m.atxs[e]), m.err }
func (m *memory) MaliciousIDs() (IDs, error)                      { return IDsOf(m.malicious), m.err }
func (m *memory) Ballots(l wire.LayerID) ([]wire.BallotID, error) { return m.ballots[l], m.err }

func (m *memory) AggregatedHashes([]wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	return m.hashes, m.err
}

func (m *memory) Certificates(l wire.LayerID) (rows []CertificateRow, err error) {
	for block, certificate := range m.certificates[l] {
		rows = append(rows, CertificateRow{Block: block, Certified: certificate != nil, Valid: true})
	}
	return rows, m.err
}

func (m *memory) Certificate(l wire.LayerID, b wire.BlockID) ([]byte, error) {
	return m.certificates[l][b], m.err
}

func (m *memory) Parts(hint wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]Part, error) {
	blobs, ok := m.blobs[hint]
	if !ok {
		return nil, ErrUnknownHint
	}
	out := map[wire.Hash32]Part{}
	for _, k := range keys {
		if blob := blobs[k]; len(blob) > 0 {
			from := min(offset, len(blob))
			out[k] = Part{len(blob), blob[from:min(from+length, len(blob))]}
		}
	}
	return out, m.err
}

type serverState struct {
	Hashes []struct {
		Hash  vectors.Hex  `json:"hash"`
		Layer wire.LayerID `json:"layer"`
	} `json:"aggregated_hashes"`
	Blobs []struct {
		Blob vectors.Hex `json:"blob"`
		Hint wire.Hint   `json:"hint"`
		Key  vectors.Hex `json:"key"`
	} `json:"blobs"`
	Certificate struct {
		Block   vectors.Hex  `json:"block"`
		Encoded vectors.Hex  `json:"encoded"`
		Layer   wire.LayerID `json:"layer"`
	} `json:"certificate"`
	Epoch     wire.EpochID  `json:"epoch"`
	ATXs      []vectors.Hex `json:"epoch_atx_ids_in_order"`
	Layer     wire.LayerID  `json:"layer"`
	Ballots   []vectors.Hex `json:"layer_ballot_ids_in_order"`
	Malicious []vectors.Hex `json:"malicious_ids_in_order"`
}

func (s *serverState) memory() *memory {
	m := newMemory()
	for _, h := range s.Hashes {
		m.hashes[h.Layer] = wire.Hash32(h.Hash)
	}
	for _, b := range s.Blobs {
		m.blobs[b.Hint][key(wire.RequestMessage{Hint: b.Hint, Hash: wire.Hash32(b.Key)})] = b.Blob
	}
	for _, id := range s.ATXs {
		m.atxs[s.Epoch] = append(m.atxs[s.Epoch], wire.ATXID(id))
	}
	for _, id := range s.Ballots {
		m.ballots[s.Layer] = append(m.ballots[s.Layer], wire.BallotID(id))
	}
	for _, id := range s.Malicious {
		m.malicious = append(m.malicious, wire.NodeID(id))
	}
	c := &s.Certificate
	m.certificates[c.Layer] = map[wire.BlockID][]byte{wire.BlockID(c.Block): c.Encoded}
	return m
}

func TestFetchServer_Vectors(t *testing.T) {
	store := newMemory()
	vectors.Run(t, "p2p/fetch_server", func(t *testing.T, c struct {
		Name      string       `json:"name"`
		State     *serverState `json:"state"`
		Protocol  string       `json:"protocol"`
		Request   vectors.Hex  `json:"request"`
		Response  vectors.Hex  `json:"response_stream"`
		OK        bool         `json:"handler_ok"`
		Unordered bool         `json:"order_of_items_undefined"`
	},
	) {
		if c.State != nil {
			store = c.State.memory()
			return
		}
		server := Server{Store: store, Streaming: !strings.Contains(c.Name, "buffered")}
		var out bytes.Buffer
		outcome, err := server.Serve(&out, c.Protocol, c.Request)
		require.Equal(t, outcome == Answered, err == nil)
		// For a streaming handler, any response is a success.
		ok := outcome == Answered || outcome == Refused && server.Streaming && streamed(c.Protocol)
		require.Equal(t, c.OK, ok, "%v", err)
		var want, got wire.ServerResponse
		if len(c.Response) > 0 {
			require.NoError(t, codec.Decode(c.Response, &want))
		}
		switch {
		case want.Error != "":
			require.NoError(t, codec.Decode(out.Bytes(), &got))
			require.Empty(t, got.Data)
			require.NotEmpty(t, got.Error)
		case c.Unordered:
			require.NoError(t, codec.Decode(out.Bytes(), &got))
			require.Empty(t, got.Error)
			var a, b wire.ResponseBatch
			require.NoError(t, codec.Decode(want.Data, &a))
			require.NoError(t, codec.Decode(got.Data, &b))
			require.Equal(t, a.ID, b.ID)
			require.ElementsMatch(t, a.Responses, b.Responses)
		default:
			require.Equal(t, c.Response.String(), vectors.Hex(out.Bytes()).String())
		}
	})
}

func TestFetchClient_Vectors(t *testing.T) {
	vectors.Run(t, "p2p/fetch_client", func(t *testing.T, c struct {
		Name      string        `json:"name"`
		Kind      string        `json:"kind"`
		Limit     int           `json:"limit"`
		Stream    vectors.Hex   `json:"stream"`
		Outcome   string        `json:"outcome"`
		IDs       []vectors.Hex `json:"ids"`
		Read      int           `json:"bytes_read"`
		PeerError string        `json:"peer_error"`
		Request   vectors.Hex   `json:"request"`
		BatchID   vectors.Hex   `json:"batch_id"`
		Results   []struct {
			Delivered vectors.Hex `json:"delivered_to_validator"`
			Hash      vectors.Hex `json:"hash"`
			Result    string      `json:"result"`
		} `json:"results"`
	},
	) {
		var peerError *PeerError
		if c.Kind == "id_list" {
			ids, read, err := readIDs(bytes.NewReader(c.Stream), c.Limit)
			switch c.Outcome {
			case "ok":
				require.NoError(t, err)
				require.Equal(t, c.Read, read)
				require.Len(t, ids, len(c.IDs))
				for i, id := range c.IDs {
					require.Equal(t, wire.Hash32(id), ids[i])
				}
			case "peer_error":
				require.ErrorAs(t, err, &peerError)
				require.Equal(t, c.PeerError, err.Error())
			case "malformed":
				require.ErrorIs(t, err, ErrMalformedResponse)
			default:
				t.Fatalf("unknown outcome %q", c.Outcome)
			}
			return
		}
		var request wire.RequestBatch
		require.NoError(t, codec.Decode(c.Request, &request))
		require.Equal(t, wire.Hash32(c.BatchID), request.BatchID())
		require.Equal(t, []byte(c.Request), codec.MustEncode(&request))

		items, err := ReadBatch(bytes.NewReader(c.Stream), &request, wire.MaxResponseData)
		require.Equal(t, c.Outcome == "ok", err == nil, "%v", err)
		require.Equal(t, c.PeerError != "", errors.As(err, &peerError))
		delivered := map[wire.Hash32][]byte{}
		for _, item := range items {
			delivered[item.Hash] = item.Data
		}
		require.Len(t, c.Results, len(request.Requests))
		for _, r := range c.Results {
			data, ok := delivered[wire.Hash32(r.Hash)]
			require.Equal(t, []byte(r.Delivered), data)
			switch {
			case err != nil:
				require.Equal(t, "failed", r.Result)
			case ok:
				require.Contains(t, []string{"done", "rejected_by_validator"}, r.Result)
			default:
				require.Equal(t, "requeued", r.Result)
			}
		}
	})
}

type wireValue struct {
	Hint      wire.Hint    `json:"hint"`
	Hash      vectors.Hex  `json:"hash"`
	Data      vectors.Hex  `json:"data"`
	ID        vectors.Hex  `json:"id"`
	Requests  []wireValue  `json:"requests"`
	Responses []wireValue  `json:"responses"`
	From      wire.LayerID `json:"from"`
	To        wire.LayerID `json:"to"`
	Step      uint32       `json:"step"`
	Count     int          `json:"count"`
	Valid     bool         `json:"valid"`

	Hashes    []vectors.Hex `json:"hashes"`
	NodeIDs   []vectors.Hex `json:"node_ids"`
	ATXs      []vectors.Hex `json:"atx_ids"`
	Ballots   []vectors.Hex `json:"ballots"`
	Layer     wire.LayerID  `json:"layer"`
	Epoch     wire.EpochID  `json:"epoch"`
	Block     vectors.Hex   `json:"block"`
	Hash0     vectors.Hex   `json:"prev_agg_hash"`
	Certified vectors.Hex   `json:"certified"`
}

func hashes[T ~[32]byte](list []vectors.Hex) (out []T) {
	for _, h := range list {
		out = append(out, T(h))
	}
	return out
}

func block(h vectors.Hex) *wire.BlockID {
	if h == nil {
		return nil
	}
	id := wire.BlockID(h)
	return &id
}

func (v *wireValue) request() wire.RequestMessage {
	return wire.RequestMessage{Hint: v.Hint, Hash: wire.Hash32(v.Hash)}
}

func (v *wireValue) response() wire.ResponseMessage {
	m := wire.ResponseMessage{Hash: wire.Hash32(v.Hash)}
	if len(v.Data) > 0 {
		m.Data = v.Data
	}
	return m
}

// coded returns the value of a type, and an empty one for decoding.
func (v *wireValue) coded(t *testing.T, kind string, filled bool) (value, empty codec.Serializer) {
	t.Helper()
	if !filled {
		v = &wireValue{Hash: make([]byte, 32), ID: make([]byte, 32), Hash0: make([]byte, 32)}
	}
	switch kind {
	case "RequestMessage":
		m := v.request()
		return &m, new(wire.RequestMessage)
	case "ResponseMessage":
		m := v.response()
		return &m, new(wire.ResponseMessage)
	case "RequestBatch":
		b := &wire.RequestBatch{ID: wire.Hash32(v.ID)}
		for i := range v.Requests {
			b.Requests = append(b.Requests, v.Requests[i].request())
		}
		return b, new(wire.RequestBatch)
	case "ResponseBatch":
		b := &wire.ResponseBatch{ID: wire.Hash32(v.ID)}
		for i := range v.Responses {
			b.Responses = append(b.Responses, v.Responses[i].response())
		}
		return b, new(wire.ResponseBatch)
	case "MeshHashRequest":
		return &wire.MeshHashRequest{From: v.From, To: v.To, Step: v.Step}, new(wire.MeshHashRequest)
	case "MeshHashes":
		return &wire.MeshHashes{Hashes: hashes[wire.Hash32](v.Hashes)}, new(wire.MeshHashes)
	case "MaliciousIDs":
		return &wire.MaliciousIDs{NodeIDs: hashes[wire.NodeID](v.NodeIDs)}, new(wire.MaliciousIDs)
	case "EpochData":
		return &wire.EpochATXs{AtxIDs: hashes[wire.ATXID](v.ATXs)}, new(wire.EpochATXs)
	case "LayerData":
		d := &wire.LayerData{}
		for _, b := range v.Ballots {
			d.Ballots = append(d.Ballots, wire.BallotID(b))
		}
		return d, new(wire.LayerData)
	case "LayerID":
		return &v.Layer, new(wire.LayerID)
	case "EpochID":
		return &v.Epoch, new(wire.EpochID)
	case "OpinionRequest":
		return &wire.OpinionRequest{Layer: v.Layer, Block: block(v.Block)}, new(wire.OpinionRequest)
	case "LayerOpinion":
		return &wire.LayerOpinion{
			PrevAggHash: wire.Hash32(v.Hash0), Certified: block(v.Certified),
		}, new(wire.LayerOpinion)
	}
	t.Fatalf("unknown type %q", kind)
	return nil, nil
}

func TestFetchWire_Vectors(t *testing.T) {
	vectors.Run(t, "p2p/fetch_wire", func(t *testing.T, c struct {
		Name     string      `json:"name"`
		Type     string      `json:"type"`
		Encoded  vectors.Hex `json:"encoded"`
		Value    *wireValue  `json:"value"`
		Preimage vectors.Hex `json:"id_preimage"`
		Class    *string     `json:"error_class"`
	},
	) {
		value, empty := c.Value.coded(t, c.Type, c.Value != nil)
		err := codec.Decode(c.Encoded, empty)
		if c.Value == nil {
			require.Equal(t, c.Class, class(err), "%v", err)
			return
		}
		require.NoError(t, err)
		require.Equal(t, value, empty)
		require.Equal(t, []byte(c.Encoded), codec.MustEncode(value))
		switch v := value.(type) {
		case *wire.RequestBatch:
			require.Equal(t, v.ID, v.BatchID())
			require.Equal(t, v.ID, wire.Sum(c.Preimage))
		case *wire.MeshHashRequest:
			count, err := MeshHashCount(*v)
			require.Equal(t, c.Value.Valid, err == nil)
			if c.Value.Valid {
				require.Equal(t, c.Value.Count, count)
			}
			if !strings.HasPrefix(c.Name, "explicit") {
				require.Equal(t, *v, NewMeshHashRequest(v.From, v.To))
			}
		}
	})
}

func class(err error) *string {
	var name string
	switch {
	case err == nil:
		return nil
	case errors.Is(err, codec.ErrEOF):
		name = "eof"
	case errors.Is(err, codec.ErrTrailingBytes):
		name = "trailing_bytes"
	default:
		name = "invalid"
	}
	return &name
}

// These requests crash go-spacemesh (spec 08 §17).
func TestServer_HandlesRequestsThatCrashUpstream(t *testing.T) {
	store := newMemory()
	store.certificates[9] = map[wire.BlockID][]byte{{7}: nil}
	server := Server{Store: store, Streaming: true}
	for _, request := range []wire.OpinionRequest{{Layer: 0}, {Layer: 9, Block: &wire.BlockID{7}}} {
		var out bytes.Buffer
		outcome, err := server.Serve(&out, Opinions, codec.MustEncode(&request))
		require.Equal(t, Refused, outcome)
		require.Error(t, err)
		var response wire.ServerResponse
		require.NoError(t, codec.Decode(out.Bytes(), &response))
		require.NotEmpty(t, response.Error)
	}
	var out bytes.Buffer
	outcome, err := server.Serve(&out, Opinions, codec.MustEncode(&wire.OpinionRequest{Layer: 9}))
	require.NoError(t, err)
	require.Equal(t, Answered, outcome)
	var opinion wire.LayerOpinion
	require.NoError(t, codec.Decode(out.Bytes()[1:34], &opinion))
	require.Nil(t, opinion.Certified, "a row without certificate certifies nothing")
}

// transactions returns a request for transactions.
func transactions(ids ...byte) *wire.RequestBatch {
	b := new(wire.RequestBatch)
	for _, id := range ids {
		b.Requests = append(b.Requests, wire.RequestMessage{Hint: wire.HintTX, Hash: wire.Hash32{id}})
	}
	return b
}

// Objects are read in pieces, whatever their size.
func TestServer_StreamsLargeObjects(t *testing.T) {
	store := newMemory()
	for i, size := range []int{1, pieceSize / 3, pieceSize, 3*pieceSize + 1} {
		store.blobs[wire.HintTX][wire.Hash32{byte(i)}] = bytes.Repeat([]byte{byte(i + 1)}, size)
	}
	batch := transactions(0, 1, 9, 2, 3)
	var out bytes.Buffer
	_, err := (&Server{Store: store, Streaming: true}).Serve(&out, ByHash, codec.MustEncode(batch))
	require.NoError(t, err)
	items, err := ReadBatch(&out, batch, wire.MaxResponseData)
	require.NoError(t, err)
	require.Len(t, items, 4)
	for _, item := range items {
		require.True(t, bytes.Equal(store.blobs[wire.HintTX][item.Hash], item.Data))
	}
}

func TestServer_ClosesStreamWhenObjectIsRemoved(t *testing.T) {
	store, batch := newMemory(), transactions(1)
	store.blobs[wire.HintTX][wire.Hash32{1}] = make([]byte, 2*pieceSize)
	var out bytes.Buffer
	remove := writer(func(b []byte) (int, error) {
		clear(store.blobs[wire.HintTX])
		return out.Write(b)
	})
	outcome, err := (&Server{Store: store, Streaming: true}).Serve(remove, ByHash, codec.MustEncode(batch))
	require.Error(t, err)
	require.Equal(t, Dropped, outcome)
	_, err = ReadBatch(&out, batch, wire.MaxResponseData)
	require.ErrorIs(t, err, ErrMalformedResponse)
}

type writer func([]byte) (int, error)

func (w writer) Write(b []byte) (int, error) { return w(b) }

// Errors of the database may name hosts and tables.
func TestServer_HidesErrorsOfStore(t *testing.T) {
	store := newMemory()
	store.err = errors.New("secret")
	for protocol, request := range map[string]codec.Serializer{
		EpochInfo: new(wire.EpochID), Malicious: new(wire.EpochID), LayerBallots: new(wire.LayerID),
		MeshHashes: &wire.MeshHashRequest{Step: 1}, Opinions: &wire.OpinionRequest{Layer: 1},
		ByHash: transactions(1),
	} {
		var out bytes.Buffer
		outcome, err := (&Server{Store: store, Streaming: true}).Serve(&out, protocol, codec.MustEncode(request))
		require.Equal(t, Refused, outcome, protocol)
		require.ErrorIs(t, err, ErrStore)
		require.ErrorIs(t, err, store.err)
		_, err = ReadResponse(&out)
		require.EqualError(t, err, "peer error: internal error")
	}
}

func TestServer_TruncatesErrorText(t *testing.T) {
	var out bytes.Buffer
	outcome, _ := (&Server{Store: newMemory(), Streaming: true}).Serve(&out, strings.Repeat("x", 5000), nil)
	require.Equal(t, Refused, outcome)
	var response wire.ServerResponse
	require.NoError(t, codec.Decode(out.Bytes(), &response))
	require.Len(t, response.Error, wire.MaxResponseError)
}

// readIDs returns a whole list.
func readIDs(stream io.Reader, limit int) (ids []wire.Hash32, read int, err error) {
	read, err = ReadIDs(stream, limit, func(piece []wire.Hash32) { ids = append(ids, piece...) })
	return ids, read, err
}

func FuzzServe(f *testing.F) {
	f.Add(uint8(0), []byte{4})
	f.Add(uint8(5), codec.MustEncode(&wire.RequestBatch{Requests: []wire.RequestMessage{{Hint: wire.HintTX}}}))
	store := newMemory()
	store.blobs[wire.HintTX][wire.Hash32{}] = []byte("x")
	protocols := Protocols()
	f.Fuzz(func(t *testing.T, protocol uint8, request []byte) {
		for _, streaming := range []bool{true, false} {
			var out bytes.Buffer
			outcome, err := (&Server{Store: store, Streaming: streaming}).Serve(&out,
				protocols[int(protocol)%len(protocols)], request)
			require.Equal(t, outcome == Answered, err == nil)
			if outcome == Dropped {
				require.Empty(t, out.Bytes())
				continue
			}
			require.NoError(t, codec.Decode(out.Bytes(), new(wire.ServerResponse)))
		}
	})
}

func FuzzReadIDs(f *testing.F) {
	f.Add([]byte{4, 0, 0})
	f.Add(append(append([]byte{0x84, 4}, make([]byte, 32)...), 0))
	f.Fuzz(func(t *testing.T, raw []byte) {
		ids, read, err := readIDs(bytes.NewReader(raw), 100)
		require.LessOrEqual(t, read, len(raw))
		if err != nil {
			return
		}
		var out bytes.Buffer
		require.NoError(t, (&response{w: &out}).ids(IDsOf(ids)))
		require.Equal(t, raw[:read], out.Bytes())
	})
}

// FuzzReadBatch compares with decoding the whole response at once.
func FuzzReadBatch(f *testing.F) {
	batch := wire.RequestBatch{
		Requests: []wire.RequestMessage{{Hint: wire.HintTX}, {Hint: wire.HintTX, Hash: wire.Hash32{1}}},
	}
	reply := wire.ResponseBatch{
		Responses: []wire.ResponseMessage{{Data: []byte("abc")}, {Hash: wire.Hash32{9}, Data: []byte("z")}},
	}
	f.Add(codec.MustEncode(&wire.ServerResponse{Data: codec.MustEncode(&reply)}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		items, err := ReadBatch(bytes.NewReader(raw), &batch, wire.MaxResponseData)
		var whole wire.ServerResponse
		_, failed := codec.DecodePrefix(raw, &whole)
		var all wire.ResponseBatch
		if failed == nil {
			failed = codec.Decode(whole.Data, &all)
		}
		sound := failed == nil && whole.Error == "" && all.ID == batch.ID
		require.Equal(t, sound, err == nil, "%v, %v", err, failed)
		for _, item := range items {
			at := slices.IndexFunc(all.Responses, func(r wire.ResponseMessage) bool { return r.Hash == item.Hash })
			require.True(t, bytes.Equal(all.Responses[at].Data, item.Data))
		}
	})
}

func BenchmarkServeEpochInfo(b *testing.B) {
	store := newMemory()
	store.atxs[3] = make([]wire.ATXID, 100_000)
	request := codec.MustEncode(new(wire.EpochID(3)))
	b.SetBytes(32 * 100_000)
	b.ReportAllocs()
	var out bytes.Buffer
	out.Grow(4 << 20)
	for b.Loop() {
		out.Reset()
		_, _ = (&Server{Store: store, Streaming: true}).Serve(&out, EpochInfo, request)
	}
}

func FuzzReadResponse(f *testing.F) {
	for _, r := range []wire.ServerResponse{
		{}, {Data: []byte("data")}, {Error: "text"}, {Data: []byte("data"), Error: "text"},
	} {
		f.Add(codec.MustEncode(&r))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		data, err := ReadResponse(bytes.NewReader(raw))
		_, refused := errors.AsType[*PeerError](err)
		if err == nil {
			require.True(t, bytes.HasPrefix(raw, codec.MustEncode(&wire.ServerResponse{Data: data})))
		} else if !refused {
			require.ErrorIs(t, err, ErrMalformedResponse)
		}
	})
}
