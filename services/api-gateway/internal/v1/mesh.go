package v1

import (
	"context"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// meshService implements spec 09 §5.2.
type meshService struct {
	pb.UnimplementedMeshServiceServer
	*api
}

// GenesisTime returns the genesis time in seconds since 1970.
func (s *meshService) GenesisTime(context.Context, *pb.GenesisTimeRequest) (*pb.GenesisTimeResponse, error) {
	return &pb.GenesisTimeResponse{Unixtime: &pb.SimpleInt{Value: uint64(s.Node.Network.Genesis.Time.Unix())}}, nil
}

// CurrentLayer returns the layer of the clock.
func (s *meshService) CurrentLayer(context.Context, *pb.CurrentLayerRequest) (*pb.CurrentLayerResponse, error) {
	return &pb.CurrentLayerResponse{Layernum: layerNumber(s.Node.CurrentLayer())}, nil
}

// CurrentEpoch returns the epoch of the clock.
func (s *meshService) CurrentEpoch(context.Context, *pb.CurrentEpochRequest) (*pb.CurrentEpochResponse, error) {
	epoch := s.Node.Network.Epoch(s.Node.CurrentLayer())
	return &pb.CurrentEpochResponse{Epochnum: &pb.EpochNumber{Number: uint32(epoch)}}, nil
}

// GenesisID returns the id of the network.
func (s *meshService) GenesisID(context.Context, *pb.GenesisIDRequest) (*pb.GenesisIDResponse, error) {
	id := s.Node.GenesisID()
	return &pb.GenesisIDResponse{GenesisId: id[:]}, nil
}

// EpochNumLayers returns the number of layers per epoch.
func (s *meshService) EpochNumLayers(context.Context, *pb.EpochNumLayersRequest) (*pb.EpochNumLayersResponse, error) {
	return &pb.EpochNumLayersResponse{Numlayers: layerNumber(s.Node.Network.LayersPerEpoch)}, nil
}

// LayerDuration returns the duration of a layer in whole seconds.
func (s *meshService) LayerDuration(context.Context, *pb.LayerDurationRequest) (*pb.LayerDurationResponse, error) {
	return &pb.LayerDurationResponse{Duration: &pb.SimpleInt{Value: s.layerSeconds()}}, nil
}

func (s *meshService) layerSeconds() uint64 {
	return uint64(s.Node.Network.LayerDuration / time.Second)
}

// MaxTransactionsPerSecond returns the capacity of proposals, computed with 32 bits.
func (s *meshService) MaxTransactionsPerSecond(
	context.Context, *pb.MaxTransactionsPerSecondRequest,
) (*pb.MaxTransactionsPerSecondResponse, error) {
	p := &s.Node.Network
	perLayer := uint32(p.TxsPerProposal) * p.LayerAverageSize
	perSecond := uint32(0)
	if seconds := uint32(s.layerSeconds()); seconds > 0 {
		perSecond = perLayer / seconds
	}
	return &pb.MaxTransactionsPerSecondResponse{MaxTxsPerSecond: &pb.SimpleInt{Value: uint64(perSecond)}}, nil
}

// AccountMeshDataQuery lists the transactions of a principal.
func (s *meshService) AccountMeshDataQuery(
	ctx context.Context, in *pb.AccountMeshDataQueryRequest,
) (*pb.AccountMeshDataQueryResponse, error) {
	now, err := s.Node.Progress(ctx)
	if err != nil {
		return nil, node.Failed(err)
	}
	first := wire.LayerID(in.GetMinLayer().GetNumber())
	if first > now.Latest {
		return nil, invalid("`LatestLayer` must be less than or equal to latest layer")
	}
	principal, err := s.meshFilter(in.GetFilter(), "Filter.AccountId.Address")
	if err != nil {
		return nil, err
	}
	flags := in.GetFilter().GetAccountMeshDataFlags()
	if flags&uint32(pb.AccountMeshDataFlag_ACCOUNT_MESH_DATA_FLAG_TRANSACTIONS) == 0 {
		return &pb.AccountMeshDataQueryResponse{}, nil
	}
	return s.sentBy(ctx, principal, state.Range{From: first, To: now.Latest}, in)
}

// minTransactionSize is less than the id and the principal of a transaction take in a response, in bytes.
const minTransactionSize = 64

// sentBy returns the requested page of a principal's transactions.
func (s *meshService) sentBy(
	ctx context.Context, principal wire.Address, layers state.Range, in *pb.AccountMeshDataQueryRequest,
) (*pb.AccountMeshDataQueryResponse, error) {
	limit := int64(s.SendSize/minTransactionSize) + 1 // these are already too many for a response
	if in.GetMaxResults() > 0 {
		limit = min(limit, int64(in.GetMaxResults()))
	}
	offset := int64(in.GetOffset())
	var page []state.PrincipalTransaction
	var total int64
	if err := s.Node.Snapshot(ctx, func(q store.Querier) (err error) {
		page, total, err = state.TransactionsOfPrincipal(ctx, q, principal, layers, limit, offset)
		return err
	}); err != nil {
		return nil, node.Failed(err)
	}
	if offset > total {
		return &pb.AccountMeshDataQueryResponse{}, nil
	}
	data, err := s.meshTransactions(ctx, page)
	if err != nil {
		return nil, err
	}
	return &pb.AccountMeshDataQueryResponse{Data: data, TotalResults: uint32(total)}, nil
}

// meshFilter validates a filter in the order of spec 09 §5.2.
func (a *api) meshFilter(f *pb.AccountMeshDataFilter, field string) (wire.Address, error) {
	switch {
	case f == nil:
		return wire.Address{}, invalid("`Filter` must be provided")
	case f.GetAccountId() == nil:
		return wire.Address{}, invalid("`Filter.AccountId` must be provided")
	case f.GetAccountMeshDataFlags() == 0:
		return wire.Address{}, invalid("`Filter.AccountMeshDataFlags` must set at least one bitfield")
	}
	return a.parseAddress(field, f.GetAccountId().GetAddress())
}

// pageBounds returns the bounds of [offset, offset+limit) in n results; a limit of 0 is none.
// It returns false if offset is greater than n.
func pageBounds(n int, offset, limit uint32) (from, to int, ok bool) {
	if uint64(offset) > uint64(n) {
		return 0, 0, false
	}
	from = int(offset)
	to = n
	if limit > 0 {
		to = int(min(uint64(n), uint64(offset)+uint64(limit)))
	}
	return from, to, true
}

// meshTransactions reads the listed transactions in chunks, and fails as soon as they exceed the size of a response.
func (s *meshService) meshTransactions(
	ctx context.Context, some []state.PrincipalTransaction,
) ([]*pb.AccountMeshData, error) {
	size := 0
	data := make([]*pb.AccountMeshData, 0, min(len(some), txChunk))
	for chunk := range slices.Chunk(some, txChunk) {
		ids := slicesx.Map(chunk, func(t *state.PrincipalTransaction) wire.TransactionID { return t.ID })
		txs, err := s.transactions(ctx, ids)
		if err != nil {
			return nil, err
		}
		for i := range chunk {
			tx := txs[chunk[i].ID]
			if tx == nil {
				return nil, internal("error retrieving tx data")
			}
			d := &pb.AccountMeshData{Datum: &pb.AccountMeshData_MeshTransaction{MeshTransaction: &pb.MeshTransaction{
				Transaction: s.transaction(tx), LayerId: layerNumber(chunk[i].Layer),
			}}}
			size += proto.Size(d)
			if size > s.SendSize {
				return nil, s.tooLarge()
			}
			data = append(data, d)
		}
	}
	return data, nil
}

// txChunk is how many transactions are read at a time.
const txChunk = 1000

// tooLarge is the transport's error for a response that is too large; it is returned
// before the whole response is in memory.
func (a *api) tooLarge() error {
	return status.Errorf(codes.ResourceExhausted, "trying to send message larger than max (%d)", a.SendSize)
}

// transactions returns transactions by their ids; those that are not stored are left out.
func (a *api) transactions(
	ctx context.Context, ids []wire.TransactionID,
) (map[wire.TransactionID]*state.Transaction, error) {
	defer budget.Turn(ctx)()
	found, err := state.TransactionsByID(ctx, a.Node.DB, ids)
	if err != nil {
		return nil, node.Failed(err)
	}
	out := make(map[wire.TransactionID]*state.Transaction, len(found))
	for i := range found {
		out[found[i].ID] = &found[i]
	}
	return out, nil
}

// MalfeasanceQuery returns the malfeasance proof against an identity.
func (s *meshService) MalfeasanceQuery(
	ctx context.Context, in *pb.MalfeasanceRequest,
) (*pb.MalfeasanceResponse, error) {
	id, err := hex.DecodeString(in.GetSmesherHex())
	if err != nil {
		return nil, invalid(err.Error())
	}
	if len(id) != len(wire.NodeID{}) {
		return nil, invalid(fmt.Sprintf("invalid smesher id length (%d), expected (32)", len(id)))
	}
	proofs, err := activation.ProofsOf(ctx, s.Node.DB, []wire.NodeID{wire.NodeID(id)})
	if err != nil {
		return nil, node.Failed(err)
	}
	if len(proofs) == 0 {
		return &pb.MalfeasanceResponse{Proof: &pb.MalfeasanceProof{}}, nil
	}
	return &pb.MalfeasanceResponse{Proof: evidence(proofs[0].Node, proofs[0].Proof, in.GetIncludeProof())}, nil
}

// LayersQuery lists layers with their applied blocks.
func (s *meshService) LayersQuery(ctx context.Context, in *pb.LayersQueryRequest) (*pb.LayersQueryResponse, error) {
	from := wire.LayerID(in.GetStartLayer().GetNumber())
	to := wire.LayerID(in.GetEndLayer().GetNumber())
	out := &pb.LayersQueryResponse{}
	if from > to {
		return out, nil
	}
	if to-from >= maxLayers {
		return nil, status.Errorf(codes.ResourceExhausted, "a request may have %d layers", maxLayers)
	}
	now, err := s.Node.Progress(ctx)
	if err != nil {
		return nil, node.Failed(err)
	}
	size := 0
	for first := uint64(from); first <= uint64(to); first += layerChunk {
		last := wire.LayerID(min(uint64(to), first+layerChunk-1, math.MaxUint32))
		layers := numberedLayers(wire.LayerID(first), last)
		if first <= uint64(now.Latest) { // future layers have no rows
			if err := s.addHashesAndBlocks(ctx, layers); err != nil {
				return nil, err
			}
		}
		for _, l := range layers {
			l.Status = layerStatus(wire.LayerID(l.GetNumber().GetNumber()), now)
			size += proto.Size(l)
		}
		if size > s.SendSize {
			return nil, s.tooLarge()
		}
		out.Layer = append(out.Layer, layers...)
	}
	return out, nil
}

// maxLayers is the most layers of a request, including future ones (spec 09 §5.2), and
// layerChunk is how many are read at a time.
const (
	maxLayers  = 1000
	layerChunk = 100
)

func layerStatus(l wire.LayerID, now node.Status) pb.Layer_LayerStatus {
	switch {
	case l <= now.Final:
		return pb.Layer_LAYER_STATUS_CONFIRMED
	case l <= max(now.Applied, now.Processed):
		return pb.Layer_LAYER_STATUS_APPROVED
	}
	return pb.Layer_LAYER_STATUS_UNSPECIFIED
}
