package interop

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// restartEpochs is the number of epochs with ballots after the restart. The beacon of the second one is the first
// that the nodes compute.
const restartEpochs = 3

// checkRestart stops the network, restarts its founders from the state.sql of a go-spacemesh node, and checks it again.
func (n *checker) checkRestart(ctx context.Context, r *Report, founders []member) {
	r.check(ctx, "restart", time.Now().Add(10*time.Minute), func(ctx context.Context) (string, error) {
		stopped := n.Params().Clock().LayerAt(time.Now())
		from := founders[slices.IndexFunc(founders, func(m member) bool { return m.GoSpacemesh })]
		if err := n.Restart(ctx, filepath.Join(n.dir, from.Name, "state.sql"), len(founders)); err != nil {
			return "", err
		}
		accounts, err := n.restored(ctx)
		return fmt.Sprintf("a state.sql of layer %d continues in layer %d; all nodes have its %d accounts",
			stopped, n.Params().Restored, accounts), err
	})
	if !r.Passed() {
		return
	}
	params := n.Params()
	founders = n.members()
	end := params.Epoch(params.Restored) + restartEpochs
	_ = actor.Sleep(ctx, time.Until(n.start(end-2))) // if ctx ends, the checks fail
	n.checkEnd(ctx, r, founders, end)
	if r.Passed() {
		r.check(ctx, "take back", time.Now().Add(8*time.Minute), func(ctx context.Context) (string, error) {
			return n.takeBack(ctx, founders[2], founders[0]) // the first node has the PoET
		})
	}
}

// restored waits until all nodes have the accounts of the checkpoint, and returns their number.
func (n *checker) restored(ctx context.Context) (int, error) {
	f, err := os.Open(filepath.Join(n.dir, n.Plan.Launch, launch.CheckpointFile))
	if err != nil {
		return 0, err
	}
	defer f.Close()
	params := n.Params()
	var accounts []wire.Account
	if err := checkpoint.Read(f, params.Restored, func(b *checkpoint.Batch) error {
		accounts = append(accounts, b.Accounts...)
		return nil
	}); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithDeadline(ctx, params.Clock().Start(params.Restored))
	defer cancel()
	for _, m := range n.members() {
		for _, a := range accounts {
			if err := testnet.Await(ctx, func() error { return m.has(ctx, params.HRP, a) }); err != nil {
				return 0, fmt.Errorf("%s (%s): %w", m.Name, kind(m.Node), err)
			}
		}
	}
	return len(accounts), nil
}

// has returns nil if the node has a version of an account.
func (m member) has(ctx context.Context, hrp string, a wire.Account) error {
	conn, err := m.Dial()
	if err != nil {
		return err
	}
	text := address.Text(hrp, a.Address)
	list, err := v2.NewAccountServiceClient(conn).List(ctx, &v2.AccountRequest{Addresses: []string{text}, Limit: 1})
	if err != nil {
		return err
	}
	if len(list.Accounts) == 0 {
		return fmt.Errorf("account %s is missing", text)
	}
	got := list.Accounts[0].GetCurrent()
	differs := got.GetBalance() != a.Balance || got.GetCounter() != a.NextNonce ||
		got.GetLayer() != uint32(a.Layer)
	if differs {
		return fmt.Errorf("account %s is {%v}, expected %d smidge and nonce %d in layer %d",
			text, got, a.Balance, a.NextNonce, a.Layer)
	}
	return nil
}
