package connlimit

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
)

func TestProxies_BelieveOnlyTrustedHops(t *testing.T) {
	proxies, err := ParseProxies([]string{"10.0.0.0/8"})
	require.NoError(t, err)
	for name, c := range map[string]struct{ from, header, expected string }{
		"no proxy":        {"192.0.2.1", "192.0.2.2", "192.0.2.1/32"},
		"no header":       {"10.0.0.1", "", "10.0.0.1/32"},
		"a forged entry":  {"10.0.0.1", "192.0.2.9, 192.0.2.2", "192.0.2.2/32"},
		"a forged header": {"10.0.0.1", "192.0.2.9\n192.0.2.2", "192.0.2.2/32"},
		"two proxies":     {"10.0.0.1", "192.0.2.9, 192.0.2.2,10.0.0.2", "192.0.2.2/32"},
		"only proxies":    {"10.0.0.1", "10.0.0.2", "10.0.0.2/32"},
		"malformed":       {"10.0.0.1", "192.0.2.9, unknown", "10.0.0.1/32"},
		"a port":          {"10.0.0.1", "[2001:db8::1]:80", "2001:db8::/64"},
	} {
		from := proxies.client(&net.TCPAddr{IP: net.ParseIP(c.from)}, strings.Split(c.header, "\n"))
		require.Equal(t, c.expected, AddressOf(from).String(), name)
	}
}

func behindProxy() Options {
	limits := small()
	limits.PerAddress = 1
	limits.TrustedProxies = []string{"127.0.0.1/32"}
	return limits
}

func TestListener_TellsTheGRPCClientsOfAProxyApart(t *testing.T) {
	l := listen(t, behindProxy())
	namePeer := func(_ any, stream grpc.ServerStream) error {
		from, _ := peer.FromContext(stream.Context())
		return fmt.Errorf("called by %s", AddressOf(from.Addr))
	}
	s := grpc.NewServer(append(l.GRPC(), grpc.UnknownServiceHandler(namePeer))...)
	go s.Serve(l)
	defer s.Stop()
	for _, ip := range []string{"192.0.2.1", "192.0.2.2"} {
		ctx := metadata.AppendToOutgoingContext(t.Context(), forwardedFor, ip)
		_, err := client(t, l).Check(ctx, &healthpb.HealthCheckRequest{})
		require.ErrorContains(t, err, "called by "+ip)
	}
	require.Equal(t, 2, l.connections(), "the limit of one address does not apply")
}

func TestListener_TellsTheHTTPClientsOfAProxyApart(t *testing.T) {
	l := listen(t, behindProxy())
	s := l.HTTP(&http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, AddressOf(Client(r)))
	})})
	go s.Serve(l)
	defer s.Close()
	for from, expected := range map[string]string{"127.0.0.1": "192.0.2.1/32", "127.0.0.2": "127.0.0.2/32"} {
		c := dial(t, l, from)
		fmt.Fprint(c, "GET / HTTP/1.0\r\nX-Forwarded-For: 192.0.2.1\r\n\r\n")
		reply, err := io.ReadAll(c)
		require.NoError(t, err)
		require.Contains(t, string(reply), expected)
	}
}
