package coins_test

import (
	"bytes"
	"context"
	"math"
	"net"
	"sync"
	"testing"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// chain is a fake node. It validates transactions as a real one, and executes each when it is
// polled for the third time.
type chain struct {
	pb.UnimplementedNetworkServiceServer
	pb.UnimplementedAccountServiceServer
	pb.UnimplementedTransactionServiceServer

	mu       sync.Mutex
	machine  *vm.Machine
	accounts map[wire.Address]wire.Account
	raw      []byte
	polls    int
	dropped  bool
	// losesReplies makes a submission fail after it has been accepted.
	losesReplies bool
	// tx is returned for every transaction, with the state, if it is set.
	tx    *pb.Transaction
	state pb.TransactionState
}

var genesis = wire.Hash20{1, 2, 3}

const hrp = "standalone"

func (c *chain) Account(a wire.Address) (wire.Account, error) {
	if found, ok := c.accounts[a]; ok {
		return found, nil
	}
	return wire.Account{Address: a}, nil
}

func (c *chain) Info(context.Context, *pb.NetworkInfoRequest) (*pb.NetworkInfoResponse, error) {
	return &pb.NetworkInfoResponse{GenesisId: genesis[:], Hrp: hrp}, nil
}

func (c *chain) ListAccounts(_ context.Context, r *pb.AccountRequest) (*pb.AccountList, error) {
	a, err := address.Parse(hrp, r.Addresses[0])
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	found, ok := c.accounts[a]
	if !ok {
		return &pb.AccountList{}, nil
	}
	s := &pb.AccountState{Counter: found.NextNonce, Balance: found.Balance}
	out := &pb.Account{Address: r.Addresses[0], Current: s, Projected: s}
	if found.TemplateAddress != nil {
		out.Template = address.Text(hrp, *found.TemplateAddress)
	} else if c.raw != nil { // its spawn is pending
		out.Projected = &pb.AccountState{Counter: s.Counter + 1, Balance: s.Balance}
	}
	return &pb.AccountList{Accounts: []*pb.Account{out}}, nil
}

func (c *chain) SubmitTransaction(
	_ context.Context, r *pb.SubmitTransactionRequest,
) (*pb.SubmitTransactionResponse, error) {
	var tx vm.Transaction
	if err := c.machine.Parse(&tx, r.Transaction, c); err != nil || !c.machine.Verify(&tx) {
		return nil, status.Error(codes.InvalidArgument, "Failed to verify transaction")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if bytes.Equal(c.raw, r.Transaction) {
		return nil, status.Error(codes.InvalidArgument, "Failed to verify transaction: tx already exists")
	}
	c.raw, c.polls = r.Transaction, 0
	if c.losesReplies {
		return nil, status.Error(codes.Internal, "no reply in time")
	}
	id := wire.TransactionID{7}
	return &pb.SubmitTransactionResponse{TxId: id[:]}, nil
}

// list is the transaction service of a chain; both services have a method List.
type list struct{ *chain }

func (l list) List(context.Context, *pb.TransactionRequest) (*pb.TransactionList, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.dropped {
		return &pb.TransactionList{}, nil
	}
	if l.tx != nil {
		return &pb.TransactionList{Transactions: []*pb.TransactionResponse{{Tx: l.tx, TxState: &l.state}}}, nil
	}
	r := &pb.TransactionResponse{Tx: &pb.Transaction{}}
	l.polls++
	if l.polls > 2 {
		r.TxResult = &pb.TransactionResult{Status: pb.TransactionResult_TRANSACTION_STATUS_SUCCESS, Layer: 9, Fee: 5}
	}
	return &pb.TransactionList{Transactions: []*pb.TransactionResponse{r}}, nil
}

type accounts struct {
	pb.UnimplementedAccountServiceServer
	*chain
}

func (a accounts) List(ctx context.Context, r *pb.AccountRequest) (*pb.AccountList, error) {
	return a.ListAccounts(ctx, r)
}

func dial(ctx context.Context, address string) (*coins.Client, error) {
	conn, err := client.New(client.Config{Address: address})
	if err != nil {
		return nil, err
	}
	return coins.New(ctx, conn, "--api "+address)
}

// serve runs a chain and connects to it.
func serve(t *testing.T, key signing.WalletKey, balance uint64) (*chain, *coins.Client) {
	p := network.Standalone()
	self := vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: key.PublicKey()})
	c := &chain{
		machine:  vm.New(vm.ParamsOf(&p), signing.NewVerifier(genesis[:])),
		accounts: map[wire.Address]wire.Account{self: {Address: self, Balance: balance}},
	}
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	server := grpc.NewServer()
	pb.RegisterNetworkServiceServer(server, c)
	pb.RegisterAccountServiceServer(server, accounts{chain: c})
	pb.RegisterTransactionServiceServer(server, list{c})
	go func() { _ = server.Serve(l) }()
	t.Cleanup(server.Stop)
	client, err := dial(t.Context(), l.Addr().String())
	require.NoError(t, err)
	t.Cleanup(client.Close)
	return c, client
}

