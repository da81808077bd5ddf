package interop

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// coin is one SMH in smidge.
const coin = 1_000_000_000

// transact has each node's account spawned and a coin sent from it, through the API of that node. All nodes
// must execute all of these transactions.
func (n *checker) transact(ctx context.Context, nodes []member) (string, error) {
	secrets, err := datadir.OpenWallet(filepath.Join(n.dir, datadir.WalletFile), "")
	if err != nil {
		return "", err
	}
	const each = 2
	for nonce := range uint64(each) {
		for i, m := range nodes {
			key, err := secrets.Accounts[i].Key()
			if err != nil {
				return "", err
			}
			raw := n.transaction(key, nonce)
			if err := testnet.Await(ctx, func() error { return m.submit(ctx, raw) }); err != nil {
				return "", fmt.Errorf("submit to %s (%s): %w", m.Name, kind(m.Node), err)
			}
		}
		for _, m := range nodes {
			err := testnet.Await(ctx, func() error { return m.executed(ctx, n.Plan.Accounts, nonce+1) })
			if err != nil {
				return "", fmt.Errorf("%s (%s): %w", m.Name, kind(m.Node), err)
			}
		}
	}
	return fmt.Sprintf("%d were submitted to each kind, and executed by both", each*len(nodes)/2), nil
}

// transaction returns the signed transaction of an account with a nonce.
func (n *checker) transaction(key signing.WalletKey, nonce uint64) []byte {
	args := vm.WalletArgs{PublicKey: key.PublicKey()}
	payload := vm.Payload{Nonce: nonce, GasPrice: 1}
	raw := vm.SelfSpawn(vm.Wallet, &args, payload)
	if nonce > 0 {
		raw = vm.Spend(vm.Principal(vm.Wallet, &args), vm.SpendArgs{To: wire.Address{23: 1}, Amount: coin}, payload)
	}
	genesis := n.Params().Genesis.ID()
	signature := key.SignTransaction(genesis[:], raw)
	return append(raw, signature[:]...)
}

func (m member) submit(ctx context.Context, raw []byte) error {
	conn, err := m.Dial()
	if err != nil {
		return err
	}
	_, err = v2.NewTransactionServiceClient(conn).SubmitTransaction(ctx, &v2.SubmitTransactionRequest{Transaction: raw})
	return err
}

// executed returns nil if the node has executed so many transactions of each account.
func (m member) executed(ctx context.Context, accounts []string, count uint64) error {
	conn, err := m.Dial()
	if err != nil {
		return err
	}
	for _, a := range accounts {
		list, err := v2.NewAccountServiceClient(conn).List(ctx, &v2.AccountRequest{Addresses: []string{a}, Limit: 1})
		if err != nil {
			return err
		}
		if len(list.Accounts) == 0 || list.Accounts[0].GetCurrent().GetCounter() < count {
			return fmt.Errorf("transaction %d of %s was not executed", count, a)
		}
	}
	return nil
}

// rewarded fails unless each node has a reward from a layer on: its ATXs and proposals still count.
func (n *checker) rewarded(ctx context.Context, nodes []member, from wire.LayerID) (string, error) {
	conn, err := nodes[0].Dial()
	if err != nil {
		return "", err
	}
	var failures []error
	for i, m := range nodes {
		list, err := v2.NewRewardServiceClient(conn).List(ctx, &v2.RewardRequest{
			StartLayer: uint32(from), FilterBy: &v2.RewardRequest_Coinbase{Coinbase: n.Plan.Coinbase(i)}, Limit: 1,
		})
		if err == nil && len(list.Rewards) == 0 {
			err = fmt.Errorf("%s (%s) has no reward from layer %d on", m.Name, kind(m.Node), from)
		}
		failures = append(failures, err)
	}
	return fmt.Sprintf("all %d identities were rewarded in the last two epochs", len(nodes)), errors.Join(failures...)
}
