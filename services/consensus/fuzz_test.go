package consensus_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Kinds of requests in FuzzRequests.
const (
	askBallot = iota
	askActiveSet
	askImport
	askCertificate
	askProcess
	askKinds
)

// fuzzed is a service in the middle of a recorded network, with the objects that only the
// recorded identities could sign.
type fuzzed struct {
	*world
	recorded    *recorded
	now         wire.LayerID
	ballots     map[wire.BallotID]*wire.Ballot
	certified   map[wire.CertifyMessage]bool
	certificate []byte
}

func newFuzzed(f *testing.F) *fuzzed {
	r := readRecording(f, vectors.Recordings(f)[0])
	z := &fuzzed{
		world: newWorld(f, r.params), recorded: r,
		ballots: map[wire.BallotID]*wire.Ballot{}, certified: map[wire.CertifyMessage]bool{},
	}
	z.at(z.genesis)
	z.start()
	f.Cleanup(z.stopService)
	r.feedBase(z.world)
	fed := 0
	for _, l := range r.layers {
		if l.Layer > z.genesis && fed < 6 {
			r.feed(z.world, l)
			fed++
			z.now = l.Layer
		}
	}
	z.now++
	z.at(z.now)
	for layer, rows := range r.ballots {
		for _, b := range rows {
			ballot := new(wire.Ballot)
			require.NoError(f, codec.Decode(b.Blob, ballot))
			z.ballots[ballot.ID()] = ballot
		}
		for _, c := range r.certificates[layer] {
			var m wire.Certificate
			if c.Blob == nil {
				continue
			}
			require.NoError(f, codec.Decode(c.Blob, &m))
			for _, s := range m.Signatures {
				z.certified[s] = true
			}
			z.certificate = c.Blob
		}
	}
	require.NotEmpty(f, z.certified)
	return z
}

// FuzzRequests sends any bytes in any request to a running service. It never fails, gives
// a reason for everything that it does not accept, and accepts only what the recorded
// identities signed and what has the requested id.
func FuzzRequests(f *testing.F) {
	z := newFuzzed(f)
	add := func(kind uint8, body []byte) { f.Add(kind, true, []byte(nil), uint32(z.now), body) }
	for _, layer := range []wire.LayerID{z.now - 2, z.now, z.now + 1} {
		require.NotEmpty(f, z.recorded.ballots[layer])
		add(askBallot, z.recorded.ballots[layer][0].Blob)
	}
	add(askActiveSet, z.recorded.sets[0].Blob)
	f.Add(uint8(askActiveSet), false, []byte{1}, uint32(0), []byte(z.recorded.sets[0].Blob))
	add(askCertificate, z.certificate)
	id, coin := wire.BlockID{7}, true
	for _, layer := range []wire.LayerID{1, z.now, 1 << 31} {
		add(askImport, protobuf.MustMarshal(&contract.LayerData{Layer: layer, Output: &id, Coin: &coin}))
		add(askImport, protobuf.MustMarshal(&contract.LayerData{Layer: layer, Certificate: z.certificate}))
		add(askProcess, protobuf.MustMarshal(&contract.ProcessRequest{Layer: layer}))
	}
	f.Fuzz(func(t *testing.T, kind uint8, named bool, name []byte, layer uint32, body []byte) {
		switch kind % askKinds {
		case askBallot:
			z.fuzzBallot(t, named, name, body)
		case askActiveSet:
			z.fuzzActiveSet(t, named, name, body)
		case askImport:
			var n contract.LayerData
			if protobuf.Unmarshal(body, &n) == nil {
				z.fuzzImport(t, n)
			}
		case askCertificate:
			z.fuzzImport(t, contract.LayerData{Layer: wire.LayerID(layer), Certificate: body})
		case askProcess:
			var r contract.ProcessRequest
			if protobuf.Unmarshal(body, &r) == nil {
				z.fuzzProcess(t, r)
			}
		}
	})
}

