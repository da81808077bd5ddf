package fetching

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Best returns at most n of the best peers, in random order, so that nodes do not all ask
// the same one first.
func (f *Fetcher) Best(n int) []peer.ID { return f.peers.best(n) }

// EpochATXs returns the ids of all ATXs that a peer knows to be published in an epoch. There
// may be hundreds of thousands, so the caller asks one peer at a time.
func (f *Fetcher) EpochATXs(ctx context.Context, from peer.ID, publish wire.EpochID) ([]wire.ATXID, error) {
	return list[wire.ATXID](ctx, f, from, fetch.EpochInfo, codec.MustEncode(&publish), fetch.MaxIDs)
}

// MaliciousIDs returns the identities for which a peer has malfeasance proofs.
func (f *Fetcher) MaliciousIDs(ctx context.Context, from peer.ID) ([]wire.NodeID, error) {
	ids, err := list[wire.NodeID](ctx, f, from, fetch.Malicious, nil, fetch.MaxIDs)
	for _, id := range ids {
		f.peers.hold(wire.Hash32(id), from)
	}
	return ids, err
}

// MeshHashes returns a peer's aggregated hashes of the layers that the request selects.
func (f *Fetcher) MeshHashes(ctx context.Context, from peer.ID, r wire.MeshHashRequest) ([]wire.Hash32, error) {
	count, err := fetch.MeshHashCount(r)
	if err != nil {
		return nil, err
	}
	hashes, err := list[wire.Hash32](ctx, f, from, fetch.MeshHashes, codec.MustEncode(&r), count)
	if err == nil && len(hashes) != count {
		return nil, fmt.Errorf("%w: %d of %d mesh hashes", fetch.ErrMalformedResponse, len(hashes), count)
	}
	return hashes, err
}

// LayerBallots returns the ids of the ballots that a peer has in a layer.
func (f *Fetcher) LayerBallots(ctx context.Context, from peer.ID, layer wire.LayerID) ([]wire.BallotID, error) {
	var data wire.LayerData
	err := f.read(ctx, from, fetch.LayerBallots, codec.MustEncode(&layer), &data)
	return data.Ballots, err
}

// Opinion returns what a peer knows about a layer: the aggregated hash before it, and its
// certified block.
func (f *Fetcher) Opinion(
	ctx context.Context, from peer.ID, layer wire.LayerID,
) (opinion wire.LayerOpinion, err error) {
	if layer == 0 {
		return opinion, errors.New("layer 0 has no opinion; go-spacemesh crashes if it is asked for one")
	}
	err = f.read(ctx, from, fetch.Opinions, codec.MustEncode(&wire.OpinionRequest{Layer: layer}), &opinion)
	return opinion, err
}

// Certificate returns a peer's certificate of a block. The caller passes only a block that
// the peer's Opinion has just named, because go-spacemesh crashes if it has none.
func (f *Fetcher) Certificate(
	ctx context.Context, from peer.ID, layer wire.LayerID, block wire.BlockID,
) (certificate wire.Certificate, err error) {
	err = f.read(ctx, from, fetch.Opinions, codec.MustEncode(&wire.OpinionRequest{Layer: layer, Block: &block}),
		&certificate)
	if err == nil && certificate.BlockID != block {
		err = fmt.Errorf("%w: certificate of another block", fetch.ErrMalformedResponse)
	}
	return certificate, err
}

func list[T ~[32]byte](
	ctx context.Context, f *Fetcher, from peer.ID, protocol string, request []byte, limit int,
) (ids []T, err error) {
	size, err := f.ask(ctx, from, protocol, request, func(response io.Reader) (err error) {
		ids, _, err = fetch.ReadIDs[T](response, limit)
		return err
	})
	f.memory.Release(size)
	return ids, err
}

// read decodes the data of a response that is not a list of 32-byte ids.
func (f *Fetcher) read(ctx context.Context, from peer.ID, protocol string, request []byte, v codec.Serializer) error {
	size, err := f.ask(ctx, from, protocol, request, func(response io.Reader) error {
		data, err := fetch.ReadResponse(response)
		if err != nil {
			return err
		}
		if err := codec.Decode(data, v); err != nil {
			return fmt.Errorf("%w: %w", fetch.ErrMalformedResponse, err)
		}
		return nil
	})
	f.memory.Release(size)
	return err
}
