package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/bench/history"
)

// subjects has what requests ask about.
type subjects struct {
	history.Sample
	layer wire.LayerID
	epoch uint32
	// pool is the coinbase of many ATXs, and local the coinbase of the local identities.
	pool, local string
}

// call is a request to the API. Its name is the method, and what distinguishes it from other calls of that.
type call struct {
	name    string
	request proto.Message
}

func (s *subjects) publicCalls() []call {
	const alpha, limit = "spacemesh.v2alpha1.", 100
	layer := &v1.LayerNumber{Number: uint32(s.layer)}
	pool := &v1.AccountId{Address: s.pool}
	return []call{
		{"spacemesh.v1.NodeService/Status", nil},
		{"spacemesh.v1.ActivationService/Get", &v1.GetRequest{Id: s.ATX[:]}},
		{"spacemesh.v1.ActivationService/Highest", nil},
		{"spacemesh.v1.MeshService/LayersQuery", &v1.LayersQueryRequest{StartLayer: layer, EndLayer: layer}},
		{"spacemesh.v1.GlobalStateService/GlobalStateHash", nil},
		{"spacemesh.v1.GlobalStateService/Account", &v1.AccountRequest{AccountId: pool}},
		{"spacemesh.v1.GlobalStateService/AccountDataQuery", &v1.AccountDataQueryRequest{
			MaxResults: limit, Filter: &v1.AccountDataFilter{
				AccountId: pool, AccountDataFlags: uint32(v1.AccountDataFlag_ACCOUNT_DATA_FLAG_REWARD),
			},
		}},
		{alpha + "NodeService/Status", nil},
		{alpha + "NetworkService/Info", nil},
		{alpha + "ActivationService/Highest", nil},
		{alpha + "ActivationService/ActivationsCount", &v2.ActivationsCountRequest{Epoch: &s.epoch}},
		{alpha + "ActivationService/List", &v2.ActivationRequest{Limit: limit}},
		{alpha + "ActivationService/List by epoch", &v2.ActivationRequest{StartEpoch: s.epoch, Limit: limit}},
		{alpha + "ActivationService/List by coinbase", &v2.ActivationRequest{Coinbase: s.local, Limit: limit}},
		{alpha + "ActivationService/List by smesher", &v2.ActivationRequest{
			SmesherId: [][]byte{s.Node[:]}, Limit: limit,
		}},
		{alpha + "RewardService/List", &v2.RewardRequest{SortOrder: v2.SortOrder_DESC, Limit: limit}},
		{alpha + "RewardService/List by coinbase", &v2.RewardRequest{
			FilterBy: &v2.RewardRequest_Coinbase{Coinbase: s.pool}, Limit: limit,
		}},
		{alpha + "RewardService/List by smesher", &v2.RewardRequest{
			FilterBy: &v2.RewardRequest_Smesher{Smesher: s.Node[:]}, Limit: limit,
		}},
		{alpha + "LayerService/List", &v2.LayerRequest{SortOrder: v2.SortOrder_DESC, Limit: limit}},
		{alpha + "AccountService/List", &v2.AccountRequest{Limit: limit}},
		{alpha + "TransactionService/List", &v2.TransactionRequest{Limit: limit}},
		{alpha + "MalfeasanceService/List", &v2.MalfeasanceRequest{Limit: limit}},
	}
}

func privateCalls() []call {
	const service = "smeshery.v1.NodeService/"
	return []call{
		{service + "GetStatus", nil},
		{service + "ListIdentities", nil},
		{service + "GetIdentity", &pb.GetIdentityRequest{Identity: identityName(0)}},
		{service + "GetWork", nil},
		{service + "ListCoinbases", nil},
	}
}

func (s *subjects) pages() []string {
	return []string{
		"/", "/peers", "/identities", "/identities/" + identityName(0), "/work", "/wallet", "/actions",
		"/layers", "/layers/" + s.layer.String(), fmt.Sprintf("/blocks/%x", s.Block[:]), "/transactions",
		"/accounts", "/accounts/" + s.pool, "/accounts/" + s.local, "/atxs", fmt.Sprintf("/atxs/%x", s.ATX[:]),
	}
}

func dial(address string) (*grpc.ClientConn, error) {
	return grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)))
}

// timing is the slowest try of a request.
type timing struct {
	name string
	took time.Duration
}

// stopwatch times requests.
type stopwatch struct {
	timings []timing
	err     error
}

func (w *stopwatch) time(name string, request func() error) {
	const tries = 3
	t := timing{name: name}
	for range tries {
		began := time.Now()
		if err := request(); err != nil {
			w.err = errors.Join(w.err, fmt.Errorf("%s: %w", name, err))
			return
		}
		t.took = max(t.took, time.Since(began))
	}
	w.timings = append(w.timings, t)
}

func (w *stopwatch) calls(ctx context.Context, address string, calls []call) {
	conn, err := dial(address)
	if err != nil {
		w.err = err
		return
	}
	defer conn.Close()
	invoke := func(c call) error {
		method, _, _ := strings.Cut(c.name, " ")
		return conn.Invoke(ctx, "/"+method, cmp.Or[proto.Message](c.request, new(emptypb.Empty)), new(emptypb.Empty))
	}
	_ = invoke(calls[0]) // it connects
	for _, c := range calls {
		w.time(strings.TrimPrefix(c.name, "spacemesh."), func() error { return invoke(c) })
	}
}

// slowest describes the three slowest requests.
func (w *stopwatch) slowest() string {
	slices.SortFunc(w.timings, func(a, b timing) int { return cmp.Compare(b.took, a.took) })
	var texts []string
	for _, t := range w.timings[:min(3, len(w.timings))] {
		texts = append(texts, fmt.Sprintf("%s (`%.50s`)", durationText(t.took), t.name))
	}
	return strings.Join(texts, ", ")
}

// measureRequests begins when the node is idle, after a block.
func (s *session) measureRequests(ctx context.Context) (string, error) {
	if _, err := s.awaitLayers(ctx, s.currentLayer(), 1); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, patience, errPatience)
	defer cancel()
	h := s.run.history
	about := &subjects{Sample: h.Sample(), layer: h.Last(), epoch: uint32(h.Current())}
	about.pool = address.Text(s.params.HRP, about.Pool)
	about.local = address.Text(s.params.HRP, history.Coinbase())
	var api, console stopwatch
	api.calls(ctx, s.public, about.publicCalls())
	api.calls(ctx, s.private, privateCalls())
	for _, path := range about.pages() {
		console.time(path, func() error {
			_, err := get(ctx, "http://"+s.console+path)
			return err
		})
	}
	text := api.slowest() + "; " + console.slowest()
	if err := errors.Join(api.err, console.err); err != nil {
		return "", fmt.Errorf("%w; the others: %s", err, text)
	}
	return text, nil
}
