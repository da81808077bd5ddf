package rotation

import (
	"context"
	"io"
	"maps"
	"sync"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

var receiverAddress = wire.Address{23: 9}

// receiver learns of its deposits only from a stream.
type receiver struct {
	t    *testing.T
	conn *grpc.ClientConn

	mu      sync.Mutex
	layerOf map[[32]byte]int
	last    int
}

func (r *receiver) follow(ctx context.Context) {
	for ctx.Err() == nil {
		err := r.readStream(ctx)
		r.t.Logf("%s the stream of deposits has ended: %v", time.Now().Format(time.TimeOnly), err)
		assert.NotErrorIs(r.t, err, io.EOF, "a stream must end with an error")
		_ = actor.Sleep(ctx, time.Second)
	}
}

// readStream resumes at the layer of the last deposit. This network reverts no layer, and an earlier start would hide
// the deposits that the previous stream has skipped.
func (r *receiver) readStream(ctx context.Context) error {
	stream, err := v1.NewTransactionServiceClient(r.conn).StreamResults(ctx, &v1.TransactionResultsRequest{
		Address: address.Text(hrp, receiverAddress), Start: uint32(r.lastLayer()), Watch: true,
	})
	if err != nil {
		return err
	}
	for {
		result, err := stream.Recv()
		if err != nil {
			return err
		}
		assert.Equal(r.t, v1.TransactionResult_SUCCESS, result.Status)
		r.record([32]byte(result.Tx.Id), int(result.Layer))
	}
}

func (r *receiver) record(id [32]byte, layer int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if earlier, repeated := r.layerOf[id]; repeated {
		assert.Equal(r.t, earlier, layer, "a deposit is in two layers")
	}
	r.layerOf[id] = layer
	r.last = max(r.last, layer)
}

func (r *receiver) lastLayer() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.last
}

func (r *receiver) deposits() map[[32]byte]int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.layerOf)
}

// awaitFinal waits until so many deposits are in confirmed layers.
func (r *receiver) awaitFinal(t *testing.T, deposits, nextLayer int) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*epochDuration)
	defer cancel()
	request := &v2.LayerStreamRequest{StartLayer: uint32(nextLayer), Watch: true}
	layers, err := v2.NewLayerStreamServiceClient(r.conn).Stream(ctx, request)
	require.NoError(t, err)
	assert.Eventually(t, func() bool { return len(r.deposits()) >= deposits }, epochDuration, poll)
	for {
		layer, err := layers.Recv()
		isFinal := layer.GetStatus() == v2.Layer_LAYER_STATUS_VERIFIED && int(layer.Number) >= r.lastLayer()
		if !assert.NoError(t, err) || isFinal {
			return
		}
	}
}

func (r *receiver) checkDeposits(t *testing.T, payments []payment) {
	deposits := r.deposits()
	var sum uint64
	var missed []uint64
	for _, one := range payments {
		sum += one.amount
		if _, seen := deposits[one.id]; !seen {
			missed = append(missed, one.amount)
		}
		delete(deposits, one.id)
	}
	assert.Empty(t, missed, "the amounts that the stream has not shown")
	assert.Empty(t, deposits, "deposits that are no accepted payments")
	account, err := readAccount(t, r.conn, receiverAddress)
	require.NoError(t, err)
	assert.Equal(t, sum, account.GetCurrent().GetBalance())
}
