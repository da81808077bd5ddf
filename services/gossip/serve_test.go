package gossip_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	protocols "github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/gossiptest"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// line is an object of a recording.
type line struct {
	ID         vectors.Hex   `json:"id"`
	Ref        vectors.Hex   `json:"ref"`
	Block      vectors.Hex   `json:"block"`
	Blob       vectors.Hex   `json:"blob"`
	Raw        vectors.Hex   `json:"raw"`
	Aggregated vectors.Hex   `json:"aggregated_hash"`
	Epoch      wire.EpochID  `json:"epoch"`
	Published  wire.EpochID  `json:"publish_epoch"`
	Layer      *wire.LayerID `json:"layer"`
}

// served is a node with the objects of a recording in its database, and a peer that requests them.
type served struct {
	*testing.T
	url      string
	db       *store.DB
	id       string // of the node
	peer     gossip.Network
	registry *prometheus.Registry

	objects      map[wire.Hint]map[wire.Hash32][]byte
	epochs       map[wire.EpochID][]wire.ATXID
	ballots      map[wire.LayerID][]wire.BallotID
	hashes       map[wire.LayerID]wire.Hash32
	certificates map[wire.LayerID]line
}

func serve(t *testing.T) *served {
	hub := new(gossiptest.Hub)
	return serveTo(t, "node", hub.Join("node"), hub.Join("peer"))
}

func serveTo(t *testing.T, id string, node, peer gossip.Network) *served {
	url := storetest.URL(t, seedtest.Schemas()...)
	s := &served{
		T: t, url: url, db: seedtest.Reader(t, url), registry: prometheus.NewRegistry(), id: id, peer: peer,
		objects: make(map[wire.Hint]map[wire.Hash32][]byte), epochs: make(map[wire.EpochID][]wire.ATXID),
		ballots: make(map[wire.LayerID][]wire.BallotID), hashes: make(map[wire.LayerID]wire.Hash32),
		certificates: make(map[wire.LayerID]line),
	}
	for _, hint := range contract.Hints() {
		s.objects[hint] = make(map[wire.Hash32][]byte)
	}
	s.storeActivation()
	s.storeConsensus()
	s.storeState()
	run(t, gossip.Config{}, gossip.Deps{
		Bus: connections(t)(contract.GossipService), Network: node, DB: s.db, Registry: s.registry,
	})
	require.Eventually(t, func() bool { return len(s.peer.Peers()) == 1 }, patience, tick)
	return s
}

func (s *served) lines(file string) []line {
	return vectors.Rows[line](s.T, "fastnet-hare3-atx1", file)
}

// insert returns a function that inserts rows with the role of the schema's writer.
func (s *served) insert(schema string) func(sql string, args ...any) {
	db := storetest.Open(s.T, s.url, schema)
	return func(sql string, args ...any) {
		s.Helper()
		_, err := db.Exec(s.Context(), sql, args...)
		require.NoError(s, err)
	}
}

func (s *served) storeActivation() {
	insert := s.insert("activation")
	atxs := append(s.lines("atxs"), line{ID: bytes.Repeat([]byte{9}, 32), Published: 1}) // the last is of a checkpoint
	for i, a := range atxs {
		insert(`INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence,
			vrf_nonce, effective_units, received, validity, version)
			VALUES ($1, $2, $3, $2, $4, 0, 0, 0, 0, 0, 0, 0, 0, 1)`,
			i, []byte(a.ID), int64(a.Published), make([]byte, 24))
		s.epochs[a.Published] = append(s.epochs[a.Published], wire.ATXID(a.ID))
		if a.Blob != nil {
			insert("INSERT INTO atx_blobs VALUES ($1, $2)", i, []byte(a.Blob))
			s.objects[wire.HintATX][wire.Hash32(a.ID)] = a.Blob
		}
	}
	for _, p := range s.lines("poet_proofs") {
		insert("INSERT INTO poet_proofs (ref, leaves, statement, service_id, round_id, blob) VALUES ($1, 1, $1, '', "+
			"'', $2)", []byte(p.Ref), []byte(p.Blob))
		s.objects[wire.HintPoet][wire.Hash32(p.Ref)] = p.Blob
	}
	for i := range 3 {
		id, proof := wire.Hash32{byte(i + 1)}, []byte{byte(i), 2, 3}
		insert("INSERT INTO malicious (seq, node_id, received, proof) VALUES ($1, $2, 0, $3)", i, id[:], proof)
		s.objects[wire.HintMalfeasance][id] = proof
	}
}