func spawn(t *testing.T, client *coins.Client, key signing.WalletKey, gasPrice uint64) (wire.TransactionID, error) {
	tx, err := client.PlanSpawn(t.Context(), key, gasPrice)
	if err != nil {
		return wire.TransactionID{}, err
	}
	return client.Submit(t.Context(), tx)
}

func send(
	t *testing.T, client *coins.Client, key signing.WalletKey, to wire.Address, amount, gasPrice uint64,
) (wire.TransactionID, error) {
	tx, err := client.PlanSend(t.Context(), key, to, amount, gasPrice)
	if err != nil {
		return wire.TransactionID{}, err
	}
	return client.Submit(t.Context(), tx)
}

// lastFee returns what the network charges for the last transaction, and then forgets that transaction.
func (c *chain) lastFee(t *testing.T) uint64 {
	var tx vm.Transaction
	require.NoError(t, c.machine.Parse(&tx, c.raw, c))
	c.raw = nil
	return tx.Header.Fee()
}

func TestCost_HasTheFeeThatTheNetworkCharges(t *testing.T) {
	const price = 300
	key := signing.NewWalletKey([32]byte{5})
	c, client := serve(t, key, 1e12)
	spawned := func(template vm.Template, args codec.Serializer) {
		self := vm.Principal(template, args)
		c.accounts[self] = wire.Account{
			Address: self, Balance: 1e12, TemplateAddress: new(template.Address()), State: codec.MustEncode(args),
		}
	}
	check := func(tx *coins.Transaction, err error) {
		require.NoError(t, err)
		_, err = client.Submit(t.Context(), tx)
		require.NoError(t, err)
		require.Equal(t, c.lastFee(t), tx.Fee)
	}
	check(client.PlanSpawn(t.Context(), key, price))
	spawned(vm.Wallet, &vm.WalletArgs{PublicKey: key.PublicKey()})
	check(client.PlanSend(t.Context(), key, wire.Address{23: 9}, 5, price))

	second := signing.NewWalletKey([32]byte{6})
	owner := &vm.MultisigArgs{Required: 2, Keys: []wire.NodeID{{7}, key.PublicKey(), second.PublicKey()}}
	vault := &vm.VaultArgs{Owner: vm.Principal(vm.Vesting, owner), Total: 9, End: 1}
	for _, a := range []wire.Address{vault.Owner, vm.Principal(vm.Vault, vault)} {
		c.accounts[a] = wire.Account{Address: a, Balance: 1e12}
	}
	drain, err := client.PlanDrain(t.Context(), &coins.Vault{
		Address: address.Text(hrp, vm.Principal(vm.Vault, vault)), Required: 2, Total: 9, End: 1,
		Keys: []string{owner.Keys[0].String(), owner.Keys[1].String(), owner.Keys[2].String()},
	}, vm.SpendArgs{Amount: 5}, price)
	require.NoError(t, err)
	require.Len(t, drain.Steps, 3)
	drain.Sign(key)
	drain.Sign(second)
	var charged uint64
	for _, step := range drain.Steps {
		_, err := drain.Submit(t.Context(), step)
		require.NoError(t, err, step.Name)
		charged += c.lastFee(t)
		spawned(vm.Vesting, owner)
	}
	require.Equal(t, coins.Cost{Amount: 5, Fee: charged, GasPrice: price}, drain.Cost)
}

func TestCost_Unusual(t *testing.T) {
	for cost, why := range map[coins.Cost]string{
		{Amount: 1, Fee: 36_218, GasPrice: 1}:              "",
		{Amount: 1, Fee: 72_436, GasPrice: 2}:              "it is more than the amount",
		{Fee: 200_864, GasPrice: 2}:                        "",
		{Amount: 1e15, Fee: 10_000_000, GasPrice: 276}:     "",
		{Amount: 1e15, Fee: 10_000_000 + 1, GasPrice: 277}: "it is more than 0.01 SMH",
	} {
		require.Equal(t, why, cost.Unusual(), cost)
	}
}

