package v1

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SmeshingStatus is the status of smeshing for an operator who supervises one identity.
type SmeshingStatus struct {
	// Supervised is the identity that smeshes when its operator starts it; nil if there
	// is none.
	Supervised *wire.NodeID
	// Stopped reports that an operator stopped all identities.
	Stopped bool
	// Listens reports whether there is a listener for the identity's post-service.
	Listens bool
	// Smeshing reports whether the node builds ATXs.
	Smeshing bool
	Coinbase wire.Address
	// State, Labels, Options and Provider describe the last creation of PoST data.
	State   pb.PostSetupStatus_State
	Labels  uint64
	Options *contract.DataOptions
	// Provider is the id of the device.
	Provider *uint32
}

// Smeshing controls the local identities.
type Smeshing interface {
	Status(ctx context.Context) (SmeshingStatus, error)
	Start(ctx context.Context, coinbase wire.Address, options contract.DataOptions) error
	Stop(ctx context.Context, deleteFiles bool) error
	SetCoinbase(ctx context.Context, coinbase wire.Address) error
	// Providers returns the devices that create PoST data; a benchmark takes seconds.
	Providers(ctx context.Context, benchmark bool) ([]*pb.PostSetupProvider, error)
	// Identities returns the identities whose keys this node has, in any order.
	Identities(ctx context.Context) ([]wire.NodeID, error)
	// Steps returns the current step of each identity.
	Steps(ctx context.Context) ([]activation.IdentityStep, error)
}

// Network returns the node's view of its peers.
type Network interface {
	ConnectedPeers(ctx context.Context) ([]*pb.PeerInfo, error)
	Info(ctx context.Context) (*pb.NetworkInfoResponse, error)
	// ActiveSet returns the active set of an epoch, or an error if there is none.
	// Above a limit of ids the error is consensus.ErrActiveSetTooLarge.
	ActiveSet(ctx context.Context, epoch wire.EpochID, limit int) ([]wire.ATXID, error)
}
