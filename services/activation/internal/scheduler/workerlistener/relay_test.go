package workerlistener

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// relayed returns a request as the queue gets it from the worker "liar".
func relayed[Req, Rep any](t *testing.T, l *Listener, e contract.Endpoint[Req, Rep], request Req) Req {
	received := make(chan Req, 1)
	receive := func(_ context.Context, r Req) (reply Rep, _ error) {
		received <- r
		return reply, nil
	}
	_, err := bus.Serve(t.Context(), l.bus, e, bus.Queue{Length: 1}, receive)
	require.NoError(t, err)
	encoded, err := e.Request.Encode(&request)
	require.NoError(t, err)
	_, err = l.storageHandlers()[e.Subject()](t.Context(), "liar", encoded)
	require.NoError(t, err)
	return <-received
}

func newRelay(t *testing.T) *Listener {
	server, err := bus.StartServer(bus.ServerConfig{StoreDir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	conn, err := bus.Connect(bus.Config{Service: contract.ActivationService, Server: server}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(conn.Close)
	return &Listener{bus: conn}
}

func TestRelay_SurrogateNamesOnlyDisksOfTheSender(t *testing.T) {
	own := contract.Place{Worker: "liar", Disk: "d1"}.Surrogate()
	stolen := contract.Place{Worker: "victim", Disk: "d1"}.Surrogate()
	require.NotEqual(t, own, stolen)
	l := newRelay(t)

	offer := contract.AcquireRequest{Disks: []string{stolen, own, "the secret on a disk"}}
	require.Equal(t, []string{own, own, "the secret on a disk"}, relayed(t, l, contract.AcquireTasks(), offer).Disks)
	require.Equal(t, own, relayed(t, l, contract.AnnouncePostData(), contract.AnnounceRequest{Disk: stolen}).Disk)
	require.Equal(t, own, relayed(t, l, contract.FinishTask(), contract.FinishRequest{Disk: stolen}).Disk)
	require.Equal(t, own, relayed(t, l, contract.PermitCopy(), contract.CopyPermitRequest{Disk: stolen}).Disk)
}

func TestRelay_WorkerCannotSpeakForAnother(t *testing.T) {
	l := newRelay(t)
	claimed := contract.Worker{Label: "victim", Secret: "secret"}
	sender := contract.Worker{Label: "liar", Secret: "secret"}

	announced := relayed(t, l, contract.AnnouncePostData(), contract.AnnounceRequest{
		Worker: claimed, Place: "victim:d1",
	})
	require.Equal(t, sender, announced.Worker)
	require.Equal(t, "liar:d1", announced.Place)

	acquiring := relayed(t, l, contract.AcquireTasks(), contract.AcquireRequest{
		Worker: claimed, Place: "victim", Kinds: []contract.TaskKind{contract.K2Pow, contract.PostProve},
	})
	require.Equal(t, []contract.TaskKind{contract.PostProve}, acquiring.Kinds, "it gets no work of other servers")
	require.Equal(t, sender, acquiring.Worker)
	require.Equal(t, "liar", acquiring.Place)

	reported := relayed(t, l, contract.ReportWorker(), contract.ReportRequest{
		Worker: claimed, Report: contract.WorkerReport{Place: "victim"},
	})
	require.Equal(t, sender, reported.Worker)
	require.Equal(t, "liar", reported.Report.Place)

	require.Equal(t, sender, relayed(t, l, contract.FinishTask(), contract.FinishRequest{Worker: claimed}).Worker)
	require.Equal(t, sender, relayed(t, l, contract.ReportHidden(), contract.HiddenRequest{Worker: claimed}).Worker)
}