func (s *served) storeConsensus() {
	insert := s.insert("consensus")
	for _, b := range s.lines("ballots") {
		insert("INSERT INTO ballots (id, atx, layer, first, blob) VALUES ($1, $2, $3, false, $4)",
			[]byte(b.ID[:20]), make([]byte, 32), int64(*b.Layer), []byte(b.Blob))
		s.ballots[*b.Layer] = append(s.ballots[*b.Layer], wire.BallotID(b.ID[:20]))
		s.objects[wire.HintBallot][wire.Hash32(b.ID)] = b.Blob
	}
	proposal := wire.Pad32(wire.ProposalID{7})
	insert("INSERT INTO proposals (id, layer, blob) VALUES ($1, 60, 'proposal')", proposal[:20])
	s.objects[wire.HintProposal][proposal] = []byte("proposal")
	large := codec.MustEncode(&wire.EpochActiveSet{Set: make([]wire.ATXID, 10_000)})
	for _, a := range append(s.lines("activesets"), line{ID: make([]byte, 32), Blob: large}) {
		var set wire.EpochActiveSet
		require.NoError(s, codec.Decode(a.Blob, &set))
		insert(`WITH s AS (INSERT INTO activesets (id, epoch, size) VALUES ($1, $2, $3)),
			p AS (INSERT INTO pieces VALUES ($1, $4))
			INSERT INTO activeset_pieces VALUES ($1, 0, $1)`,
			[]byte(a.ID), int64(set.Epoch), len(set.Set), []byte(a.Blob[len(a.Blob)-32*len(set.Set):]))
		s.objects[wire.HintActiveSet][wire.Hash32(a.ID)] = a.Blob
	}
	for _, l := range s.lines("layers") {
		insert("INSERT INTO layers (layer, aggregated_hash) VALUES ($1, $2)", int64(*l.Layer), []byte(l.Aggregated))
		if l.Aggregated != nil {
			s.hashes[*l.Layer] = wire.Hash32(l.Aggregated)
		}
	}
	for _, c := range s.lines("certificates") {
		insert("INSERT INTO certificates (layer, block, blob, valid) VALUES ($1, $2, $3, true)", int64(*c.Layer),
			[]byte(c.Block), []byte(c.Blob))
		s.certificates[*c.Layer] = c
	}
	insert("INSERT INTO certificates (layer, block, valid) VALUES (5, $1, true)", make([]byte, 20)) // not certified
}

func (s *served) storeState() {
	insert := s.insert("state")
	for i, b := range s.lines("blocks") {
		insert("INSERT INTO blocks (id, seq, layer, height, blob) VALUES ($1, $2, $3, 0, $4)", []byte(b.ID[:20]), i,
			int64(*b.Layer), []byte(b.Blob))
		s.objects[wire.HintBlock][wire.Hash32(b.ID)] = b.Blob
	}
	for _, t := range s.lines("transactions") {
		insert("INSERT INTO transactions (id, raw, received) VALUES ($1, $2, 0)", []byte(t.ID), []byte(t.Raw))
		s.objects[wire.HintTX][wire.Hash32(t.ID)] = t.Raw
	}
}

// ask sends a request and reads the response.
func (s *served) ask(protocol string, request []byte, read func(io.Reader) error) error {
	return s.peer.Request(s.Context(), s.id, protocol, request, read)
}

// response returns the data of a response.
func (s *served) response(protocol string, request codec.Serializer) (data []byte, err error) {
	err = s.ask(protocol, codec.MustEncode(request), func(r io.Reader) (err error) {
		data, err = fetch.ReadResponse(r)
		return err
	})
	return data, err
}

// ids returns a response that is a list.
func ids[T ~[32]byte](s *served, protocol string, request []byte) (out []T, err error) {
	err = s.ask(protocol, request, func(r io.Reader) (err error) {
		_, err = fetch.ReadIDs(r, fetch.MaxIDs, func(piece []wire.Hash32) {
			for _, id := range piece {
				out = append(out, T(id))
			}
		})
		return err
	})
	return out, err
}

// batch requests objects.
func (s *served) batch(protocol string, requests ...wire.RequestMessage) (items []wire.ResponseMessage, err error) {
	b := wire.RequestBatch{Requests: requests}
	b.ID = b.BatchID()
	err = s.ask(protocol, codec.MustEncode(&b), func(r io.Reader) (err error) {
		items, err = fetch.ReadBatch(r, &b, wire.MaxResponseData)
		return err
	})
	return items, err
}

