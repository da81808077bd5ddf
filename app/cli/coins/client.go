package coins

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Client is a client of a node's public API.
type Client struct {
	conn     *grpc.ClientConn
	accounts pb.AccountServiceClient
	txs      pb.TransactionServiceClient
	// Genesis is the network's genesis id, HRP the prefix of its addresses.
	Genesis wire.Hash20
	HRP     string
	// RetryFor is how long a transaction is submitted again while the outcome of that is unknown.
	RetryFor time.Duration
}

var errNoNode = errors.New("no node is running")

// Dial connects to a node's public API, and reads the parameters of its network.
func Dial(ctx context.Context, cfg client.Config) (*Client, error) {
	conn, err := client.New(cfg)
	if err != nil {
		return nil, fmt.Errorf("--api %s: %w", cfg.Address, err)
	}
	node, err := New(ctx, conn, "--api "+cfg.Address)
	usesTLS := strings.HasPrefix(cfg.Address, "https://") || cfg.TLS != client.TLS{}
	if errors.Is(err, errNoNode) && !usesTLS {
		return nil, fmt.Errorf("%w; if it uses TLS, use --api https://%s", err, cfg.Address)
	}
	return node, err
}

// New is Dial for a connection, which it then owns. Errors call the node by its place.
func New(ctx context.Context, conn *grpc.ClientConn, place string) (*Client, error) {
	info, err := pb.NewNetworkServiceClient(conn).Info(ctx, &pb.NetworkInfoRequest{})
	if err == nil && len(info.GenesisId) != len(wire.Hash20{}) {
		err = fmt.Errorf("its genesis id has %d bytes", len(info.GenesisId))
	}
	if err != nil {
		_ = conn.Close()
		switch status.Code(err) {
		case codes.Unavailable:
			return nil, fmt.Errorf("%w at %s, or it is not ready: %w", errNoNode, place, unwrapStatus(err))
		case codes.Unimplemented:
			return nil, fmt.Errorf("the node at %s does not serve the wallet API there; "+
				"specify its public API with --api", place)
		default:
			return nil, fmt.Errorf("the node at %s: %w", place, unwrapStatus(err))
		}
	}
	return &Client{
		conn: conn, accounts: pb.NewAccountServiceClient(conn), txs: pb.NewTransactionServiceClient(conn),
		Genesis: wire.Hash20(info.GenesisId), HRP: info.Hrp,
	}, nil
}

// Close ends the connection.
func (c *Client) Close() { _ = c.conn.Close() }

// unwrapStatus returns a gRPC error with only its message.
func unwrapStatus(err error) error {
	if s, ok := status.FromError(err); ok && s.Code() != codes.OK {
		return errors.New(s.Message())
	}
	return err
}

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

// Transaction is a transaction of a wallet's account that is not signed yet.
type Transaction struct {
	Cost
	key      signing.WalletKey
	unsigned []byte
}

// PlanSpawn returns the transaction that spawns the account of a key.
func (c *Client) PlanSpawn(ctx context.Context, key signing.WalletKey, gasPrice uint64) (*Transaction, error) {
	args := vm.WalletArgs{PublicKey: key.PublicKey()}
	from, err := c.Account(ctx, vm.Principal(vm.Wallet, &args))
	if err != nil {
		return nil, err
	}
	if from.Spawned {
		return nil, errors.New("the account is already spawned")
	}
	if from.Nonce != from.Executed { // a second spawn would fail, and cost its fee
		return nil, errors.New("a spawn transaction for the account is already pending")
	}
	unsigned := vm.SelfSpawn(vm.Wallet, &args, vm.Payload{Nonce: from.Nonce, GasPrice: gasPrice})
	return c.withFee(&Transaction{Cost: Cost{GasPrice: gasPrice}, key: key, unsigned: unsigned}, &from)
}

