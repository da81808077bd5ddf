package rpc

import (
	"context"
	"encoding/base64"
	"net"
	"net/http"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	pb "github.com/smeshery/smeshery/pkg/poet/rest/restpb"
)

func TestProof_UnreadResponsesAreLimited(t *testing.T) {
	body := []byte(`{"pubkey":"` + base64.StdEncoding.EncodeToString(make([]byte, 300_000)) + `"}`)
	memory := NewMemory(8 << 20)
	server := grpc.NewServer(memory.Options()...)
	RegisterPoetServiceServer(server, &Server{
		Memory: memory, Handle: func(context.Context, rest.Request) (int64, func() rest.Response) {
			return int64(len(body)), func() rest.Response { return rest.Response{Status: http.StatusOK, Body: body} }
		},
	})
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var serving actor.Group
	serving.Spawn(func() { _ = server.Serve(l) })
	defer serving.Join()
	defer server.Stop()
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithStaticStreamWindowSize(64<<10))
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()

	greedy, leave := context.WithCancel(t.Context())
	defer leave()
	for range 14 {
		stream, err := conn.NewStream(greedy, &grpc.StreamDesc{}, "/"+PoetService_ServiceDesc.ServiceName+"/Proof")
		require.NoError(t, err)
		require.NoError(t, stream.SendMsg(&pb.ProofRequest{}))
		_, _ = stream.Header() // the response is sent, or refused
	}
	runtime.GC()
	client := NewPoetServiceClient(conn)
	_, err = client.Proof(t.Context(), &pb.ProofRequest{})
	require.Equal(t, codes.ResourceExhausted, status.Code(err))

	leave()
	require.Eventually(t, func() bool {
		runtime.GC()
		proof, _ := client.Proof(t.Context(), &pb.ProofRequest{})
		return len(proof.GetPubkey()) == 300_000
	}, time.Minute, 10*time.Millisecond)
}