func (z *fuzzed) offerAny(t *testing.T, kind wire.Hint, hash wire.Hash32, body []byte) bool {
	t.Helper()
	j, err := bus.Request(t.Context(), z.gossip, contract.SyncIn(kind), contract.FetchedObject{Hash: hash, Body: body})
	require.NoError(t, err)
	return accepted(t, j)
}

func accepted(t *testing.T, j validation.Result) bool {
	t.Helper()
	require.NotEqual(t, validation.Unknown, j.Action)
	if j.Action != validation.Accept {
		require.NotEmpty(t, j.Rule)
	}
	return j.Action == validation.Accept
}

// nameOf is the right id if right is set, or else any.
func nameOf(right bool, any []byte, actual wire.Hash32) (h wire.Hash32) {
	if right {
		return actual
	}
	copy(h[:], any)
	return h
}

// fuzzBallot: a signature does not cover proofs of eligibility, so that a peer can remove
// some, but not add any.
func (z *fuzzed) fuzzBallot(t *testing.T, named bool, name, body []byte) {
	var b wire.Ballot
	malformed := codec.Decode(body, &b) != nil
	var actual wire.Hash32
	if !malformed {
		actual = wire.Pad32(b.ID())
	}
	hash := nameOf(named, name, actual)
	var imported []wire.BallotID
	if named {
		imported = z.importBallots(t, fetched(hash, body))
	}
	if !z.offerAny(t, wire.HintBallot, hash, body) {
		require.Empty(t, imported)
		return
	}
	require.Equal(t, actual, hash)
	id := b.ID()
	signed := z.ballots[id]
	require.NotNil(t, signed, "no identity signed %x", body)
	var blob []byte
	require.NoError(t, z.db.QueryRow(t.Context(), "SELECT blob FROM ballots WHERE id = $1", id[:]).Scan(&blob))
	var stored wire.Ballot
	require.NoError(t, codec.Decode(blob, &stored))
	require.Subset(t, signed.EligibilityProofs, stored.EligibilityProofs)
	stored.EligibilityProofs = signed.EligibilityProofs
	require.Equal(t, signed, &stored)
}

func (z *fuzzed) fuzzActiveSet(t *testing.T, named bool, name, body []byte) {
	var s wire.EpochActiveSet
	malformed := codec.Decode(body, &s) != nil
	hash := nameOf(named, name, s.Hash())
	if z.offerAny(t, wire.HintActiveSet, hash, body) {
		require.False(t, malformed)
		require.Equal(t, s.Hash(), hash)
		require.Equal(t, body, codec.MustEncode(&s))
	}
}

// fuzzImport: a certificate needs enough messages with valid signatures; their authors
// and layers are not compared (spec 06 §11.4).
func (z *fuzzed) fuzzImport(t *testing.T, n contract.LayerData) {
	j, err := bus.Request(t.Context(), z.node, contract.ImportLayer(), n)
	if n.Layer > z.now {
		require.ErrorIs(t, err, bus.BadRequest)
		return
	}
	require.NoError(t, err)
	if !accepted(t, j) || len(n.Certificate) == 0 {
		return
	}
	var m wire.Certificate
	require.NoError(t, codec.Decode(n.Certificate, &m))
	var sum uint16
	for _, s := range m.Signatures {
		if z.certified[s] {
			sum += s.EligibilityCnt
		}
	}
	require.GreaterOrEqual(t, int(sum), int(z.params.Hare3.Committee)/2+1)
}

func (z *fuzzed) fuzzProcess(t *testing.T, r contract.ProcessRequest) {
	reply, err := bus.Request(t.Context(), z.node, contract.ProcessLayer(), r)
	if r.Layer > z.now {
		require.True(t, errors.Is(err, bus.BadRequest), "%v", err)
		return
	}
	require.NoError(t, err)
	require.LessOrEqual(t, reply.Processed, z.now)
	require.LessOrEqual(t, reply.Verified, reply.Processed)
	again, err := bus.Request(t.Context(), z.node, contract.ProcessLayer(), r)
	require.NoError(t, err)
	require.Equal(t, reply.Processed, again.Processed)
}
