package payout_test

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	hrp           = "standalone"
	finalityDelay = 2
)

var key = signing.NewWalletKey([32]byte{5})

// spend is a transaction of the one account that a fakeNode has.
type spend struct {
	vm.Payload
	vm.SpendArgs
	raw []byte
	// layer is 0 until it is executed.
	layer   uint32
	success bool
}

// Serialize reads what follows the method.
func (s *spend) Serialize(c *codec.Coder) {
	c.Compact64(&s.Nonce)
	c.Compact64(&s.GasPrice)
	s.SpendArgs.Serialize(c)
}

// fakeNode is a network that has a layer for each request of its status. Its exported fields may be changed between
// runs, and by OnLayer.
type fakeNode struct {
	Address string
	// OnLayer is called before each block.
	OnLayer func()
	// Skips leaves a transaction out of a block, and Fails makes one fail.
	Skips, Fails func(*spend) bool
	// Breaks says whether a call fails before or after it has had its effect.
	Breaks func() bool
	// FinalTooEarly calls every applied layer verified, as go-spacemesh does.
	FinalTooEarly bool
	// HistoryFrom is the first layer whose transactions the node has.
	HistoryFrom uint32

	mu           sync.Mutex
	server       *grpc.Server
	layer, final uint32
	mempool      map[uint64]*spend
	// executed begins with the spawn.
	executed []*spend
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func startNode() *fakeNode {
	never := func(*spend) bool { return false }
	n := &fakeNode{
		OnLayer: func() {}, Skips: never, Fails: never, Breaks: func() bool { return false },
		layer: 10, final: 10 - finalityDelay, mempool: make(map[uint64]*spend),
		executed: []*spend{{layer: 1, success: true}},
	}
	n.server = grpc.NewServer(grpc.UnaryInterceptor(n.serve))
	pb.RegisterNetworkServiceServer(n.server, pb.UnimplementedNetworkServiceServer{})
	pb.RegisterNodeServiceServer(n.server, pb.UnimplementedNodeServiceServer{})
	pb.RegisterLayerServiceServer(n.server, pb.UnimplementedLayerServiceServer{})
	pb.RegisterAccountServiceServer(n.server, pb.UnimplementedAccountServiceServer{})
	pb.RegisterTransactionServiceServer(n.server, pb.UnimplementedTransactionServiceServer{})
	l, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
	check(err)
	go func() { _ = n.server.Serve(l) }()
	n.Address = l.Addr().String()
	return n
}

func (n *fakeNode) Stop() { n.server.Stop() }

// do runs f between two calls.
func (n *fakeNode) do(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *fakeNode) serve(ctx context.Context, request any, _ *grpc.UnaryServerInfo, _ grpc.UnaryHandler) (any, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.Breaks() {
		return nil, status.Error(codes.Unavailable, "lost request")
	}
	reply, err := n.answer(ctx, request)
	if n.Breaks() {
		return nil, status.Error(codes.Unavailable, "lost reply")
	}
	return reply, err
}

func (n *fakeNode) answer(ctx context.Context, request any) (any, error) {
	switch r := request.(type) {
	case *pb.NetworkInfoRequest:
		return &pb.NetworkInfoResponse{
			GenesisId: make([]byte, 20), Hrp: hrp, LayerDuration: durationpb.New(time.Microsecond),
		}, nil
	case *pb.NodeStatusRequest:
		n.nextLayer()
		return &pb.NodeStatusResponse{Status: pb.NodeStatusResponse_SYNC_STATUS_SYNCED, AppliedLayer: n.layer}, nil
	case *pb.LayerRequest:
		verified := &pb.Layer{Number: n.layer, Status: pb.Layer_LAYER_STATUS_VERIFIED}
		if !n.FinalTooEarly {
			verified.Number = n.final
			check(grpc.SetHeader(ctx, metadata.Pairs(client.FinalityHeader, "1")))
		}
		return &pb.LayerList{Layers: []*pb.Layer{verified}}, nil
	case *pb.AccountRequest:
		projected := n.counter()
		for n.mempool[projected] != nil {
			projected++
		}
		return &pb.AccountList{Accounts: []*pb.Account{{
			Template: "wallet", Current: &pb.AccountState{Counter: n.counter(), Balance: 1e12},
			Projected: &pb.AccountState{Counter: projected, Balance: 1e12},
		}}}, nil
	case *pb.TransactionRequest:
		return n.list(r), nil
	case *pb.SubmitTransactionRequest:
		return new(pb.SubmitTransactionResponse), n.submit(r.Transaction)
	}
	return nil, status.Error(codes.Unimplemented, "unknown request")
}

func (n *fakeNode) counter() uint64 { return n.executed[len(n.executed)-1].Nonce + 1 }

func (n *fakeNode) submit(raw []byte) error {
	tx := &spend{raw: raw}
	const versionPrincipalAndMethod = 1 + len(wire.Address{}) + 1
	_, err := codec.DecodePrefix(raw[versionPrincipalAndMethod:], tx)
	check(err)
	switch pending := n.mempool[tx.Nonce]; {
	case pending != nil && slices.Equal(pending.raw, raw):
		return status.Error(codes.InvalidArgument, "tx already exists")
	case tx.Nonce < n.counter():
		return status.Error(codes.InvalidArgument, "bad nonce")
	case pending != nil && pending.GasPrice >= tx.GasPrice:
		return status.Error(codes.InvalidArgument, "nonce is taken by a pending transaction")
	}
	n.mempool[tx.Nonce] = tx
	return nil
}

func (n *fakeNode) nextLayer() {
	n.OnLayer()
	n.layer++
	n.final = n.layer - finalityDelay
	for _, nonce := range slices.Sorted(maps.Keys(n.mempool)) {
		if tx := n.mempool[nonce]; !n.Skips(tx) {
			tx.layer, tx.success = n.layer, !n.Fails(tx)
			n.executed = append(n.executed, tx)
		}
	}
	maps.DeleteFunc(n.mempool, func(nonce uint64, _ *spend) bool { return nonce < n.counter() })
}

// revert returns the transactions of the layers that are not final to the mempool.
func (n *fakeNode) revert() {
	n.executed = slices.DeleteFunc(n.executed, func(tx *spend) bool {
		if tx.layer > n.final {
			n.mempool[tx.Nonce] = tx
		}
		return tx.layer > n.final
	})
}

func (n *fakeNode) list(r *pb.TransactionRequest) *pb.TransactionList {
	var all []*pb.TransactionResponse
	for _, tx := range n.executed {
		id := wire.NewRawTx(tx.raw).ID
		if tx.layer < max(r.GetStartLayer(), n.HistoryFrom) || r.Txid != nil && !slices.Equal(r.Txid[0], id[:]) {
			continue
		}
		found := &pb.TransactionResponse{
			Tx: &pb.Transaction{
				Raw: tx.raw, Principal: address.Text(hrp, coins.AddressOf(key)), Nonce: &pb.Nonce{Counter: tx.Nonce},
				GasPrice: tx.GasPrice,
			},
			TxResult: &pb.TransactionResult{Layer: tx.layer, Status: pb.TransactionResult_TRANSACTION_STATUS_FAILURE},
		}
		if tx.success {
			found.TxResult.Status = pb.TransactionResult_TRANSACTION_STATUS_SUCCESS
		}
		if tx.raw != nil {
			send := &pb.ContentsSend{Destination: address.Text(hrp, tx.To), Amount: tx.Amount}
			found.Tx.Contents = &pb.TransactionContents{Contents: &pb.TransactionContents_Send{Send: send}}
		}
		all = append(all, found)
	}
	all = all[min(int(r.Offset), len(all)):]
	return &pb.TransactionList{Transactions: all[:min(int(r.Limit), len(all))]}
}

// received returns what each address has got.
func (n *fakeNode) received() map[wire.Address]uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	sums := make(map[wire.Address]uint64)
	for _, tx := range n.executed[1:] {
		if tx.success {
			sums[tx.To] += tx.Amount
		}
	}
	return sums
}
