package consensus

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/read/blob"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrNoActiveSet means that a set is not stored, or was deleted while it was read.
var ErrNoActiveSet = errors.New("active set is not stored")

// ActiveSetIDs calls yield with the ids of a set, in its order and in pieces of at most 1 MiB. A piece is valid only
// during the call, in which no query is open. An error of yield ends the reading, and is returned.
func ActiveSetIDs(ctx context.Context, q store.Querier, hash wire.Hash32, yield func(ids []wire.ATXID) error) error {
	header, err := activeSetHeader(ctx, q, hash[:])
	if err != nil {
		return err
	}
	for offset := 0; offset < int(header.Size)*setstream.IDSize; {
		raw, err := activeSetBytes(ctx, q, hash[:], blob.Range{Offset: offset, Length: 1 << 20})
		if err != nil {
			return err
		}
		if err := yield(setstream.IDs(raw)); err != nil {
			return err
		}
		offset += len(raw)
	}
	return nil
}

// ActiveSetBlobs reads encoded active sets by hash. A part may be shorter than the range.
func ActiveSetBlobs(ctx context.Context, q store.Querier, hashes [][]byte, r blob.Range) (out []blob.Part, _ error) {
	for _, hash := range hashes {
		part, err := activeSetPart(ctx, q, hash, r)
		if errors.Is(err, ErrNoActiveSet) {
			continue
		}
		if err != nil {
			return nil, err
		}
		out = append(out, part)
	}
	return out, nil
}

// activeSetPart reads the start of a range of an encoded set: from its header or from its ids, but never from both.
func activeSetPart(ctx context.Context, q store.Querier, hash []byte, r blob.Range) (blob.Part, error) {
	header, err := activeSetHeader(ctx, q, hash)
	if err != nil {
		return blob.Part{}, err
	}
	head := codec.MustEncode(&header)
	part := blob.Part{Key: hash, Size: len(head) + int(header.Size)*setstream.IDSize}
	switch {
	case r.Offset < len(head):
		part.Data = head[r.Offset:min(len(head), r.Offset+r.Length)]
	case r.Offset < part.Size:
		part.Data, err = activeSetBytes(ctx, q, hash, blob.Range{Offset: r.Offset - len(head), Length: r.Length})
	}
	return part, err
}

func activeSetHeader(ctx context.Context, q store.Querier, hash []byte) (h setstream.Header, err error) {
	err = q.QueryRow(ctx, statement("activeset_header"), hash).Scan(&h.Epoch, &h.Size)
	return h, activeSetError(hash, err)
}

// activeSetBytes reads at least one byte of a range of the ids.
func activeSetBytes(ctx context.Context, q store.Querier, hash []byte, r blob.Range) (raw []byte, err error) {
	raw, err = store.Query[[]byte](ctx, q, statement("activeset_bytes"), hash, r.Offset, r.Length).One()
	if err == nil && len(raw) == 0 {
		err = errors.New("a piece is missing")
	}
	return raw, activeSetError(hash, err)
}

func activeSetError(hash []byte, err error) error {
	if store.NotFound(err) {
		err = ErrNoActiveSet
	}
	if err != nil {
		return fmt.Errorf("read active set %x: %w", hash, err)
	}
	return nil
}

// ErrActiveSetTooLarge means that a set has more ids than the caller can hold.
var ErrActiveSetTooLarge = errors.New("active set is too large")

// PreparedSet reads the active set that this node has prepared for an epoch; false if there is none. Above a limit of
// ids the error is ErrActiveSetTooLarge.
func PreparedSet(
	ctx context.Context, q store.Querier, epoch wire.EpochID, limit int,
) (all []wire.ATXID, _ bool, _ error) {
	hash, found, err := store.Query[wire.Hash32](ctx, q, statement("prepared_set"), epoch).Find()
	if !found {
		return nil, false, err
	}
	err = ActiveSetIDs(ctx, q, hash, func(ids []wire.ATXID) error {
		if all = append(all, ids...); len(all) > limit {
			return ErrActiveSetTooLarge
		}
		return nil
	})
	if err != nil {
		return nil, false, err
	}
	return all, true, nil
}
