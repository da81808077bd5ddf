package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

// fakeAPI returns the address of a node that answers a submission with the error of submit, and executes nothing.
// It fails a test that asks it for the gas.
func fakeAPI(t *testing.T, template string, submit func(wire.TransactionID) error) string {
	server := grpc.NewServer(grpc.UnaryInterceptor(
		func(_ context.Context, request any, _ *grpc.UnaryServerInfo, _ grpc.UnaryHandler) (any, error) {
			switch r := request.(type) {
			case *pb.NetworkInfoRequest:
				return &pb.NetworkInfoResponse{GenesisId: make([]byte, 20), Hrp: "sm"}, nil
			case *pb.AccountRequest:
				rich := &pb.AccountState{Balance: 1e15}
				account := &pb.Account{Current: rich, Projected: rich, Template: template}
				return &pb.AccountList{Accounts: []*pb.Account{account}}, nil
			case *pb.EstimateGasRequest:
				t.Error("the node got a signed transaction for an estimate")
			case *pb.SubmitTransactionRequest:
				return new(pb.SubmitTransactionResponse), submit(wire.NewRawTx(r.Transaction).ID)
			}
			return nil, status.Error(codes.Unavailable, "busy")
		}))
	pb.RegisterNetworkServiceServer(server, pb.UnimplementedNetworkServiceServer{})
	pb.RegisterAccountServiceServer(server, pb.UnimplementedAccountServiceServer{})
	pb.RegisterTransactionServiceServer(server, pb.UnimplementedTransactionServiceServer{})
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go func() { _ = server.Serve(l) }()
	t.Cleanup(server.Stop)
	return l.Addr().String()
}

func TestWallet_NamesATransactionThatMayStillBeExecuted(t *testing.T) {
	needs.Time(t)
	file := t.TempDir() + "/wallet.json"
	command := commandsOf(t, "--file", file)
	command(exitOK, "wallet", "create", "--password-file", os.DevNull)
	require.Contains(t, command(exitOK, "wallet", "address", "-o", "json"), `"address": "sm1`)
	for code, exit := range map[codes.Code]int{
		codes.OK: exitError, codes.Internal: exitError, codes.Unavailable: exitError, codes.Canceled: exitInterrupted,
	} {
		ctx, interrupt := context.WithCancel(t.Context())
		out, ids := new(output), make(chan []byte, 1)
		api := fakeAPI(t, "", func(id wire.TransactionID) error {
			ids <- id[:]
			if code == codes.Canceled {
				interrupt()
			}
			return status.Error(code, "lost")
		})
		args := []string{"wallet", "spawn", "--file", file, "--api", api, "--timeout", "1ms"}
		require.Equal(t, exit, run(ctx, &terminal.UI{Stdout: out, Stderr: out}, args), out)
		require.Len(t, ids, 1, out)
		require.Contains(t, out.String(), fmt.Sprintf("transaction %x may still be executed; repeating the", <-ids))
	}
	api := fakeAPI(t, "", func(wire.TransactionID) error { return status.Error(codes.InvalidArgument, "bad nonce") })
	require.Regexp(t, "^fee .*\nsmeshery wallet spawn: bad nonce\n$",
		command(exitError, "wallet", "spawn", "--api", api))
}

func TestWalletSend_ShowsItsCostAndAsksAboutAnUnusualFee(t *testing.T) {
	needs.Time(t)
	file := t.TempDir() + "/wallet.json"
	command := commandsOf(t, "--file", file)
	command(exitOK, "wallet", "create", "--password-file", os.DevNull)
	to := strings.TrimSpace(command(exitOK, "wallet", "address"))
	submitted := make(chan wire.TransactionID, 1)
	api := fakeAPI(t, "spawned", func(id wire.TransactionID) error {
		submitted <- id
		return nil
	})
	const noTerminal = ""
	for _, c := range []struct {
		args, typed, expected string
		isSent                bool
	}{
		{"2", noTerminal, "has no unit; write 2SMH", false},
		{"2SMH", noTerminal, "amount  2 SMH\nto      " + to + "\nfee     at most 0.000036", true},
		{"2SMH --gas-price 100000000", noTerminal, "fee     at most 3621.8 SMH", false},
		{"2SMH --gas-price 100000000", "no\n", "A fee of 3621.8 SMH is unusual", false},
		{"2SMH --gas-price 100000000", "yes\n", "Type yes", true},
		{"2SMH --gas-price 100000000 --yes", noTerminal, "at most 3621.8 SMH", true},
	} {
		out := new(output)
		ui := &terminal.UI{Stdout: out, Stderr: out}
		if c.typed != noTerminal {
			ui.Keyboard = strings.NewReader(c.typed)
		}
		line := fmt.Sprintf("wallet send %s %s --file %s --api %s --wait=false", to, c.args, file, api)
		code := run(t.Context(), ui, strings.Fields(line))
		require.Contains(t, out.String(), c.expected)
		require.Equal(t, c.isSent, code == exitOK, out)
		require.Equal(t, c.isSent, len(submitted) == 1, c.args)
		if c.isSent {
			<-submitted
		}
	}
}
