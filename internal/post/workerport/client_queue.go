package workerport

import (
	"bufio"
	"context"
	"net/http"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// sentPerMethod is how many calls of a method a client has open. All methods together stay below the 250 streams of a
// connection. For more, the client would open further connections, for which the server closes the older ones.
const sentPerMethod = 4 * turnsPerMethod

// call sends only the secret of a worker. The server takes the rest from the certificate.
func call[Rep any, PRep protobuf.Pointer[Rep]](
	ctx context.Context, c *Client, method string, worker contract.Worker, request protobuf.Message,
) (reply Rep, _ error) {
	body, err := protobuf.Marshal(request)
	if err != nil {
		return reply, bus.Errorf(bus.TooLarge, "encode %s: %v", method, err)
	}
	if body, err = c.callEncoded(ctx, method, worker.Secret, body); err != nil {
		return reply, err
	}
	if err := protobuf.Unmarshal(body, PRep(&reply)); err != nil {
		var none Rep
		return none, bus.Errorf(bus.Internal, "decode the reply to %s: %v", method, err)
	}
	return reply, nil
}

func (c *Client) callEncoded(ctx context.Context, method, secret string, body []byte) ([]byte, error) {
	turns := c.turns.of(method)
	if err := turns.Acquire(ctx, 1); err != nil {
		return nil, c.unavailable(err)
	}
	defer turns.Release(1)
	return c.exchange(ctx, request{method: http.MethodPost, path: pathCalls + method, secret: secret, body: body})
}

// Acquire implements workqueue.Queue.
func (c *Client) Acquire(
	ctx context.Context, w contract.Worker, r contract.AcquireRequest,
) (contract.AcquireReply, error) {
	return call[contract.AcquireReply](ctx, c, "Acquire", w, &r)
}

// Heartbeat implements workqueue.Queue.
func (c *Client) Heartbeat(
	ctx context.Context, w contract.Worker, r contract.HeartbeatRequest,
) (contract.HeartbeatReply, error) {
	return call[contract.HeartbeatReply](ctx, c, "Heartbeat", w, &r)
}

// Finish implements workqueue.Queue.
func (c *Client) Finish(ctx context.Context, w contract.Worker, r contract.FinishRequest) error {
	_, err := call[contract.None](ctx, c, "Finish", w, &r)
	return err
}

// Report implements workqueue.Queue.
func (c *Client) Report(
	ctx context.Context, w contract.Worker, r contract.ReportRequest,
) (contract.ReportReply, error) {
	return call[contract.ReportReply](ctx, c, "Report", w, &r)
}

// Announce implements workqueue.Queue.
func (c *Client) Announce(
	ctx context.Context, w contract.Worker, r contract.AnnounceRequest,
) (contract.AnnounceReply, error) {
	return call[contract.AnnounceReply](ctx, c, "Announce", w, &r)
}

// RequestK2Pow implements workqueue.Queue.
func (c *Client) RequestK2Pow(
	ctx context.Context, w contract.Worker, r contract.K2PowRequest,
) (contract.K2PowReply, error) {
	return call[contract.K2PowReply](ctx, c, "RequestK2Pow", w, &r)
}

// ReportHidden implements workqueue.Queue.
func (c *Client) ReportHidden(
	ctx context.Context, w contract.Worker, r contract.HiddenRequest,
) (contract.HiddenReply, error) {
	return call[contract.HiddenReply](ctx, c, "ReportHidden", w, &r)
}

// PermitCopy implements workqueue.Queue.
func (c *Client) PermitCopy(
	ctx context.Context, w contract.Worker, r contract.CopyPermitRequest,
) (contract.CopyPermit, error) {
	return call[contract.CopyPermit](ctx, c, "PermitCopy", w, &r)
}

// Follow implements workqueue.Queue.
func (c *Client) Follow(ctx context.Context, w contract.Worker, receive func(contract.WorkerNotice)) error {
	stream, err := c.open(ctx, request{method: http.MethodGet, path: pathNotices, secret: w.Secret})
	if err != nil {
		return err
	}
	defer stream.Close()
	from := bufio.NewReader(stream)
	for {
		notice, err := readNotice(from)
		if err != nil {
			return c.unavailable(err)
		}
		receive(notice)
	}
}

// ReportProblems sends the problems of the worker's process to the node's gateways.
func (c *Client) ReportProblems(ctx context.Context, problems contract.WorkerProblems) error {
	_, err := call[contract.None](ctx, c, "ReportProblems", contract.Worker{}, &problems)
	return err
}

// SendFile sends a file of a support bundle to the node's gateways.
func (c *Client) SendFile(ctx context.Context, file contract.WorkerFile) error {
	_, err := call[contract.None](ctx, c, "SendFile", contract.Worker{}, &file)
	return err
}