// count returns a value of the metric.
func (s *served) count(protocol, outcome string) (n float64) {
	families, err := s.registry.Gather()
	require.NoError(s, err)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			l := m.GetLabel()
			if f.GetName() == "smeshery_gossip_requests_served_total" && l[0].GetValue() == outcome &&
				l[1].GetValue() == protocol {
				n += m.GetCounter().GetValue()
			}
		}
	}
	return n
}

// Peers get the bytes that were received.
func TestServe_Objects(t *testing.T) {
	s := serve(t)
	for hint, objects := range s.objects {
		got := make(map[wire.Hash32][]byte)
		// missing, or without bytes
		requests := []wire.RequestMessage{{Hint: hint, Hash: wire.Hash32(bytes.Repeat([]byte{9}, 32))}}
		for hash := range objects {
			requests = append(requests, wire.RequestMessage{Hint: hint, Hash: hash})
		}
		for part := range slices.Chunk(requests, wire.MaxBatchRequests) {
			items, err := s.batch(fetch.ByHash, part...)
			require.NoError(t, err)
			for _, item := range items {
				got[item.Hash] = item.Data
			}
		}
		require.Equal(t, objects, got, hint)
	}
	for hash, set := range s.objects[wire.HintActiveSet] {
		items, err := s.batch(fetch.ActiveSet, wire.RequestMessage{Hint: wire.HintActiveSet, Hash: hash})
		require.NoError(t, err)
		require.Equal(t, []wire.ResponseMessage{{Hash: hash, Data: set}}, items)
	}
	items, err := s.batch(fetch.ByHash)
	require.NoError(t, err)
	require.Empty(t, items)
}

// localHost returns a host that connects to the given ones only.
func localHost(t testing.TB, bootnodes ...string) *p2p.Host {
	c := p2p.Config(config.Defaults().Host(network.Fastnet()))
	c.Dir, c.Listen, c.Bootnodes = t.TempDir(), []string{"/ip4/127.0.0.1/tcp/0"}, bootnodes
	c.PrivateNetwork, c.DisableNATPort, c.DisableDHT = true, true, true
	// With go-spacemesh's rate, BenchmarkFetch would measure that limit. A node has this one from its settings.
	byHash := protocols.ServerRate(fetch.ByHash)
	byHash.Requests = 500
	c.Requests.Servers = map[string]protocols.Rate{fetch.ByHash: byHash}
	h, err := p2p.Listen(c, p2p.Deps{})
	require.NoError(t, err)
	t.Cleanup(func() { _ = h.Close() })
	return h
}

// Hosts limit the rate of requests, and buffer responses.
func TestServe_OverLibp2p(t *testing.T) {
	node := localHost(t)
	peer := localHost(t, node.Addrs()...)
	run(t, gossip.Config{}, gossip.Deps{Bus: connections(t)(contract.GossipService), Network: peer})
	s := serveTo(t, node.ID(), node, peer)
	require.Eventually(t, func() bool { // hosts connect before they serve
		_, err := s.batch(fetch.ByHash)
		return err == nil
	}, patience, 10*tick)
	for hint, objects := range s.objects {
		for hash, want := range objects {
			items, err := s.batch(fetch.ByHash, wire.RequestMessage{Hint: hint, Hash: hash})
			require.NoError(t, err)
			require.Equal(t, []wire.ResponseMessage{{Hash: hash, Data: want}}, items)
			break // one of each kind
		}
	}
	large := wire.RequestMessage{Hint: wire.HintActiveSet}
	items, err := s.batch(fetch.ActiveSet, large)
	require.NoError(t, err)
	require.Equal(t, s.objects[large.Hint][large.Hash], items[0].Data)
	got, err := ids[wire.ATXID](s, fetch.EpochInfo, codec.MustEncode(new(wire.EpochID(1))))
	require.NoError(t, err)
	require.ElementsMatch(t, s.epochs[1], got)
}

