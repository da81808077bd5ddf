package activation

import (
	"context"
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Replicas reads the names of the running activations, for the endpoints of a replica.
func Replicas(ctx context.Context, q store.Querier) ([]string, error) {
	out, err := store.Query[string](ctx, q, statement("replicas")).All()
	for i := range out {
		out[i], _, _ = strings.Cut(out[i], "/") // without the id of the process
	}
	return out, err
}

// Data describes the PoST data of an identity.
type Data struct {
	Units    uint32
	Complete bool
	// Begun is set if a worker has started the initialization; Labels is its progress.
	Begun  bool
	Labels uint64
	// Stopped: the initialization resumes when smeshing is started again. Error is why it
	// failed, or why the data is missing.
	Stopped bool
	Error   string
	// Dir and MaxFileSize are the options of an operator; zero values are defaults.
	Dir         string
	MaxFileSize uint64
}

// DataOf reads the state of an identity's PoST data; false if there is none.
func DataOf(ctx context.Context, q store.Querier, node wire.NodeID) (d Data, ok bool, err error) {
	var input []byte
	var missing string
	d, ok, err = store.Query[Data](ctx, q, statement("data_of"), node).IntoNamed(func(d *Data) store.Columns {
		return store.Columns{
			"units": &d.Units, "complete": &d.Complete, "begun": &d.Begun, "labels": &d.Labels,
			"stopped": &d.Stopped, "error": &d.Error, "input": &input, "unavailable_reason": &missing,
		}
	}).Find()
	if missing != "" {
		d.Complete = false
		d.Stopped = false
		d.Error = missing
	}
	if len(input) > 0 {
		var made contract.PostInitInput
		if err := protobuf.Unmarshal(input, &made); err != nil {
			return d, false, fmt.Errorf("decode options of an identity's data: %w", err)
		}
		d.Dir = made.Dir
		d.MaxFileSize = made.MaxFileSize
	}
	return d, ok, err
}

// OptionsOf reads the options of an identity; they are zero if none were set.
func OptionsOf(ctx context.Context, q store.Querier, id wire.NodeID) (contract.IdentityOptions, error) {
	return store.Query[contract.IdentityOptions](ctx, q, statement("options"), id).
		Into(func(o *contract.IdentityOptions) []any { return []any{o, &o.Coinbase, &o.Deletable, &o.Schedule} }).
		One()
}

// WithoutKey returns the identities among nodes whose key no running activation has.
func WithoutKey(ctx context.Context, q store.Querier, nodes []wire.NodeID) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("without_key"), nodes).All()
}

// UnknownPostService has just connected for an identity whose key no running activation has, so that its
// data earns no rewards.
type UnknownPostService struct {
	Node  wire.NodeID
	Units uint32
}

// UnknownPostServices reads at most 10,000 such post-services, sorted by identity.
func UnknownPostServices(ctx context.Context, q store.Querier) ([]UnknownPostService, error) {
	return store.Query[UnknownPostService](ctx, q, statement("unknown")).All()
}
