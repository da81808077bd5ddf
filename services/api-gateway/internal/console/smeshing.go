package console

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

type overviewView struct {
	Timeline *timeline
	// Chart has epochs and their rewards in SMH, as JSON for uPlot.
	Chart             string
	Current, Previous uint64
	Begun             bool
	Conditions        []conditionCount
}

func (c *Console) overview(_ context.Context, r *request) (any, error) {
	v := overviewView{
		Timeline: newTimeline(&c.Node.Network, r.snapshot.SchedulesInUse(), r.snapshot.Status.Time.AsTime()),
	}
	v.Begun = c.hasBegun()
	troubled, err := r.snapshot.Matching(&pb.ListIdentitiesRequest{State: monitor.Attention})
	if err != nil {
		return nil, err
	}
	v.Conditions = countConditions(r.snapshot.Status.Totals.States, troubled)
	series := [2][]float64{{}, {}}
	for _, e := range r.snapshot.Status.Rewards {
		series[0] = append(series[0], float64(e.Epoch))
		series[1] = append(series[1], float64(e.Amount)/rewards.SMH)
		v.Previous = v.Current
		v.Current = e.Amount
	}
	chart, err := json.Marshal(series)
	v.Chart = string(chart)
	return v, err
}

func runbook(context.Context, *request) (any, error) { return problems.Catalogue(), nil }

// identityRows is the length of a page of identities.
const identityRows = 50

type identitiesView struct {
	pager
	Request *pb.ListIdentitiesRequest
	States  []string
	Rows    []*pb.Identity
	// First and Last are the positions of the rows among the Total that match, from 1.
	First, Last, Total uint32
}

func (r *request) identityFilter() *pb.ListIdentitiesRequest {
	return &pb.ListIdentitiesRequest{
		Query: r.text("q"), State: r.text("state"), Sort: r.text("sort"), Placement: r.text("placement"),
	}
}

// errNeverRead replaces a list that would be empty, and so would deny that the node has identities or disks.
var errNeverRead = errors.New("the node has not yet been able to read its identities and disks from Postgres")

// onceRead returns a loader that fails until the identities and the disks have been read.
func onceRead(load loader) loader {
	return func(ctx context.Context, r *request) (any, error) {
		if !r.snapshot.WasRead() {
			return nil, errNeverRead
		}
		return load(ctx, r)
	}
}

func identities(_ context.Context, r *request) (any, error) {
	filter := r.identityFilter()
	all, err := matching(r.snapshot, filter)
	total := uint32(len(all))
	from := r.offset()
	if from >= total { // the list has become shorter
		from = (max(total, 1) - 1) / identityRows * identityRows
	}
	to := min(total, from+identityRows)
	states := monitor.States()
	if filter.State != "" && !slices.Contains(states, filter.State) {
		states = append(states, filter.State)
	}
	return identitiesView{
		pager: pagerOf(from, identityRows, to < total), Request: filter, States: states,
		Rows: all[from:to], First: from + 1, Last: to, Total: total,
	}, err
}

type identityView struct {
	*pb.IdentityHistory
	// Earlier is the last epoch of the page before; 0 without one.
	Earlier uint32
	// Missing is why the history is incomplete.
	Missing error
}

func (c *Console) identity(ctx context.Context, r *request) (any, error) {
	h, err := c.Monitor.History(ctx, r.snapshot,
		&pb.GetIdentityRequest{Identity: r.text("id"), Epoch: r.number("epoch")})
	if h == nil {
		return nil, err
	}
	return identityView{IdentityHistory: h, Earlier: epochBefore(h), Missing: err}, nil
}

// epochBefore returns the last epoch that precedes a history; 0 if no earlier one can pay.
func epochBefore(h *pb.IdentityHistory) uint32 {
	if len(h.Epochs) > 0 && h.Epochs[0].Epoch > 2 {
		return h.Epochs[0].Epoch - 1
	}
	return 0
}

type workView struct {
	pager
	*pb.Work
}

// LateProofs counts the late tasks that cost rewards, apart from those of post-services.
func (v workView) LateProofs() (late uint32) {
	for _, disk := range v.Disks {
		late += disk.Late
	}
	return late
}

// queueRows keeps the ended tasks, which follow the queue, within two screens.
const queueRows = 20

func work(_ context.Context, r *request) (any, error) {
	w := r.snapshot.Work(r.offset())
	w.Queue = monitor.Window(w.Queue, 0, queueRows)
	hasMore := r.offset()+queueRows < w.Running+w.Waiting
	return workView{pagerOf(r.offset(), queueRows, hasMore), w}, nil
}