// PlanSend returns the transaction that sends amount smidge from the account of a key.
func (c *Client) PlanSend(
	ctx context.Context, key signing.WalletKey, to wire.Address, amount, gasPrice uint64,
) (*Transaction, error) {
	from, err := c.Account(ctx, vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: key.PublicKey()}))
	if err != nil {
		return nil, err
	}
	if !from.Spawned {
		return nil, errors.New("spawn the account first, with smeshery wallet spawn")
	}
	payload := vm.Payload{Nonce: from.Nonce, GasPrice: gasPrice}
	unsigned := vm.Spend(from.Address, vm.SpendArgs{To: to, Amount: amount}, payload)
	return c.withFee(&Transaction{Cost: Cost{Amount: amount, GasPrice: gasPrice}, key: key, unsigned: unsigned}, &from)
}

// withFee sets the fee of a transaction. It fails if the account cannot pay.
func (c *Client) withFee(tx *Transaction, from *Account) (_ *Transaction, err error) {
	var blank wire.EdSignature
	account := payer{template: vm.Wallet, args: &vm.WalletArgs{PublicKey: tx.key.PublicKey()}}
	if tx.Fee, err = c.maxFee(account, slices.Concat(tx.unsigned, blank[:])); err != nil {
		return nil, err
	}
	return tx, tx.coveredBy(from)
}

// Submit signs a transaction, and gives it to the node.
func (c *Client) Submit(ctx context.Context, tx *Transaction) (wire.TransactionID, error) {
	signature := tx.key.SignTransaction(c.Genesis[:], tx.unsigned)
	return c.submitSigned(ctx, slices.Concat(tx.unsigned, signature[:]))
}

// ErrRepeated is returned if the node already has a transaction with the same content and nonce.
var ErrRepeated = errors.New("nothing was sent, because an identical command already created the same transaction")

// ErrUncertain is returned if the network may have a transaction whose result is not known.
var ErrUncertain = errors.New("may still be executed; repeating the command could pay twice, " +
	"so first watch smeshery wallet balance for several layers")

func uncertain(id wire.TransactionID, cause error) error {
	return fmt.Errorf("%w; transaction %x %w", unwrapStatus(cause), id[:], ErrUncertain)
}

func (c *Client) submitSigned(ctx context.Context, raw []byte) (wire.TransactionID, error) {
	id := wire.NewRawTx(raw).ID
	request := &pb.SubmitTransactionRequest{Transaction: raw}
	_, err := c.txs.SubmitTransaction(ctx, request)
	switch {
	case err == nil:
		return id, nil
	case isDuplicate(err):
		return id, fmt.Errorf("%w, %x; repeat the command only if you want to pay again", ErrRepeated, id[:])
	case isRefusal(err):
		return id, unwrapStatus(err)
	case c.resubmit(ctx, request):
		return id, nil
	}
	return id, uncertain(id, err)
}

// resubmit repeats a submission of unknown outcome, and reports whether the node has the transaction then. A refusal
// proves nothing here, because the first attempt may still arrive.
func (c *Client) resubmit(ctx context.Context, request *pb.SubmitTransactionRequest) bool {
	ctx, cancel := context.WithTimeout(ctx, c.RetryFor)
	defer cancel()
	for actor.Sleep(ctx, pollInterval) == nil {
		if _, err := c.txs.SubmitTransaction(ctx, request); err == nil || isDuplicate(err) {
			return true
		}
	}
	return false
}

// isDuplicate reports whether the node has the transaction already. That has no code of its own (spec 09 §3.8).
func isDuplicate(err error) bool {
	return strings.HasSuffix(status.Convert(err).Message(), "tx already exists")
}

// isRefusal reports whether a submission has certainly had no effect.
func isRefusal(err error) bool {
	refusals := []codes.Code{codes.InvalidArgument, codes.FailedPrecondition, codes.ResourceExhausted}
	return slices.Contains(refusals, status.Code(err))
}

// Result is the result of a transaction.
type Result struct {
	Success bool
	// Message is the reason of a failure.
	Message  string
	Layer    wire.LayerID
	Fee, Gas uint64
}

