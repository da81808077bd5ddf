package bus_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/validation"
)

// JetStream can be told to send a message to any subject, so on a server that has it, no service may use it.
func TestDeputies_NoServiceReachesJetStream(t *testing.T) {
	t.Parallel()
	for _, account := range contract.Accounts() {
		for _, subject := range []string{"$JS.API.INFO", "$JS.API.STREAM.INFO.EVENTS", "$JS.ACK.EVENTS.x"} {
			require.ErrorIs(t, account.Publishes(subject), contract.ErrNotInContract, account.Service)
		}
	}
}

// A service replies only to inboxes, so that it cannot be used as a deputy itself.
func TestDeputies_RepliesOnlyToInboxes(t *testing.T) {
	t.Parallel()
	s := server(t)
	offer := contract.GossipIn(contract.TopicATX)
	var offered atomic.Int32
	_, err := bus.Serve(t.Context(), connect(t, s, contract.ActivationService), offer, queue,
		func(context.Context, contract.PeerMessage) (validation.Result, error) {
			offered.Add(1)
			return validation.Result{Action: validation.Accept}, nil
		})
	require.NoError(t, err)
	attacker, err := bus.Raw(bus.Config{Service: contract.GossipService, Server: s})
	require.NoError(t, err)
	defer attacker.Close()
	for _, reply := range []string{contract.Sign("one").Subject(), "_INBOX." + contract.ConsensusService + ".guessed"} {
		require.NoError(t, attacker.PublishMsg(bus.WithProtocol(&nats.Msg{Subject: offer.Subject(), Reply: reply})))
	}
	require.NoError(t, attacker.PublishMsg(bus.WithProtocol(&nats.Msg{Subject: offer.Subject()})))
	_, err = attacker.RequestMsg(bus.WithProtocol(&nats.Msg{Subject: offer.Subject()}), 5*time.Second)
	require.NoError(t, err)
	require.EqualValues(t, 1, offered.Load())
}
