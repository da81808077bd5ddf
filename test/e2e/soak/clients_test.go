package soak

import (
	"io"
	"net/http"
	"sync"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

var (
	pages = []string{"/", "/identities", "/wallet", "/layers", "/work", "/transactions", "/identities/local.key"}
	lists = []string{"Reward", "Layer", "Activation", "Transaction", "Account"}
)

func (s *soak) spawnAccount() {
	s.wait.Await("a reward is paid", func() bool { return s.count("state.rewards") > 0 })
	s.coinbase = s.node.Rewards(0, s.node.Status().Current)[0].Coinbase
	s.wallet("spawn", "--wait", "--timeout", "3m")
}

func (s *soak) wallet(command string, args ...string) {
	args = append([]string{"wallet", command, "--data-dir", s.node.Dir, "--api", s.node.Public}, args...)
	out, err := harness.Command(s.t, args...).CombinedOutput()
	assert.NoError(s.t, err, "%s", out)
}

// openStreams returns streams that have each delivered a message.
func (s *soak) openStreams(conn *grpc.ClientConn) []grpc.ClientStream {
	ctx := s.t.Context()
	status, err := pb.NewNodeServiceClient(conn).WatchStatus(ctx, new(pb.WatchStatusRequest))
	require.NoError(s.t, err)
	rewards, err := v2.NewRewardStreamServiceClient(conn).Stream(ctx, &v2.RewardStreamRequest{Watch: true})
	require.NoError(s.t, err)
	streams := []grpc.ClientStream{status, rewards}
	for _, stream := range streams {
		assert.NoError(s.t, stream.RecvMsg(new(emptypb.Empty)))
	}
	return streams
}

// keepStreamsOpen is a client that stays until the test ends.
func (s *soak) keepStreamsOpen() {
	var readers sync.WaitGroup
	s.t.Cleanup(readers.Wait)
	for _, stream := range s.openStreams(s.node.Operator()) {
		readers.Go(func() {
			var err error
			for err == nil {
				err = stream.RecvMsg(new(emptypb.Empty))
			}
			assert.Error(s.t, s.t.Context().Err(), "a stream has ended before the test: %v", err)
		})
	}
}

// visit is a client that comes and goes. It asks for something else in each epoch, so that caches fill up.
func (s *soak) visit(epoch int) {
	s.get(s.console + pages[epoch%len(pages)])
	for _, list := range lists {
		s.node.Ask(list+"Service/List", map[string]any{"limit": 20, "offset": epoch}, new(any))
	}
	conn := s.node.Operator()
	defer conn.Close()
	s.openStreams(conn)
}

func (s *soak) get(address string) []byte {
	reply, err := http.Get("http://" + address)
	require.NoError(s.t, err)
	defer reply.Body.Close()
	body, err := io.ReadAll(reply.Body)
	require.NoError(s.t, err)
	assert.Equal(s.t, http.StatusOK, reply.StatusCode, address)
	return body
}
