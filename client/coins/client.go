package coins

import (
	"context"
	"errors"
	"fmt"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// callTimeout ends a call to a node that hangs.
const callTimeout = 30 * time.Second

// Client is a client of a node's public API.
type Client struct {
	conn     *grpc.ClientConn
	accounts pb.AccountServiceClient
	txs      pb.TransactionServiceClient
	// Genesis is the network's genesis id, HRP the prefix of its addresses.
	Genesis wire.Hash20
	HRP     string
	// LayerDuration is the duration of the network's layers.
	LayerDuration time.Duration
	// RetryFor is how long a transaction is submitted again while the outcome of that is unknown.
	RetryFor time.Duration
}

// ErrNoNode means that nothing answers at the other end of a connection.
var ErrNoNode = errors.New("no node is running")

// New reads the parameters of a node's network. The client owns the connection from then on. Errors call the node by
// its place, such as its address.
func New(ctx context.Context, conn *grpc.ClientConn, place string) (*Client, error) {
	info, err := pb.NewNetworkServiceClient(conn).Info(ctx, &pb.NetworkInfoRequest{})
	if err == nil && len(info.GenesisId) != len(wire.Hash20{}) {
		err = fmt.Errorf("its genesis id has %d bytes", len(info.GenesisId))
	}
	if err != nil {
		_ = conn.Close()
		switch status.Code(err) {
		case codes.Unavailable:
			return nil, fmt.Errorf("%w at %s, or it is not ready: %w", ErrNoNode, place, unwrapStatus(err))
		case codes.Unimplemented:
			return nil, fmt.Errorf("the node at %s does not serve the wallet API there; "+
				"specify its public API with --api", place)
		default:
			return nil, fmt.Errorf("the node at %s: %w", place, unwrapStatus(err))
		}
	}
	return &Client{
		conn: conn, accounts: pb.NewAccountServiceClient(conn), txs: pb.NewTransactionServiceClient(conn),
		Genesis: wire.Hash20(info.GenesisId), HRP: info.Hrp, LayerDuration: info.LayerDuration.AsDuration(),
	}, nil
}

// Close ends the connection.
func (c *Client) Close() { _ = c.conn.Close() }

// Account is the state of an account. Pending is the balance after its transactions in the
// mempool.
type Account struct {
	Address          wire.Address
	Balance, Pending uint64
	// Nonce is the nonce of the next transaction; Executed does not count the mempool.
	Nonce, Executed uint64
	Spawned         bool
}

// Account returns an account; one that does not exist is empty.
func (c *Client) Account(ctx context.Context, a wire.Address) (Account, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	out := Account{Address: a}
	reply, err := c.accounts.List(ctx, &pb.AccountRequest{Addresses: []string{address.Text(c.HRP, a)}, Limit: 1})
	if err != nil {
		return out, unwrapStatus(err)
	}
	if len(reply.Accounts) == 0 {
		return out, nil
	}
	found := reply.Accounts[0]
	out.Balance = found.GetCurrent().GetBalance()
	out.Pending = found.GetProjected().GetBalance()
	out.Executed = found.GetCurrent().GetCounter()
	out.Nonce = found.GetProjected().GetCounter()
	out.Spawned = found.GetTemplate() != ""
	return out, nil
}
