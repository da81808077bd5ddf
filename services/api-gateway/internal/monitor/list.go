package monitor

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

const (
	// Attention selects the identities with a note, instead of a state.
	Attention = "attention"
	// PageSize is the length of a page of tasks or coinbases.
	PageSize = 50
	// maxIdentities is the longest page of identities.
	maxIdentities = 1000
)

// orders has the keys by which identities are sorted; equal ones stay in the order of names.
var orders = map[string]func(*pb.Identity) float64{
	"name": func(*pb.Identity) float64 { return 0 },
	"state": func(i *pb.Identity) float64 {
		return float64(slices.Index(activation.States, activation.Step(i.State.String())))
	},
	"units":         func(i *pb.Identity) float64 { return float64(i.Units) },
	"data":          func(i *pb.Identity) float64 { return float64(i.Data.Done) / float64(max(1, i.Data.Total)) },
	"weight":        func(i *pb.Identity) float64 { return float64(i.Weight) },
	"eligibilities": func(i *pb.Identity) float64 { return float64(i.Eligibilities.GetTotal()) },
	"reward":        func(i *pb.Identity) float64 { return float64(i.LastReward.GetLayer()) },
	"lost":          func(i *pb.Identity) float64 { return float64(pb.TotalLost(i.Income)) },
	"deadline": func(i *pb.Identity) float64 {
		return float64(cmp.Or(i.NextDeadline.GetTime().GetSeconds(), math.MaxInt64))
	},
}

// States returns the values by which List filters.
func States() []string {
	return append([]string{Attention}, store.Column(activation.States,
		func(s *activation.Step) string { return string(*s) })...)
}

// List returns a page of identities. The error is InvalidArgument.
func (v *Inventory) List(r *pb.ListIdentitiesRequest) (*pb.ListIdentitiesResponse, error) {
	if r.Limit > maxIdentities {
		return nil, status.Errorf(codes.InvalidArgument, "limit is %d, expected at most %d", r.Limit, maxIdentities)
	}
	all, err := v.Matching(r)
	out := &pb.ListIdentitiesResponse{
		Total: uint32(len(all)), Identities: Window(all, r.Offset, cmp.Or(r.Limit, maxIdentities)),
	}
	for _, refused := range Window(v.facts.refused, 0, maxIdentities) {
		out.RefusedPostServices = append(out.RefusedPostServices, refused.Node.String())
	}
	return out, err
}

// Matching is List without offset and limit.
func (v *Inventory) Matching(r *pb.ListIdentitiesRequest) (out []*pb.Identity, err error) {
	if r.State != "" && !slices.Contains(States(), r.State) {
		return nil, status.Errorf(codes.InvalidArgument, "state is %.40q, expected one of %s",
			r.State, strings.Join(States(), ", "))
	}
	all, err := v.sortedBy(cmp.Or(r.Sort, "name"))
	query := strings.ToLower(strings.TrimSpace(r.Query))
	if err != nil || query == "" && r.State == "" && r.Placement == "" {
		return all, err
	}
	for _, i := range all {
		inState := r.State == "" || r.State == i.State.String() || r.State == Attention && i.Note != ""
		at := contract.Place{Worker: i.Storage.GetStorageWorker(), Disk: i.Storage.GetDisk()}
		if inState && at.Matches(r.Placement) &&
			(strings.HasPrefix(i.Id, query) || strings.Contains(strings.ToLower(i.Name), query)) {
			out = append(out, i)
		}
	}
	return out, nil
}

func (v *Inventory) sortedBy(order string) ([]*pb.Identity, error) {
	if cached, ok := v.sorted.Load(order); ok {
		return cached.([]*pb.Identity), nil
	}
	name, reverse := strings.CutPrefix(order, "-")
	keyOf, ok := orders[name]
	if !ok {
		return nil, status.Errorf(codes.InvalidArgument, "sort is %.40q, expected one of %s",
			order, strings.Join(slices.Sorted(maps.Keys(orders)), ", "))
	}
	keys := make([]float64, len(v.identities))
	positions := make([]int, len(v.identities))
	for i, identity := range v.identities {
		keys[i] = keyOf(identity)
		positions[i] = i
	}
	slices.SortFunc(positions, func(a, b int) int { return cmp.Or(cmp.Compare(keys[a], keys[b]), a-b) })
	if reverse {
		slices.Reverse(positions)
	}
	out := store.Column(positions, func(i *int) *pb.Identity { return v.identities[*i] })
	v.sorted.Store(order, out)
	return out, nil
}
