package p2p

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/services/gossip"
)

// pair returns two connected hosts, of which the second serves.
func pair(t *testing.T, change func(*Config), serve map[string]gossip.ServeFunc) (client, server *Host) {
	c := localConfig(t)
	change(&c)
	server = listen(t, c)
	run(t, server, gossip.Handlers{Serve: serve})
	requirePeers(t, server, 0)
	client = listen(t, localConfig(t, server.Addrs()...))
	run(t, client, gossip.Handlers{})
	require.Eventually(t, func() bool { return len(client.Peers()) == 1 && len(server.Peers()) == 1 }, patience, tick)
	return client, server
}

func unchanged(*Config) {}

// respondWith returns a handler that writes a whole response.
func respondWith(reply func(request []byte) ([]byte, error)) gossip.ServeFunc {
	return func(_ context.Context, _ string, request []byte, response io.Writer) error {
		data, err := reply(request)
		return fetch.WriteResponse(response, data, err)
	}
}

// ask requests a whole response.
func ask(client, server *Host, request []byte) (reply []byte, err error) {
	err = client.Request(context.Background(), server.ID(), "a/1", request, func(r io.Reader) (err error) {
		reply, err = fetch.ReadResponse(r)
		return err
	})
	return reply, err
}

func TestRequest_Outcomes(t *testing.T) {
	large := bytes.Repeat([]byte("smesh"), 1<<20)
	limited := func(c *Config) { c.DisableResourceManager = false }
	client, server := pair(t, limited,
		map[string]gossip.ServeFunc{"a/1": respondWith(func(request []byte) ([]byte, error) {
			switch string(request) {
			case "large":
				return large, nil
			case "nothing":
				return nil, nil
			case "panic":
				panic("test")
			}
			return nil, errors.New(strings.Repeat("long ", 1000))
		})})
	reply, err := ask(client, server, []byte("large"))
	require.NoError(t, err)
	require.Equal(t, large, reply)
	reply, err = ask(client, server, []byte("nothing"))
	require.NoError(t, err)
	require.Empty(t, reply)
	_, err = ask(client, server, []byte("error"))
	_, ok := errors.AsType[*fetch.PeerError](err)
	require.True(t, ok, "%v", err)
	_, err = ask(client, server, []byte("panic"))
	require.ErrorIs(t, err, io.EOF)
	_, err = ask(client, server, make([]byte, peer.MaxRequest+1))
	require.ErrorIs(t, err, peer.ErrRequestTooLong)
	require.NotEmpty(t, client.Peers())
}

// The queue holds one request, which runs until the second was dropped.
func TestServer_DropsWhatItsQueueDoesNotHold(t *testing.T) {
	running, release := make(chan struct{}), make(chan struct{})
	client, server := pair(t, func(c *Config) {
		c.Requests.Servers = map[string]peer.Rate{"a/1": {Queue: 1, Requests: 1, Interval: 1}}
	}, map[string]gossip.ServeFunc{"a/1": respondWith(func([]byte) ([]byte, error) {
		running <- struct{}{}
		<-release
		return []byte("done"), nil
	})})
	first := make(chan error, 1)
	go func() {
		_, err := ask(client, server, nil)
		first <- err
	}()
	<-running
	_, err := ask(client, server, nil)
	require.ErrorIs(t, err, io.EOF)
	close(release)
	require.NoError(t, <-first)
}

// A stream without a request occupies no place in the queue.
func TestServer_QueuesWholeRequests(t *testing.T) {
	client, server := pair(t, func(c *Config) {
		c.Requests.Servers = map[string]peer.Rate{"a/1": {Queue: 1, Requests: 1, Interval: 1}}
	}, map[string]gossip.ServeFunc{"a/1": respondWith(func([]byte) ([]byte, error) { return nil, nil })})
	s, err := client.libp2p.NewStream(t.Context(), server.libp2p.ID(), "a/1")
	require.NoError(t, err)
	_, err = s.Write([]byte{9})
	require.NoError(t, err)
	require.Eventually(t, func() bool { // it is being read
		for _, c := range server.libp2p.Network().Conns() {
			if slices.ContainsFunc(c.GetStreams(), func(s network.Stream) bool { return s.Protocol() == "a/1" }) {
				return true
			}
		}
		return false
	}, patience, tick)
	_, err = ask(client, server, nil)
	require.NoError(t, err)
}

// The vectors' bytes are written to a real stream.
func TestServer_Vectors(t *testing.T) {
	vectors.Run(t, "p2p/stream_framing", func(t *testing.T, c struct {
		Op        string      `json:"op"`
		Limit     int         `json:"limit"`
		StreamIn  vectors.Hex `json:"stream_in"`
		InPrefix  vectors.Hex `json:"stream_in_prefix"`
		Zeros     int         `json:"stream_in_zero_bytes_after_prefix"`
		StreamOut vectors.Hex `json:"stream_out"`
		Called    bool        `json:"handler_called"`
		Length    int         `json:"handler_input_length"`
		Closed    bool        `json:"connection_closed_by_server"`
	},
	) {
		if c.Op != "serve" {
			return // tested by pkg/peer
		}
		client, server := pair(t, unchanged, nil)
		neverRedial(client, server)
		lengths := make(chan int, 1)
		a := server.newServer("a/1", respondWith(func(request []byte) ([]byte, error) {
			lengths <- len(request)
			if len(request) == 0 {
				return nil, errors.New("empty")
			}
			return []byte{byte(len(request))}, nil
		}))
		a.limit = c.Limit
		a.start(t.Context())
		s, err := client.libp2p.NewStream(network.WithNoDial(t.Context(), "test"), server.libp2p.ID(),
			protocol.ID("a/1"))
		require.NoError(t, err)
		_, err = s.Write(append(append(c.StreamIn, c.InPrefix...), make([]byte, c.Zeros)...))
		err = errors.Join(err, s.CloseWrite())
		if !c.Closed { // otherwise the server may close the connection as soon as it has read the length
			require.NoError(t, err)
		}
		out, err := io.ReadAll(s)
		require.Equal(t, []byte(c.StreamOut), append([]byte{}, out...))
		if c.Closed {
			require.Error(t, err)
			require.Eventually(t, func() bool { return len(server.Peers()) == 0 }, patience, tick)
			return
		}
		require.NoError(t, err)
		require.NotEmpty(t, server.Peers())
		if c.Called {
			require.Equal(t, c.Length, <-lengths)
		}
	})
}

// Whatever a peer writes, it gets nothing or one whole response.
func FuzzServer(f *testing.F) {
	f.Add([]byte{3, 1, 2, 3})
	f.Add([]byte{0})
	f.Add([]byte{0x83, 0, 1})
	s := &server{limit: 100, serve: respondWith(func(request []byte) ([]byte, error) {
		if len(request) == 0 {
			return nil, errors.New("empty")
		}
		return request, nil
	})}
	f.Fuzz(func(t *testing.T, in []byte) {
		var out bytes.Buffer
		stream := struct {
			io.Reader
			io.Writer
		}{bytes.NewReader(in), &out}
		request, err := peer.ReadRequest(stream, s.limit)
		if err == nil {
			err = s.respond(t.Context(), stream, "peer", request)
		}
		if err != nil {
			require.Zero(t, out.Len())
			return
		}
		reply, err := fetch.ReadResponse(&out)
		if in[0] == 0 {
			require.Error(t, err)
		} else {
			require.NoError(t, err)
			require.Equal(t, in[1:1+len(reply)], reply)
		}
		require.Zero(t, out.Len())
	})
}
