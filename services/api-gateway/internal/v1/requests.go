package v1

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// Requests implements Smeshing and Network by requests to the other services and by their
// rows.
type Requests struct {
	*node.Node
	// Setup has the defaults for new PoST data; its Dir contains a directory for each
	// identity.
	Setup contract.DataOptions
}

// Status implements Smeshing. It merges the replies of all activations, and adds the PoST setup of the supervised
// identity, or else of the node's only identity. Without an activation service no identity smeshes.
func (r Requests) Status(ctx context.Context) (SmeshingStatus, error) {
	s := SmeshingStatus{Listens: true, State: pb.PostSetupStatus_STATE_NOT_STARTED}
	var chosen *contract.DataOptions
	err := r.Smeshing(ctx, contract.SmeshingRequest{}, func(reply contract.SmeshingReply) {
		s.Smeshing = s.Smeshing || reply.Smeshing
		s.Stopped = s.Stopped || !reply.Smeshing
		s.Coinbase = reply.Coinbase
		if reply.Supervised != nil {
			s.Supervised = reply.Supervised
			chosen = reply.Data
		}
	})
	if errors.Is(err, node.ErrNoActivation) {
		return s, nil
	}
	if err != nil {
		return s, err
	}
	shown := s.Supervised
	if shown == nil { // a single identity's data is shown, too
		all, err := r.Identities(ctx)
		if err != nil || len(all) != 1 {
			return s, err
		}
		shown = &all[0]
	}
	err = r.setup(ctx, &s, *shown, chosen)
	return s, err
}

// setup adds the state, the progress and the options of an identity's data to s. Stored options replace the defaults.
func (r Requests) setup(ctx context.Context, s *SmeshingStatus, id wire.NodeID, chosen *contract.DataOptions) error {
	data, ok, err := activation.DataOf(ctx, r.DB, id)
	if err != nil || !ok {
		return err
	}
	s.State = setupState(&data)
	s.Labels = data.Labels
	if s.State == pb.PostSetupStatus_STATE_COMPLETE {
		s.Labels = uint64(data.Units) * r.Network.Post.LabelsPerUnit
	}
	opts := r.Setup
	opts.Units = data.Units
	opts.MaxFileSize = cmp.Or(data.MaxFileSize, opts.MaxFileSize)
	if opts.Dir != "" {
		opts.Dir = filepath.Join(opts.Dir, id.String())
	}
	opts.Dir = cmp.Or(data.Dir, opts.Dir)
	if chosen != nil {
		opts.Throttle = chosen.Throttle
	}
	s.Options = &opts
	s.Provider = new(provider.CPU)
	return nil
}

// setupState returns the state of PoST data for the API.
func setupState(d *activation.Data) pb.PostSetupStatus_State {
	switch {
	case d.Complete:
		return pb.PostSetupStatus_STATE_COMPLETE
	case d.Stopped:
		return pb.PostSetupStatus_STATE_PAUSED
	case d.Error != "":
		return pb.PostSetupStatus_STATE_ERROR
	case d.Begun:
		return pb.PostSetupStatus_STATE_IN_PROGRESS
	}
	return pb.PostSetupStatus_STATE_PREPARED
}

// Start implements Smeshing.
func (r Requests) Start(ctx context.Context, coinbase wire.Address, o contract.DataOptions) error {
	on := true
	return r.Smeshing(ctx, contract.SmeshingRequest{Smeshing: &on, Coinbase: &coinbase, Data: &o},
		func(contract.SmeshingReply) {})
}

// Stop implements Smeshing. It deletes only the data of a supervised identity.
func (r Requests) Stop(ctx context.Context, deleteFiles bool) error {
	err := r.Smeshing(ctx, contract.SmeshingRequest{Smeshing: new(false)}, func(contract.SmeshingReply) {})
	if err != nil || !deleteFiles {
		return err
	}
	now, err := r.Status(ctx)
	if err != nil {
		return err
	}
	if now.Supervised == nil {
		return errFilesKept
	}
	return r.Smeshing(ctx, contract.SmeshingRequest{Delete: now.Supervised}, func(contract.SmeshingReply) {})
}

var errFilesKept = errors.New("smeshing stopped, but no data is deleted: that is for the identity named " +
	keyfile.LocalName)

// SetCoinbase implements Smeshing.
func (r Requests) SetCoinbase(ctx context.Context, coinbase wire.Address) error {
	return r.Smeshing(ctx, contract.SmeshingRequest{Coinbase: &coinbase}, func(contract.SmeshingReply) {})
}

// Providers implements Smeshing. It returns the CPU, which every node has, with its speed
// on this machine.
func (r Requests) Providers(ctx context.Context, benchmark bool) ([]*pb.PostSetupProvider, error) {
	machine := &pb.PostSetupProvider{Id: provider.CPU, Model: "[CPU] smeshery"}
	if !benchmark {
		return []*pb.PostSetupProvider{machine}, nil
	}
	speed, err := provider.Speed(ctx, cpu.New(runtime.GOMAXPROCS(0)), uint64(r.Network.Post.ScryptN), time.Second)
	machine.Performance = uint64(speed)
	return []*pb.PostSetupProvider{machine}, err
}

// Identities implements Smeshing.
func (r Requests) Identities(ctx context.Context) ([]wire.NodeID, error) {
	ids, err := activation.LocalIdentities(ctx, r.DB)
	return slices.Collect(maps.Keys(ids)), err
}

// Steps implements Smeshing.
func (r Requests) Steps(ctx context.Context) ([]activation.IdentityStep, error) {
	return activation.Steps(ctx, r.DB)
}

// ConnectedPeers implements Network.
func (r Requests) ConnectedPeers(ctx context.Context) ([]*pb.PeerInfo, error) {
	host, err := r.host(ctx)
	return slicesx.Map(host.Peers, peerInfo), err
}

// Info implements Network.
func (r Requests) Info(ctx context.Context) (*pb.NetworkInfoResponse, error) {
	host, err := r.host(ctx)
	return networkInfo(&host), err
}

func (r Requests) host(ctx context.Context) (contract.HostReply, error) {
	defer budget.Pause(ctx)()
	return bus.Request(ctx, r.Bus, contract.Host(), contract.None{})
}

var errNoActiveSet = errors.New("no active set")

// ActiveSet implements Network. It returns the set that ballots of this node refer to.
func (r Requests) ActiveSet(ctx context.Context, epoch wire.EpochID, limit int) ([]wire.ATXID, error) {
	set, ok, err := consensus.PreparedSet(ctx, r.DB, epoch, limit)
	if err == nil && !ok {
		err = errNoActiveSet
	}
	return set, err
}
