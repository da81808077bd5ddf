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

// maxShortResponse limits responses that are neither lists of ids nor objects, in bytes. Certificates are the largest.
const maxShortResponse = 1 << 20

// EpochATXs calls visit with pieces of the ids of all ATXs that a peer knows to be published in an epoch. There may
// be millions. A piece is valid only during the call, and after an error none of them counts.
func (f *Fetcher) EpochATXs(ctx context.Context, from peer.ID, publish wire.EpochID, visit func([]wire.Hash32)) error {
	return f.list(ctx, from, fetch.EpochInfo, codec.MustEncode(&publish), fetch.MaxIDs, visit)
}

// MaliciousIDs is EpochATXs for the identities of which a peer has malfeasance proofs.
func (f *Fetcher) MaliciousIDs(ctx context.Context, from peer.ID, visit func([]wire.Hash32)) error {
	return f.list(ctx, from, fetch.Malicious, nil, fetch.MaxIDs, visit)
}

// MeshHashes returns a peer's aggregated hashes of the layers that the request selects.
func (f *Fetcher) MeshHashes(ctx context.Context, from peer.ID, r wire.MeshHashRequest) ([]wire.Hash32, error) {
	count, err := fetch.MeshHashCount(r)
	if err != nil {
		return nil, err
	}
	var hashes []wire.Hash32
	err = f.list(ctx, from, fetch.MeshHashes, codec.MustEncode(&r), count, func(piece []wire.Hash32) {
		hashes = append(hashes, piece...)
	})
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

func (f *Fetcher) list(
	ctx context.Context, from peer.ID, protocol string, request []byte, limit int, visit func([]wire.Hash32),
) error {
	return f.ask(ctx, from, call{
		protocol: protocol, request: request, limit: wire.MaxResponseData,
		read: func(response io.Reader) error {
			_, err := fetch.ReadIDs(response, limit, visit)
			return err
		},
	})
}

// read decodes the data of a response that is not a list of 32-byte ids.
func (f *Fetcher) read(ctx context.Context, from peer.ID, protocol string, request []byte, v codec.Serializer) error {
	return f.ask(ctx, from, call{
		protocol: protocol, request: request, limit: maxShortResponse,
		read: func(response io.Reader) error {
			data, err := fetch.ReadResponse(response)
			if err != nil {
				return err
			}
			if err := codec.Decode(data, v); err != nil {
				return fmt.Errorf("%w: %w", fetch.ErrMalformedResponse, err)
			}
			return nil
		},
	})
}
