package state_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Requests of FuzzRequests.
const (
	askGossip = iota
	askSubmit
	askTransaction
	askBlock
	askExecute
	askRevert
	askSelect
	askKinds
)

// FuzzRequests sends any bytes in any request to a running service. The service never
// fails internally, gives a reason with each refusal, and accepts only objects that the
// sender could make, under their own ids.
func FuzzRequests(f *testing.F) {
	net, wallets := testNet(f, 3)
	w := newWorld(f, net)
	first := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, net.Epoch(first)-1, wire.NodeID{9}, wire.Address{23: 9})
	db := w.start().db
	signed := map[string]bool{}
	add := func(kind uint8, body []byte) { f.Add(kind, true, []byte(nil), body) }
	for _, raw := range [][]byte{
		wallets[0].spawn(), wallets[0].spend(wallets[1].address, 1, 5), wallets[1].spawn(), wallets[2].spawn(),
	} {
		signed[string(raw)] = true
		for _, kind := range []uint8{askGossip, askSubmit, askTransaction} {
			add(kind, raw)
		}
	}
	made := block(first, atx, wallets[0].spawn())
	empty := block(first+1, atx)
	add(askBlock, codec.MustEncode(&made))
	add(askBlock, codec.MustEncode(&empty))
	for _, name := range vectors.Recordings(f) {
		add(askBlock, vectors.Rows[struct{ Blob vectors.Hex }](f, name, "blocks")[0].Blob)
		add(askTransaction, vectors.Rows[struct{ Raw vectors.Hex }](f, name, "transactions")[0].Raw)
	}
	f.Add(uint8(askTransaction), false, []byte{1, 2, 3}, wallets[0].spawn())
	add(askExecute, protobuf.MustMarshal(&contract.ExecuteRequest{Layer: first, Block: made.ID()}))
	add(askExecute, protobuf.MustMarshal(&contract.ExecuteRequest{Layer: first}))
	add(askExecute, protobuf.MustMarshal(&contract.ExecuteRequest{Layer: 1 << 31, Block: wire.BlockID{1}}))
	add(askRevert, protobuf.MustMarshal(&contract.RevertRequest{To: first}))
	add(askRevert, protobuf.MustMarshal(&contract.RevertRequest{To: 1}))
	add(askSelect, protobuf.MustMarshal(&contract.SelectRequest{Layer: first, Count: 1 << 31}))
	f.Fuzz(func(t *testing.T, kind uint8, named bool, name, body []byte) {
		kind %= askKinds
		switch kind {
		case askGossip, askSubmit:
			j := w.send(t, kind, contract.PeerMessage{Peer: "12D3", Body: body})
			if j.Action == validation.Accept {
				require.True(t, signed[string(body)], "%x has no valid signature", body)
				requireRaw(t, db, txID(body), body)
			}
		case askTransaction:
			w.fuzzTransaction(t, db, hashOr(named, name, wire.Hash32(txID(body))), body)
		case askBlock:
			w.fuzzBlock(t, db, named, name, body)
		default:
			w.fuzzLayers(t, kind, body)
		}
	})
}

// hashOr returns the object's id, or any other hash.
func hashOr(valid bool, other []byte, id wire.Hash32) (h wire.Hash32) {
	if valid {
		return id
	}
	copy(h[:], other)
	return h
}

func (w *world) send(t *testing.T, kind uint8, m contract.PeerMessage) validation.Result {
	var j validation.Result
	var err error
	if kind == askSubmit {
		j, err = bus.Request(t.Context(), w.api, contract.SubmitTransaction(), m.Body)
	} else {
		j, err = bus.Request(t.Context(), w.peers, contract.GossipIn(contract.TopicTransaction), m)
	}
	requireResult(t, j, err)
	return j
}

func requireResult(t *testing.T, j validation.Result, err error) {
	t.Helper()
	require.NoError(t, err)
	require.NotEqual(t, validation.Unknown, j.Action)
	if j.Action != validation.Accept {
		require.NotEmpty(t, j.Rule)
	}
}

