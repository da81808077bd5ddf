package bus_test

import (
	"testing"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/errtext"
)

func plainServer(t *testing.T, options *natsd.Options) (url string) {
	options.Host = "127.0.0.1"
	options.Port = natsd.RANDOM_PORT
	options.NoSigs = true
	ns, err := natsd.NewServer(options)
	require.NoError(t, err)
	ns.Start()
	t.Cleanup(ns.Shutdown)
	require.True(t, ns.ReadyForConnections(time.Minute))
	return ns.ClientURL()
}

func TestSubscriptionDenied_OfARealServer(t *testing.T) {
	t.Parallel()
	nothing := &natsd.SubjectPermission{Deny: []string{">"}}
	user := &natsd.User{Username: "user", Permissions: &natsd.Permissions{Publish: nothing, Subscribe: nothing}}
	url := plainServer(t, &natsd.Options{Users: []*natsd.User{user}, NoAuthUser: user.Username})
	denials := make(chan error, 1)
	nc, err := nats.Connect(url, nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
		denials <- err
	}))
	require.NoError(t, err)
	defer nc.Close()

	require.NoError(t, nc.Publish("subject", nil))
	require.False(t, errtext.SubscriptionDenied(<-denials))
	for _, group := range []string{"", "group"} {
		_, err = nc.QueueSubscribeSync("subject", group)
		require.NoError(t, err)
		require.True(t, errtext.SubscriptionDenied(<-denials))
	}
}
