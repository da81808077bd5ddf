package walletcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

// callTimeout is for all calls except waiting for a layer.
const callTimeout = 30 * time.Second

// usualTimeout is for waiting, and lasts several layers.
const usualTimeout = 30 * time.Minute

func (f *walletFlags) withAPI() *walletFlags {
	f.api = f.set.String("api", "",
		"`address` of a node's public API, with https:// for TLS; default is the socket in --data-dir")
	nodeapi.TLSFlags(f.set, &f.tls)
	f.json = command.JSONFlag(f.set)
	return f
}

func (f *walletFlags) withAccount() *walletFlags {
	f.account = f.set.Uint("account", 0, "account `number`, starting at 0")
	return f
}

func (f *walletFlags) withGasPrice() *walletFlags {
	f.gasPrice = f.set.Uint64("gas-price", coins.MinGasPrice, "`smidge` per unit of gas")
	return f
}

func (f *walletFlags) withTransaction() *walletFlags {
	f.yes = f.set.Bool("yes", false, "pay an unusually high fee without prompting")
	f.wait = f.set.Bool("wait", true, "wait until the transaction is executed, and print its result")
	f.timeout = f.set.Duration("timeout", usualTimeout, "maximum `time` to wait, which should be several layers")
	return f.withGasPrice().withAPI()
}

// dial connects to --api, or to the node of the data directory.
func (f *walletFlags) dial(ctx context.Context) (*coins.Client, error) {
	if *f.api != "" {
		return dialAPI(ctx, client.Config{Address: *f.api, TLS: f.tls})
	}
	if f.tls != (client.TLS{}) {
		return nil, nodeapi.ErrTLSWithoutAPI
	}
	conn, err := nodeapi.DialSocket(ctx, f.set, f.dir)
	if err != nil {
		return nil, err
	}
	return coins.New(ctx, conn, *f.dir)
}

func dialAPI(ctx context.Context, cfg client.Config) (*coins.Client, error) {
	conn, err := client.New(cfg)
	if err != nil {
		return nil, fmt.Errorf("--api %s: %w", cfg.Address, err)
	}
	node, err := coins.New(ctx, conn, "--api "+cfg.Address)
	usesTLS := strings.HasPrefix(cfg.Address, "https://") || cfg.TLS != client.TLS{}
	if errors.Is(err, coins.ErrNoNode) && !usesTLS {
		return nil, fmt.Errorf("%w; if it uses TLS, use --api https://%s", err, cfg.Address)
	}
	return node, err
}

func walletBalance(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("balance [ADDRESS...] [flags]", "show balances",
		"Shows the balances of the wallet's accounts, or of other addresses, as reported by a node.").withAPI()
	var addresses []wire.Address // a watch opens the wallet only once
	command.WithArgs(f.command, 0, command.Many, func(ctx context.Context, args []string) error {
		calling, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		node, err := f.dial(calling)
		if err != nil {
			return err
		}
		defer node.Close()
		if addresses == nil {
			if addresses, err = f.addresses(ui, node.HRP, args); err != nil {
				return err
			}
		}
		return f.printBalances(ctx, ui, node, addresses)
	})
	return liveview.Watchable(ui, f.command)
}

func (f *walletFlags) printBalances(
	ctx context.Context, ui *terminal.UI, node *coins.Client, addresses []wire.Address,
) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	table := ui.Table()
	// An address and an exact balance fill a line of a terminal.
	list := table.List("address", "balance", terminal.Wide("projected"), terminal.Wide("spawned"))
	all := []terminal.Object{}
	for _, a := range addresses {
		account, err := node.Account(ctx, a)
		if err != nil {
			return err
		}
		spawned := "no"
		if account.Spawned {
			spawned = "yes"
		}
		text := address.Text(node.HRP, a)
		list.Row(text, rewards.Coins(account.Balance), rewards.Coins(account.Pending), spawned)
		if account.Pending != account.Balance {
			list.Remark(rewards.Coins(account.Pending) + " after its pending transactions")
		}
		if !account.Spawned {
			list.Remark("not spawned: it can receive coins, but cannot send any yet")
		}
		all = append(all, terminal.Object{ // amounts are strings, because many parsers round large numbers
			"address": text, "balance": fmt.Sprint(account.Balance), "projected": fmt.Sprint(account.Pending),
			"spawned": account.Spawned,
		})
	}
	if *f.json {
		return ui.PrintJSON(all)
	}
	return table.Flush()
}

// addresses returns the addresses of the arguments, or of the wallet's accounts.
func (f *walletFlags) addresses(ui *terminal.UI, hrp string, args []string) (out []wire.Address, err error) {
	for _, text := range args {
		a, err := address.Parse(hrp, text)
		if err != nil {
			return nil, command.Usagef("%s: %w", text, err)
		}
		out = append(out, a)
	}
	if len(out) > 0 {
		return out, nil
	}
	s, err := f.open(ui)
	if err != nil {
		return nil, err
	}
	for i := range s.Accounts {
		a, err := s.Accounts[i].Address()
		if err != nil {
			return nil, err
		}
		out = append(out, a)
	}
	return out, nil
}