func storedCount(t *testing.T, db *store.DB, id wire.TransactionID) (n int) {
	t.Helper()
	require.NoError(t, db.QueryRow(t.Context(), "SELECT count(*) FROM transactions WHERE id = $1", id[:]).Scan(&n))
	return n
}

func requireRaw(t *testing.T, db *store.DB, id wire.TransactionID, raw []byte) {
	t.Helper()
	var stored []byte
	require.NoError(t, db.QueryRow(t.Context(), "SELECT raw FROM transactions WHERE id = $1", id[:]).Scan(&stored))
	require.Equal(t, append([]byte{}, raw...), stored)
}

// fuzzTransaction: under another id only a stored transaction is accepted; without an id
// it is not compared (spec 07 §14.3).
func (w *world) fuzzTransaction(t *testing.T, db *store.DB, hash wire.Hash32, body []byte) {
	id, before := txID(body), 1
	if hash != wire.Hash32(id) && hash != (wire.Hash32{}) {
		before = storedCount(t, db, id)
	}
	j, err := bus.Request(t.Context(), w.peers, contract.SyncIn(wire.HintTX),
		contract.FetchedObject{Hash: hash, Body: body})
	requireResult(t, j, err)
	if j.Action == validation.Accept {
		require.Equal(t, 1, before, "accepted under another name")
		requireRaw(t, db, id, body)
	}
}

func (w *world) fuzzBlock(t *testing.T, db *store.DB, named bool, name, body []byte) {
	var b wire.Block
	malformed := codec.Decode(body, &b) != nil
	hash := hashOr(named && !malformed, name, wire.Pad32(b.ID()))
	j, err := bus.Request(t.Context(), w.peers, contract.SyncIn(wire.HintBlock),
		contract.FetchedObject{Hash: hash, Body: body})
	requireResult(t, j, err)
	if j.Action != validation.Accept {
		return
	}
	require.False(t, malformed)
	require.Equal(t, body, codec.MustEncode(&b))
	id := b.ID()
	require.Equal(t, id[:], hash[:len(id)])
	require.Greater(t, b.LayerIndex, w.net.FirstEffectiveGenesis())
	for _, r := range b.Rewards {
		require.Equal(t, atx, r.AtxID, "the only ATX in the database")
	}
	for _, tx := range b.TxIDs {
		require.Equal(t, 1, storedCount(t, db, tx), "transaction %s is not stored", tx)
	}
}

// fuzzLayers applies, reverts and selects. A request that decodes succeeds or gets a code
// for its failure; a repeat has the same outcome.
func (w *world) fuzzLayers(t *testing.T, kind uint8, body []byte) {
	switch kind {
	case askExecute:
		var r contract.ExecuteRequest
		if protobuf.Unmarshal(body, &r) != nil {
			return
		}
		done, err := bus.Request(t.Context(), w.caller, contract.Execute(), r)
		again, errAgain := bus.Request(t.Context(), w.caller, contract.Execute(), r)
		requireCode(t, err, bus.Conflict, bus.NotFound, bus.BadRequest)
		require.Equal(t, err == nil, errAgain == nil)
		require.Equal(t, done, again)
	case askRevert:
		var r contract.RevertRequest
		if protobuf.Unmarshal(body, &r) != nil {
			return
		}
		_, err := bus.Request(t.Context(), w.caller, contract.Revert(), r)
		requireCode(t, err, bus.Conflict)
	case askSelect:
		var r contract.SelectRequest
		if protobuf.Unmarshal(body, &r) != nil {
			return
		}
		selected, err := bus.Request(t.Context(), w.caller, contract.Select(), r)
		require.NoError(t, err)
		require.LessOrEqual(t, uint64(len(selected.Transactions)), uint64(r.Count))
	}
}

// requireCode expects no error, or one of the codes.
func requireCode(t *testing.T, err error, codes ...bus.Code) {
	t.Helper()
	if err == nil {
		return
	}
	for _, code := range codes {
		if errors.Is(err, code) {
			return
		}
	}
	require.NoError(t, err)
}
