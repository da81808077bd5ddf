package peertest

import (
	"bytes"
	"context"
	"io"
	"math/rand/v2"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// noise returns the same false bytes for the same request.
func noise(e Exchange) *rand.ChaCha8 {
	var seed [32]byte
	copy(seed[:], append([]byte(e.Protocol), e.Request...))
	return rand.NewChaCha8(seed)
}

// listHeader returns what precedes n ids in a response, and their size.
func listHeader(n int) (header []byte, size int64) {
	count := codec.AppendCompact(nil, uint64(n))
	return append(codec.AppendCompact(nil, uint64(len(count)+32*n)), count...), int64(32 * n)
}

func trueIDs(e Exchange) (raw []byte) {
	_, _ = fetch.ReadIDs(bytes.NewReader(e.Truth), fetch.MaxIDs, func(ids []wire.Hash32) {
		for _, id := range ids {
			raw = append(raw, id[:]...)
		}
	})
	return raw
}

// writeList writes a list of the given ids and n more that do not exist.
func writeList(e Exchange, w io.Writer, ids []byte, n int) error {
	header, size := listHeader(min(len(ids)/32+n, fetch.MaxIDs))
	_, err := io.Copy(w, io.MultiReader(bytes.NewReader(header),
		io.LimitReader(io.MultiReader(bytes.NewReader(ids), noise(e)), size), bytes.NewReader([]byte{0})))
	return err
}

func falseIDs(n int) Responder {
	return func(_ context.Context, e Exchange, w io.Writer) error { return writeList(e, w, trueIDs(e), n) }
}

// shortened lists one in n of the ATXs, identities and ballots; none if n is 0.
func shortened(n int) Responder {
	kept := func(length int) int {
		if n == 0 {
			return 0
		}
		return length / n
	}
	return func(ctx context.Context, e Exchange, w io.Writer) error {
		switch e.Protocol {
		case fetch.EpochInfo, fetch.Malicious:
			ids := trueIDs(e)
			return writeList(e, w, ids[:32*kept(len(ids)/32)], 0)
		case fetch.LayerBallots:
			return change(e, w, func(d *wire.LayerData) { d.Ballots = d.Ballots[:kept(len(d.Ballots))] })
		}
		return honest(ctx, e, w)
	}
}

// change writes the true response with a change, unless it is an error.
func change[T any, P interface {
	*T
	codec.Serializer
}](e Exchange, w io.Writer, edit func(P)) error {
	value := P(new(T))
	data, err := fetch.ReadResponse(bytes.NewReader(e.Truth))
	if err == nil {
		err = codec.Decode(data, value)
	}
	if err == nil {
		edit(value)
		data = codec.MustEncode(value)
	}
	return fetch.WriteResponse(w, data, err)
}

func falseBallots(_ context.Context, e Exchange, w io.Writer) error {
	return change(e, w, func(d *wire.LayerData) {
		for random := noise(e); len(d.Ballots) < wire.MaxLayerBallots; {
			var id wire.BallotID
			_, _ = random.Read(id[:])
			d.Ballots = append(d.Ballots, id)
		}
	})
}

func withhold(_ context.Context, e Exchange, w io.Writer) error {
	return change(e, w, func(b *wire.ResponseBatch) { b.Responses = nil })
}

func forge(_ context.Context, e Exchange, w io.Writer) error {
	return change(e, w, func(b *wire.ResponseBatch) {
		for _, r := range b.Responses {
			_, _ = noise(e).Read(r.Data)
		}
	})
}

func requestedBlock(e Exchange) *wire.BlockID {
	var r wire.OpinionRequest
	_ = codec.Decode(e.Request, &r)
	return r.Block
}

func falseHashes(ctx context.Context, e Exchange, w io.Writer) error {
	if requestedBlock(e) != nil {
		return honest(ctx, e, w)
	}
	return change(e, w, func(o *wire.LayerOpinion) { _, _ = noise(e).Read(o.PrevAggHash[:]) })
}

// falseCertificates claims that each layer has a certificate for a block that does not exist.
func falseCertificates(_ context.Context, e Exchange, w io.Writer) error {
	if block := requestedBlock(e); block != nil {
		forged := wire.Certificate{BlockID: *block, Signatures: make([]wire.CertifyMessage, 3)}
		return fetch.WriteResponse(w, codec.MustEncode(&forged), nil)
	}
	return change(e, w, func(o *wire.LayerOpinion) { o.Certified = &wire.BlockID{0xba, 0xd} })
}

// relabelled sends the true certificate of a layer as if it certified another block.
func relabelled(ctx context.Context, e Exchange, w io.Writer) error {
	var r wire.OpinionRequest
	if codec.Decode(e.Request, &r) != nil || r.Block == nil {
		return falseCertificates(ctx, e, w)
	}
	var c wire.Certificate
	if rows, _ := e.Store.Certificates(r.Layer); len(rows) > 0 {
		raw, _ := e.Store.Certificate(r.Layer, rows[0].Block)
		_ = codec.Decode(raw, &c)
	}
	c.BlockID = *r.Block
	return fetch.WriteResponse(w, codec.MustEncode(&c), nil)
}