func TestClient_SpawnThenSend(t *testing.T) {
	key := signing.NewWalletKey([32]byte{5})
	c, client := serve(t, key, 1_000_000)
	_, err := send(t, client, key, wire.Address{23: 9}, 5, 1)
	require.ErrorContains(t, err, "spawn the account first")
	_, err = spawn(t, client, key, 100)
	require.ErrorContains(t, err, "a fee of up to")
	id, err := spawn(t, client, key, 1)
	require.NoError(t, err)
	_, err = spawn(t, client, key, 1)
	require.ErrorContains(t, err, "already pending")
	r, err := client.Wait(t.Context(), id)
	require.NoError(t, err)
	require.Equal(t, coins.Result{Success: true, Layer: 9, Fee: 5}, r)

	self := vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: key.PublicKey()})
	template, public := vm.Wallet.Address(), key.PublicKey()
	c.accounts[self] = wire.Account{
		Address: self, Balance: 1_000_000, NextNonce: 1, TemplateAddress: &template, State: public[:],
	}
	_, err = spawn(t, client, key, 1)
	require.ErrorContains(t, err, "already spawned")
	_, err = send(t, client, key, wire.Address{23: 9}, 1_000_000, 1)
	require.ErrorContains(t, err, "but 0.001 SMH and a fee")
	_, err = send(t, client, key, wire.Address{23: 9}, 700_000, 1)
	require.NoError(t, err)
	var tx vm.Transaction
	require.NoError(t, c.machine.Parse(&tx, c.raw, c))
	require.EqualValues(t, 1, tx.Header.Nonce)
	require.Equal(t, self, tx.Header.Principal)
	_, err = send(t, client, key, wire.Address{23: 9}, 700_000, 1)
	require.ErrorIs(t, err, coins.ErrRepeated)

	c.dropped = true
	_, err = client.Wait(t.Context(), id)
	require.ErrorIs(t, err, coins.ErrUnknown)
}

func TestSubmit_ResolvesAnUnknownOutcomeWithTheSameBytes(t *testing.T) {
	key := signing.NewWalletKey([32]byte{5})
	c, client := serve(t, key, 1_000_000)
	c.losesReplies = true
	client.RetryFor = time.Minute
	id, err := spawn(t, client, key, 1)
	require.NoError(t, err)
	require.Equal(t, wire.NewRawTx(c.raw).ID, id)
}

func TestDial_NodeUnavailable(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	_, err := dial(ctx, "127.0.0.1:1")
	require.ErrorContains(t, err, "no node is running at --api 127.0.0.1:1")
}

func TestWait_EndsWithTransactionsThatAreNeverExecuted(t *testing.T) {
	key := signing.NewWalletKey([32]byte{5})
	c, client := serve(t, key, 1_000_000)
	self := vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: key.PublicKey()})
	c.tx = &pb.Transaction{Principal: address.Text(hrp, self), Nonce: &pb.Nonce{Counter: 4}}
	for _, state := range []pb.TransactionState{
		pb.TransactionState_TRANSACTION_STATE_INEFFECTUAL, pb.TransactionState_TRANSACTION_STATE_REJECTED,
		pb.TransactionState_TRANSACTION_STATE_INSUFFICIENT_FUNDS, pb.TransactionState_TRANSACTION_STATE_CONFLICTING,
	} {
		c.state = state
		_, err := client.Wait(t.Context(), wire.TransactionID{7})
		require.ErrorIs(t, err, coins.ErrIneffectual, state)
	}
	// go-spacemesh reports MEMPOOL, but the account's nonce shows that another one was executed.
	c.state = pb.TransactionState_TRANSACTION_STATE_MEMPOOL
	c.accounts[self] = wire.Account{Address: self, NextNonce: 5}
	_, err := client.Wait(t.Context(), wire.TransactionID{7})
	require.ErrorContains(t, err, "another transaction with nonce 4 or a higher one was executed")
}

func TestSend_FeeOverflow(t *testing.T) {
	key := signing.NewWalletKey([32]byte{5})
	c, client := serve(t, key, 1_000_000)
	self := vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: key.PublicKey()})
	template, public := vm.Wallet.Address(), key.PublicKey()
	c.accounts[self] = wire.Account{
		Address: self, Balance: 1_000_000, NextNonce: 1, TemplateAddress: &template, State: public[:],
	}
	var tx vm.Transaction
	_, err := send(t, client, key, wire.Address{23: 9}, 1, 1)
	require.NoError(t, err)
	require.NoError(t, c.machine.Parse(&tx, c.raw, c))
	c.raw = nil
	// The smallest price whose fee wraps to next to nothing.
	_, err = send(t, client, key, wire.Address{23: 9}, 1, math.MaxUint64/tx.Header.MaxGas+1)
	require.ErrorContains(t, err, "is too high")
	require.Nil(t, c.raw)
}
