package apigateway_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	handlers "github.com/smeshery/smeshery/services/api-gateway/internal/v1"
)

// facts has the state of the node around the API, as the responses of the vectors show
// it. The vectors have no other source for it.
type facts struct {
	setup     v1.PostSetupStatusResponse
	providers [2]v1.PostSetupProvidersResponse // without and with speeds
	post      v1.PostConfigResponse
	states    v1.PostStatesResponse
	network   v1.NetworkInfoResponse
	sets      map[wire.EpochID]*v1.ActiveSetResponse
}

func readFacts(t testing.TB) *facts {
	t.Helper()
	var file struct{ Cases []query }
	vectors.Load(t, "api/v1_query", &file)
	f := &facts{sets: make(map[wire.EpochID]*v1.ActiveSetResponse)}
	seen := make(map[proto.Message]bool)
	for _, c := range file.Cases {
		if c.Error != nil {
			continue
		}
		var into proto.Message
		switch c.Method {
		case "spacemesh.v1.SmesherService.PostSetupStatus":
			into = &f.setup
		case "spacemesh.v1.SmesherService.PostSetupProviders":
			r := decode(t, c.Request, &v1.PostSetupProvidersRequest{}).(*v1.PostSetupProvidersRequest)
			into = &f.providers[0]
			if r.Benchmark {
				into = &f.providers[1]
			}
		case "spacemesh.v1.SmesherService.PostConfig":
			into = &f.post
		case "spacemesh.v1.PostInfoService.PostStates":
			into = &f.states
		case "spacemesh.v1.DebugService.NetworkInfo":
			into = &f.network
		case "spacemesh.v1.DebugService.ActiveSet":
			r := decode(t, c.Request, &v1.ActiveSetRequest{}).(*v1.ActiveSetRequest)
			f.sets[wire.EpochID(r.Epoch)] = &v1.ActiveSetResponse{}
			into = f.sets[wire.EpochID(r.Epoch)]
		}
		if into != nil && !seen[into] { // later responses must follow from the first
			decode(t, c.Response, into)
			seen[into] = true
		}
	}
	slices.Reverse(f.network.ListenAddresses) // the API must sort them
	slices.Reverse(f.network.KnownAddresses)
	return f
}

// params returns the PoST parameters.
func (f *facts) params() network.PostParams {
	p := &f.post
	return network.PostParams{
		LabelsPerUnit: p.LabelsPerUnit, MinNumUnits: p.MinNumUnits, MaxNumUnits: p.MaxNumUnits, K1: p.K1, K2: p.K2,
	}
}

// smeshing simulates the identities of the vectors.
type smeshing struct {
	*facts
	mu  sync.Mutex
	now handlers.SmeshingStatus
	ids []wire.NodeID
}

func newSmeshing(t testing.TB, seed *seedtest.Seed, f *facts) *smeshing {
	s := &smeshing{facts: f, now: handlers.SmeshingStatus{
		Listens: true, Smeshing: seed.Smesher.IsSmeshing,
		Coinbase: seed.Address(t, seed.Smesher.Coinbase),
		State:    f.setup.GetStatus().GetState(), Labels: f.setup.GetStatus().GetNumLabelsWritten(),
	}}
	if o := f.setup.GetStatus().GetOpts(); o != nil {
		s.now.Options = &contract.DataOptions{
			Dir: o.DataDir, Units: o.NumUnits, MaxFileSize: o.MaxFileSize, Throttle: o.Throttle,
		}
		s.now.Provider = o.ProviderId
	}
	for _, id := range seed.Smesher.IDs {
		s.ids = append(s.ids, wire.NodeID(id))
	}
	if seed.Smesher.Supervised {
		s.now.Supervised = &s.ids[0]
	}
	return s
}

func (s *smeshing) change(f func(*handlers.SmeshingStatus)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.now)
	return nil
}

func (s *smeshing) Status(context.Context) (now handlers.SmeshingStatus, err error) {
	return now, s.change(func(is *handlers.SmeshingStatus) { now = *is })
}

func (s *smeshing) Start(_ context.Context, coinbase wire.Address, _ contract.DataOptions) error {
	return s.change(func(is *handlers.SmeshingStatus) { is.Smeshing, is.Coinbase = true, coinbase })
}

func (s *smeshing) Stop(context.Context, bool) error {
	return s.change(func(is *handlers.SmeshingStatus) { is.Smeshing = false })
}

func (s *smeshing) SetCoinbase(_ context.Context, coinbase wire.Address) error {
	return s.change(func(is *handlers.SmeshingStatus) { is.Coinbase = coinbase })
}

func (s *smeshing) Providers(_ context.Context, benchmark bool) ([]*v1.PostSetupProvider, error) {
	if benchmark {
		return s.providers[1].Providers, nil
	}
	return s.providers[0].Providers, nil
}

func (s *smeshing) Identities(context.Context) ([]wire.NodeID, error) { return s.ids, nil }

func (s *smeshing) Steps(context.Context) (out []activation.IdentityStep, err error) {
	for _, p := range s.states.States {
		step := activation.IdentityStep{Node: wire.NodeID(p.Id), Name: p.Name}
		if p.State == v1.PostState_PROVING {
			step.Step = activation.StepProve
		}
		out = append(out, step)
	}
	return out, nil
}

// peers simulates the peers of the vectors.
type peers struct{ *facts }

func (peers) ConnectedPeers(context.Context) ([]*v1.PeerInfo, error) { return nil, nil }

func (p peers) Info(context.Context) (*v1.NetworkInfoResponse, error) {
	return proto.Clone(&p.network).(*v1.NetworkInfoResponse), nil
}

func (p peers) ActiveSet(_ context.Context, epoch wire.EpochID, _ int) (set []wire.ATXID, err error) {
	if p.sets[epoch] == nil {
		return nil, errors.New("no active set")
	}
	for _, id := range p.sets[epoch].Ids {
		set = append(set, wire.ATXID(id.Id))
	}
	return set, nil
}

// write executes SQL as the owner of a schema.
func (g *gateway) write(t testing.TB, schema, sql string, args ...any) {
	t.Helper()
	db := open(t, g.URL, schema)
	defer db.Close()
	_, err := db.Exec(t.Context(), sql, args...)
	require.NoError(t, err)
}
