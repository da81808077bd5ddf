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
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

const (
	// Attention selects the identities with a note, instead of a state.
	Attention = triage.Attention
	// PageSize is the length of a page of tasks or coinbases.
	PageSize = 50
	// maxIdentities is the longest page of identities.
	maxIdentities = 1000
)

// orders has the keys by which identities are sorted. The rows are sorted by name already.
var orders = map[string]func(*pb.Identity) float64{
	"name": func(*pb.Identity) float64 { return 0 },
	"state": func(i *pb.Identity) float64 {
		return float64(slices.Index(activation.States, activation.Step(i.State.String())))
	},
	"units":         func(i *pb.Identity) float64 { return float64(i.Units) },
	"data":          func(i *pb.Identity) float64 { return float64(i.Data.Done) / float64(max(1, i.Data.Total)) },
	"weight":        func(i *pb.Identity) float64 { return float64(i.Weight) },
	"eligibilities": func(i *pb.Identity) float64 { return float64(i.Eligibilities.GetTotal()) },
	"reward":        func(i *pb.Identity) float64 { return float64(i.LastReward.GetAmount()) },
	"lost":          func(i *pb.Identity) float64 { return float64(pb.TotalLost(i.Income)) },
	"deadline": func(i *pb.Identity) float64 {
		return float64(cmp.Or(i.NextDeadline.GetTime().GetSeconds(), math.MaxInt64))
	},
}

// States returns the values by which List filters.
func States() []string {
	values := []string{Attention}
	for _, step := range activation.States {
		values = append(values, string(step))
	}
	return values
}

// List returns a page of identities. The error is InvalidArgument.
func (v *FarmView) List(r *pb.ListIdentitiesRequest) (*pb.ListIdentitiesResponse, error) {
	if r.Limit > maxIdentities {
		return nil, status.Errorf(codes.InvalidArgument, "limit is %d, expected at most %d", r.Limit, maxIdentities)
	}
	all, err := v.Matching(r)
	out := &pb.ListIdentitiesResponse{
		Total: uint32(len(all)), Identities: Window(all, r.Offset, cmp.Or(r.Limit, maxIdentities)),
	}
	for _, refused := range Window(v.rows.refusedPostServices, 0, maxIdentities) {
		out.RefusedPostServices = append(out.RefusedPostServices, refused.Node.String())
	}
	return out, err
}

// Matching returns all identities that match the filters of a request, in the requested order. It ignores the offset
// and the limit.
func (v *FarmView) Matching(r *pb.ListIdentitiesRequest) ([]*pb.Identity, error) {
	if r.State != "" && !slices.Contains(States(), r.State) {
		return nil, status.Errorf(codes.InvalidArgument, "state is %.40q, expected one of %s",
			r.State, strings.Join(States(), ", "))
	}
	all, err := v.sortedBy(cmp.Or(r.Sort, "name"))
	if err != nil {
		return nil, err
	}
	filter, err := v.filterOf(r)
	if err != nil {
		return nil, err
	}
	if cmp.Or(filter.query, filter.state, filter.placement) == "" && len(filter.selections) == 0 {
		return all, nil
	}
	var matching []*pb.Identity
	for _, identity := range all {
		if filter.matches(identity) {
			matching = append(matching, identity)
		}
	}
	return matching, nil
}

// identityFilter selects identities. An empty field matches all of them.
type identityFilter struct {
	query, state, placement string
	// selections has the identities of each list of selectors.
	selections []map[*pb.Identity]bool
}

func (v *FarmView) filterOf(r *pb.ListIdentitiesRequest) (identityFilter, error) {
	query := strings.TrimSpace(r.Query)
	filter := identityFilter{query: strings.ToLower(query), state: r.State, placement: r.Placement}
	lists := [][]string{r.Identities}
	if tags.IsSelector(query) || keyfile.IsPattern(query) {
		filter.query = ""
		lists = append(lists, strings.Fields(strings.ReplaceAll(query, ", ", ",")))
	}
	for _, selectors := range lists {
		if len(selectors) == 0 {
			continue
		}
		selected, err := v.selected(selectors)
		if err != nil {
			return filter, err
		}
		filter.selections = append(filter.selections, selected)
	}
	return filter, nil
}

func (f identityFilter) matches(identity *pb.Identity) bool {
	if slices.ContainsFunc(f.selections, func(selected map[*pb.Identity]bool) bool { return !selected[identity] }) {
		return false
	}
	place := contract.Place{Worker: identity.Storage.GetStorageWorker(), Disk: identity.Storage.GetDisk()}
	if place.Disk != "" { // the API has no name for the node's own worker, but commands do
		place.Worker = cmp.Or(place.Worker, contract.SoleProcess)
	}
	if !f.matchesState(identity) || !place.Matches(f.placement) {
		return false
	}
	if id, isID := keyfile.ParseShortID(f.query); isID && id.Matches(identity.Id) {
		return true
	}
	return strings.HasPrefix(identity.Id, f.query) || strings.Contains(strings.ToLower(identity.Name), f.query)
}

func (f identityFilter) matchesState(identity *pb.Identity) bool {
	switch f.state {
	case "":
		return true
	case Attention:
		return identity.Note != ""
	default:
		return identity.State == pb.IdentityStateOf(f.state)
	}
}

// sortedBy returns all identities in one of the orders, which a leading "-" reverses. It sorts only once for each
// order.
func (v *FarmView) sortedBy(order string) ([]*pb.Identity, error) {
	if cached, ok := v.sorted.Load(order); ok {
		return cached.([]*pb.Identity), nil
	}
	name, reverse := strings.CutPrefix(order, "-")
	keyOf, ok := orders[name]
	if !ok {
		return nil, status.Errorf(codes.InvalidArgument, "sort is %.40q, expected one of %s",
			order, strings.Join(slices.Sorted(maps.Keys(orders)), ", "))
	}
	// We sort the positions, so that each key is computed only once, and equal keys keep the order of the names.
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
	out := slicesx.Map(positions, func(i *int) *pb.Identity { return v.identities[*i] })
	v.sorted.Store(order, out)
	return out, nil
}
