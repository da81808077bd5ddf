package v1

import (
	"cmp"
	"context"
	"math"
	"slices"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// TransactionsStateStream sends the state of some transactions when they enter the
// mempool, when the status of their layer changes (spec 09 §7.2), and when they can no longer be executed.
func (s *transactionService) TransactionsStateStream(
	in *pb.TransactionsStateStreamRequest, stream grpc.ServerStreamingServer[pb.TransactionsStateStreamResponse],
) error {
	if len(in.GetTransactionId()) == 0 {
		return invalid("`TransactionId` must include one or more transaction IDs")
	}
	if err := budget.Watch(stream.Context(), len(in.GetTransactionId())); err != nil {
		return err
	}
	w := make(watched, len(in.GetTransactionId()))
	for i, id := range transactionIDs(in.GetTransactionId()) {
		w[id] = i
	}
	include := in.GetIncludeTransactions()
	in.TransactionId = nil // free the request's ids, because the stream may last for hours
	sub := s.Live.Subscribe(live.BufferV1, func(e live.Event) bool { return len(w.among(e)) > 0 },
		live.KindTransactions, live.KindMembers)
	return feed[live.Event]{Subscription: sub, sendHeader: true}.follow(stream, func(e live.Event) error {
		ids := w.among(e)
		states, err := s.transactionStates(stream.Context(), ids)
		if err != nil {
			return err
		}
		return each(ids, func(id wire.TransactionID) error {
			out := &pb.TransactionsStateStreamResponse{
				TransactionState: &pb.TransactionState{Id: &pb.TransactionId{Id: id[:]}, State: states.of(id)},
			}
			if m, ok := e.(live.Members); ok && !states.overtaken[id] {
				out.TransactionState.State = stateIn(m.Status)
			}
			if include {
				out.Transaction = s.transactionOrEmpty(states.stored[id])
			}
			return stream.Send(out)
		})
	})
}

// watched has the transactions of a stream, with their indices in its request.
type watched map[wire.TransactionID]int

// commonKeys returns the keys that two maps share. It iterates over the smaller map.
func commonKeys[K comparable, A, B any](a map[K]A, b map[K]B) (common []K) {
	if len(a) > len(b) {
		return commonKeys(b, a)
	}
	for key := range a {
		if _, ok := b[key]; ok {
			common = append(common, key)
		}
	}
	return common
}

// among returns the watched transactions of an event, in the order of the request.
func (w watched) among(e live.Event) (some []wire.TransactionID) {
	switch e := e.(type) {
	case live.Transactions:
		for i := range e.Transactions {
			if _, ok := w[e.Transactions[i].ID]; ok {
				some = append(some, e.Transactions[i].ID)
			}
		}
	case live.Overtaken:
		some = commonKeys(w, e.Transactions)
	case live.Members:
		some = commonKeys(w, e.Transactions)
	}
	slices.SortFunc(some, func(a, b wire.TransactionID) int { return cmp.Compare(w[a], w[b]) })
	return some
}

// layerConfirmed is a status that go-spacemesh defines and never sends.
const layerConfirmed events.LayerStatus = 2

// stateIn returns the state of the transactions of a layer with a status.
func stateIn(status events.LayerStatus) pb.TransactionState_TransactionState {
	switch status {
	case events.LayerApproved:
		return pb.TransactionState_TRANSACTION_STATE_MESH
	case layerConfirmed:
		return pb.TransactionState_TRANSACTION_STATE_PROCESSED
	default:
		return pb.TransactionState_TRANSACTION_STATE_UNSPECIFIED
	}
}

// resultFilter is the filter of StreamResults.
type resultFilter struct {
	id         *wire.TransactionID
	account    *wire.Address
	start, end wire.LayerID
}

func (f *resultFilter) match(id wire.TransactionID, r *wire.TransactionResult) bool {
	otherID := f.id != nil && *f.id != id
	outOfRange := r.Layer < f.start || r.Layer > f.end
	if otherID || outOfRange {
		return false
	}
	return f.account == nil || slices.Contains(r.Addresses, *f.account)
}

func (s *transactionService) resultFilter(in *pb.TransactionResultsRequest) (*resultFilter, error) {
	f := &resultFilter{start: wire.LayerID(in.GetStart()), end: wire.LayerID(in.GetEnd())}
	if f.end == 0 {
		f.end = math.MaxUint32
	}
	if len(in.GetId()) > 0 {
		f.id = new(wire.TransactionID)
		copy(f.id[:], in.GetId())
	}
	if in.GetAddress() != "" {
		account, err := s.parseAddress("in.Address", in.GetAddress())
		if err != nil {
			return nil, err
		}
		f.account = &account
	}
	return f, nil
}

// StreamResults sends past results, and then new ones (spec 09 §6.1).
func (s *transactionService) StreamResults(
	in *pb.TransactionResultsRequest, stream grpc.ServerStreamingServer[pb.TransactionResult],
) error {
	if in.GetWatch() && in.GetEnd() != 0 {
		return invalid("watch stream should have an empty End argument")
	}
	filter, err := s.resultFilter(in)
	if err != nil {
		return err
	}
	var last wire.LayerID
	past := func() (err error) {
		last, err = s.pastResults(stream.Context(), filter, stream.Send)
		return err
	}
	if !in.GetWatch() {
		return past()
	}
	sub := s.Live.Subscribe(live.BufferV2, filter.matchAny, live.KindResults)
	results := feed[live.Event]{Subscription: sub, sendHeader: true, sendPast: past}
	return results.follow(stream, func(e live.Event) error {
		if reverted, ok := e.(live.Reverted); ok {
			last = min(last, reverted.To)
			return nil
		}
		return s.newResults(stream.Context(), e.(live.Results), filter, last, stream.Send)
	})
}

func (f *resultFilter) matchAny(e live.Event) bool {
	if _, ok := e.(live.Reverted); ok {
		return true
	}
	return slices.ContainsFunc(e.(live.Results).Results, func(r state.Result) bool { return f.match(r.ID, &r.Result) })
}

// resultPage is how many results are read at a time.
const resultPage = 500

// pastResults sends stored results and returns the last layer of them.
func (s *transactionService) pastResults(
	ctx context.Context, f *resultFilter, send func(*pb.TransactionResult) error,
) (wire.LayerID, error) {
	var last wire.LayerID
	// These two are the cursor: the layer and the transaction after which the next page begins.
	from := f.start
	var after wire.TransactionID
	for {
		page, more, err := s.resultsAfter(ctx, f, from, after)
		if err != nil {
			return 0, node.Failed(err)
		}
		for i := range page {
			tx := &page[i]
			if tx.Result == nil || !f.match(tx.ID, tx.Result) {
				continue
			}
			if err := send(s.result(tx)); err != nil {
				return 0, err
			}
			last = tx.Result.Layer
		}
		if !more {
			return last, nil
		}
		end := page[len(page)-1]
		from = end.Result.Layer
		after = end.ID
	}
}

// resultsAfter reads a page of results, and reports whether more may follow. A filter with an id has only one page.
func (s *transactionService) resultsAfter(
	ctx context.Context, f *resultFilter, from wire.LayerID, after wire.TransactionID,
) ([]state.Transaction, bool, error) {
	defer budget.Turn(ctx)()
	if f.id != nil {
		one, err := state.TransactionsByID(ctx, s.Node.DB, []wire.TransactionID{*f.id})
		return one, false, err
	}
	var page []state.Transaction
	err := s.Node.Snapshot(ctx, func(q store.Querier) (err error) {
		page, err = state.ResultsPage(ctx, q, f.account, from, f.end, after, resultPage)
		return err
	})
	return page, len(page) == resultPage, err
}

// newResults sends the results of an event that are newer than the past ones.
func (s *transactionService) newResults(
	ctx context.Context, e live.Results, f *resultFilter, last wire.LayerID, send func(*pb.TransactionResult) error,
) error {
	var ids []wire.TransactionID
	byID := make(map[wire.TransactionID]*state.Result)
	for i := range e.Results {
		r := &e.Results[i]
		isNew := r.Result.Layer > last
		if isNew && f.match(r.ID, &r.Result) {
			ids = append(ids, r.ID)
			byID[r.ID] = r
		}
	}
	if len(ids) == 0 {
		return nil
	}
	txs, err := s.transactions(ctx, ids)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if txs[id] == nil {
			continue // deleted meanwhile
		}
		tx := *txs[id]
		tx.Header = &byID[id].Header
		tx.Result = &byID[id].Result
		if err := send(s.result(&tx)); err != nil {
			return err
		}
	}
	return nil
}
