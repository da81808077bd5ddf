package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// countedList is a list in the order of layers that has running counts (docs/design/scale.md). Its length, and the
// layer at an offset, take some thousand rows to find, however long it is.
type countedList struct {
	name string
	// key is the account or the identity that the list belongs to, or empty.
	key string
}

// The names of the lists, as the SQL function count_rows has them.
const (
	allRewards          = "rewards"
	rewardsOfCoinbase   = "paid"
	rewardsOfIdentity   = "earned"
	allExecuted         = "executed"
	executedWithAccount = "touched"
	executedOfPrincipal = "sent"
)

// storedCount is the number of rows up to and including a layer.
type storedCount struct {
	Layer wire.LayerID
	Total int64
}

// maxOffset is beyond the end of every list, and leaves room to add counts.
const maxOffset = 1 << 62

func (l countedList) countUpTo(ctx context.Context, q store.Querier, last wire.LayerID) (int64, error) {
	return counted(ctx, q, statement("count_list"), l.name, []byte(l.key), last)()
}

func (l countedList) countBefore(ctx context.Context, q store.Querier, first wire.LayerID) (int64, error) {
	if first == 0 {
		return 0, nil
	}
	return l.countUpTo(ctx, q, first-1)
}

func (l countedList) count(ctx context.Context, q store.Querier, layers Range) (int64, error) {
	before, err := l.countBefore(ctx, q, layers.From)
	if err != nil {
		return 0, err
	}
	all, err := l.countUpTo(ctx, q, layers.To)
	return max(0, all-before), err
}

// seek removes layers from a range that the offset of a page skips, and returns the rest of the offset.
func (l countedList) seek(ctx context.Context, q store.Querier, layers *Range, p Page) (int64, error) {
	offset := min(p.Offset, maxOffset)
	switch {
	case offset == 0:
		return 0, nil
	case p.Descending:
		return l.seekBackward(ctx, q, layers, offset)
	}
	return l.seekForward(ctx, q, layers, offset)
}

func (l countedList) seekForward(ctx context.Context, q store.Querier, layers *Range, offset int64) (int64, error) {
	before, err := l.countBefore(ctx, q, layers.From)
	if err != nil {
		return 0, err
	}
	near, found, err := store.Query[storedCount](ctx, q, statement("count_below"),
		l.name, []byte(l.key), before+offset).Find()
	if !found {
		return offset, err
	}
	layers.From = max(layers.From, near.Layer+1)
	return offset - max(0, near.Total-before), nil
}

func (l countedList) seekBackward(ctx context.Context, q store.Querier, layers *Range, offset int64) (int64, error) {
	all, err := l.countUpTo(ctx, q, layers.To)
	if err != nil {
		return 0, err
	}
	near, found, err := store.Query[storedCount](ctx, q, statement("count_above"),
		l.name, []byte(l.key), all-offset).Find()
	if !found {
		return offset, err
	}
	layers.To = min(layers.To, near.Layer)
	return offset - max(0, all-near.Total), nil
}