// pollInterval is how often a transaction is polled.
const pollInterval = 500 * time.Millisecond

// Errors of Wait.
var (
	// ErrUnknown: the node dropped the transaction.
	ErrUnknown = errors.New("the node dropped the transaction")
	// ErrIneffectual: the transaction can never be executed.
	ErrIneffectual = errors.New("the transaction will never be executed")
)

// Wait polls a transaction until it is executed, or can never be executed.
func (c *Client) Wait(ctx context.Context, id wire.TransactionID) (Result, error) {
	superseded := false
	for {
		found, err := c.transaction(ctx, id)
		switch {
		case ctx.Err() != nil:
			return Result{}, uncertain(id, fmt.Errorf("stopped waiting: %w", ctx.Err()))
		case isTransient(err): // retry
		case err != nil:
			return Result{}, uncertain(id, err)
		case found.GetTxResult() != nil:
			r := found.GetTxResult()
			return Result{
				Success: r.Status == pb.TransactionResult_TRANSACTION_STATUS_SUCCESS, Message: r.Message,
				Layer: wire.LayerID(r.Layer), Fee: r.Fee,
				Gas: r.GasConsumed,
			}, nil
		case superseded:
			// The nonce was used at the last poll. If this transaction had used it, its result would be stored by now.
			return Result{}, fmt.Errorf("%w: another transaction with nonce %d or a higher one was executed",
				ErrIneffectual, found.Tx.Nonce.GetCounter())
		default:
			if err := refused(found.GetTxState()); err != nil {
				return Result{}, err
			}
			superseded = c.superseded(ctx, found.Tx)
			if superseded {
				continue
			}
		}
		_ = actor.Sleep(ctx, pollInterval) // the next call fails if ctx has ended
	}
}

// isTransient reports whether a query has failed because the node is busy, or lacks a service or its database.
func isTransient(err error) bool {
	transient := []codes.Code{codes.Unavailable, codes.ResourceExhausted, codes.Internal, codes.DeadlineExceeded}
	return slices.Contains(transient, status.Code(err))
}

func (c *Client) transaction(ctx context.Context, id wire.TransactionID) (*pb.TransactionResponse, error) {
	reply, err := c.txs.List(ctx, &pb.TransactionRequest{
		Txid: [][]byte{id[:]}, IncludeResult: true, IncludeState: true, Limit: 1,
	})
	if err == nil && len(reply.Transactions) == 0 {
		err = ErrUnknown
	}
	if err != nil {
		return nil, err
	}
	return reply.Transactions[0], nil
}

// refused returns an error for final states.
func refused(s pb.TransactionState) error {
	switch s {
	case pb.TransactionState_TRANSACTION_STATE_INEFFECTUAL:
		return fmt.Errorf("%w: another transaction with its nonce or a higher one was executed", ErrIneffectual)
	case pb.TransactionState_TRANSACTION_STATE_REJECTED:
		return fmt.Errorf("%w: the node rejected it", ErrIneffectual)
	case pb.TransactionState_TRANSACTION_STATE_INSUFFICIENT_FUNDS:
		return fmt.Errorf("%w: insufficient funds", ErrIneffectual)
	case pb.TransactionState_TRANSACTION_STATE_CONFLICTING:
		return fmt.Errorf("%w: it conflicts with another transaction", ErrIneffectual)
	default:
		return nil
	}
}

// superseded reports whether another transaction has used the nonce. go-spacemesh
// does not report that as a state. Errors are ignored: Wait polls again.
func (c *Client) superseded(ctx context.Context, tx *pb.Transaction) bool {
	if tx.GetNonce() == nil {
		return false // without a header, not yet read
	}
	principal, err := address.Parse(c.HRP, tx.Principal)
	if err != nil {
		return false
	}
	account, err := c.Account(ctx, principal)
	return err == nil && account.Executed > tx.Nonce.Counter
}