func TestServe_Lists(t *testing.T) {
	s := serve(t)
	for epoch := range wire.EpochID(20) {
		got, err := ids[wire.ATXID](s, fetch.EpochInfo, codec.MustEncode(&epoch))
		require.NoError(t, err)
		require.ElementsMatch(t, s.epochs[epoch], got)
	}
	malicious, err := ids[wire.Hash32](s, fetch.Malicious, nil)
	require.NoError(t, err)
	require.ElementsMatch(t, []wire.Hash32{{1}, {2}, {3}}, malicious)
	for layer := range wire.LayerID(60) {
		data, err := s.response(fetch.LayerBallots, &layer)
		require.NoError(t, err)
		var got wire.LayerData
		require.NoError(t, codec.Decode(data, &got))
		require.ElementsMatch(t, s.ballots[layer], got.Ballots)
	}
	request := wire.MeshHashRequest{From: 14, To: 30, Step: 5}
	hashes, err := ids[wire.Hash32](s, fetch.MeshHashes, codec.MustEncode(&request))
	require.NoError(t, err)
	require.Equal(t, []wire.Hash32{s.hashes[14], s.hashes[19], s.hashes[24], s.hashes[29], s.hashes[30]}, hashes)
	request.To = 100
	_, err = ids[wire.Hash32](s, fetch.MeshHashes, codec.MustEncode(&request))
	require.ErrorContains(t, err, "not found")
}

func TestServe_Opinions(t *testing.T) {
	s := serve(t)
	for layer := wire.LayerID(1); layer < 60; layer++ {
		data, err := s.response(fetch.Opinions, &wire.OpinionRequest{Layer: layer})
		require.NoError(t, err)
		var got wire.LayerOpinion
		require.NoError(t, codec.Decode(data, &got))
		require.Equal(t, s.hashes[layer-1], got.PrevAggHash)
		c, certified := s.certificates[layer]
		require.Equal(t, certified, got.Certified != nil)
		if !certified {
			continue
		}
		require.Equal(t, wire.BlockID(c.Block), *got.Certified)
		data, err = s.response(fetch.Opinions, &wire.OpinionRequest{Layer: layer, Block: got.Certified})
		require.NoError(t, err)
		require.Equal(t, []byte(c.Blob), data)
		data, err = s.response(fetch.Opinions, &wire.OpinionRequest{Layer: layer, Block: &wire.BlockID{1}})
		require.NoError(t, err)
		require.Empty(t, data)
	}
	for _, request := range []wire.OpinionRequest{
		{}, {Layer: 5, Block: new(wire.BlockID)}, {Layer: 1, Block: new(wire.BlockID)},
	} {
		_, err := s.response(fetch.Opinions, &request)
		_, refused := errors.AsType[*fetch.PeerError](err)
		require.True(t, refused, "%v", err)
	}
	require.EqualValues(t, 3, s.count(fetch.Opinions, "refused"))
}

func TestServe_InvalidRequests(t *testing.T) {
	s := serve(t)
	for _, protocol := range fetch.Protocols() {
		for _, request := range [][]byte{nil, {1}, {255, 255, 255, 255, 255, 255}, bytes.Repeat([]byte{0xfe}, 10_000)} {
			err := s.ask(protocol, request, func(r io.Reader) error {
				_, err := fetch.ReadResponse(r)
				return err
			})
			// its request is not read
			require.Equal(t, protocol == fetch.Malicious, err == nil, "%s: %v", protocol, err)
		}
		require.Zero(t, s.count(protocol, "failed"))
	}
	require.EqualValues(t, 4, s.count(fetch.ByHash, "dropped"))
	_, err := s.batch(fetch.ByHash, wire.RequestMessage{Hint: "other"})
	require.ErrorContains(t, err, "unknown hint")
	ballot := wire.Pad32(s.ballots[14][0])
	ballot[31] = 1
	items, err := s.batch(fetch.ByHash, wire.RequestMessage{Hint: wire.HintBallot, Hash: ballot})
	require.NoError(t, err)
	require.Empty(t, items, "the id is followed by zeros")
}

func TestServe_WithoutDatabase(t *testing.T) {
	s := serve(t)
	s.db.Close()
	_, err := s.batch(fetch.ByHash, wire.RequestMessage{Hint: wire.HintATX})
	require.EqualError(t, err, "peer error: internal error")
	require.EqualValues(t, 1, s.count(fetch.ByHash, "failed"))
	gone, leave := context.WithCancel(t.Context())
	leave()
	_ = s.peer.Request(gone, s.id, fetch.Malicious, nil, func(io.Reader) error { return nil })
	require.EqualValues(t, 1, s.count(fetch.Malicious, "dropped"))
}
