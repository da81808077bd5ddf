package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"testing"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/pkg/wire"
)

// fakeAPI returns the address of a node that answers a submission with the error of submit, and executes nothing.
func fakeAPI(t *testing.T, submit func(wire.TransactionID) error) string {
	server := grpc.NewServer(grpc.UnaryInterceptor(
		func(_ context.Context, request any, _ *grpc.UnaryServerInfo, _ grpc.UnaryHandler) (any, error) {
			switch r := request.(type) {
			case *pb.NetworkInfoRequest:
				return &pb.NetworkInfoResponse{GenesisId: make([]byte, 20), Hrp: "sm"}, nil
			case *pb.AccountRequest:
				return new(pb.AccountList), nil
			case *pb.EstimateGasRequest:
				return new(pb.EstimateGasResponse), nil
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

func TestWallet_NamesATransactionThatMayStillBeExecuted_Integration(t *testing.T) {
	file := t.TempDir() + "/wallet.json"
	command := commandsOf(t, "--file", file)
	command(exitOK, "wallet", "create", "--password-file", os.DevNull)
	require.Contains(t, command(exitOK, "wallet", "address", "-o", "json"), `"address": "sm1`)
	for code, exit := range map[codes.Code]int{
		codes.OK: exitError, codes.Internal: exitError, codes.Unavailable: exitError, codes.Canceled: exitInterrupted,
	} {
		ctx, interrupt := context.WithCancel(t.Context())
		out, ids := new(output), make(chan []byte, 1)
		api := fakeAPI(t, func(id wire.TransactionID) error {
			ids <- id[:]
			if code == codes.Canceled {
				interrupt()
			}
			return status.Error(code, "lost")
		})
		args := []string{"wallet", "spawn", "--file", file, "--api", api, "--timeout", "1ms"}
		require.Equal(t, exit, run(ctx, &terminal.UI{Stdout: out, Stderr: out}, args), out)
		require.Len(t, ids, 1, out)
		require.Contains(t, out.String(), fmt.Sprintf("transaction %x may still be executed; do not repeat", <-ids))
	}
	api := fakeAPI(t, func(wire.TransactionID) error { return status.Error(codes.InvalidArgument, "bad nonce") })
	require.Equal(t, "smeshery wallet spawn: bad nonce\n", command(exitError, "wallet", "spawn", "--api", api))
}
