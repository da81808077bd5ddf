package node

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// Errors of a client's transaction (spec 09 §3.8).
var (
	errEmpty     = status.Error(codes.InvalidArgument, "transaction is empty")
	errNotSynced = status.Error(codes.FailedPrecondition,
		"Cannot submit transaction, node is not in sync yet, try again later")
	errSpawned   = status.Error(codes.NotFound, "account is not spawned")
	errSignature = status.Error(codes.InvalidArgument, "signature is invalid")
)

// mempoolTimeout limits a request to the mempool. It leaves a client of the JSON listener time to get the error.
const mempoolTimeout = 10 * time.Second

// alreadyExists is the reason for a repeated transaction.
const alreadyExists = "tx already exists"

// Parse parses a client's transaction against the current state, and verifies its
// signatures if verify is set. Its errors follow spec 09 §3.8.
func (n *Node) Parse(ctx context.Context, raw []byte, verify bool) (*vm.Transaction, error) {
	if len(raw) == 0 {
		return nil, errEmpty
	}
	var tx vm.Transaction
	if err := n.machine.Parse(&tx, raw, accounts{ctx, n}); err != nil {
		return nil, n.parseError(raw, err)
	}
	if verify && !n.machine.Verify(&tx) {
		return nil, errSignature
	}
	return &tx, nil
}

func (n *Node) parseError(raw []byte, err error) error {
	switch r := validation.RuleOf[vm.Rule](err); {
	case r == vm.RuleNotSpawned:
		return errSpawned
	case r != "":
		return status.Error(codes.InvalidArgument, malformed(raw, err))
	}
	return Failed(err)
}

// malformed returns the text for a transaction that does not parse.
func malformed(raw []byte, err error) string {
	var e *vm.RuleError
	if !errors.As(err, &e) {
		return "malformed tx: " + err.Error()
	}
	switch version, ok := compact(raw); {
	case ok && version > math.MaxUint8:
		return fmt.Sprintf("malformed tx: failed to decode version value %d is out of range", version)
	case ok && version != 0:
		return fmt.Sprintf("malformed tx: unsupported version %d", version)
	}
	if strings.Contains(e.Detail, codec.ErrEOF.Error()) {
		return "malformed tx failed to decode method arguments unexpected EOF"
	}
	return "malformed tx: " + e.Detail
}

// compact decodes the compact number at the start of raw (spec 01 §2).
func compact(raw []byte) (uint64, bool) {
	if len(raw) == 0 {
		return 0, false
	}
	width := 1 << (raw[0] & 3)
	if raw[0]&3 == 3 || len(raw) < width {
		return 0, false
	}
	var v uint64
	for i := range width {
		v |= uint64(raw[i]) << (8 * i)
	}
	return v >> 2, true
}

// Submit submits a client's transaction to the mempool, which publishes it. Its errors
// follow spec 09 §3.8. After the code Internal, the transaction may have been accepted.
func (n *Node) Submit(ctx context.Context, raw []byte) (wire.TransactionID, error) {
	id := wire.NewRawTx(raw).ID
	if len(raw) == 0 {
		return id, errEmpty
	}
	// This comes first, so that the repeat of an accepted transaction gets no other refusal.
	known, err := state.TransactionsByID(ctx, n.DB, []wire.TransactionID{id})
	if err != nil {
		return id, Failed(err)
	}
	if len(known) > 0 && known[0].Header != nil {
		return id, status.Error(codes.InvalidArgument, "Failed to verify transaction: "+alreadyExists)
	}
	if !n.Synced(ctx) {
		return id, errNotSynced
	}
	budget.Commit(ctx)
	ctx, cancel := context.WithTimeout(ctx, mempoolTimeout)
	defer cancel()
	// Let another API call use the processor while this one waits for the reply.
	resume := budget.Pause(ctx)
	result, err := bus.Request(ctx, n.Bus, contract.SubmitTransaction(), raw)
	resume()
	if err != nil {
		return id, submitError(err)
	}
	if result.Action != validation.Accept || result.Rule == string(mempool.RuleDuplicate) {
		return id, status.Error(codes.InvalidArgument,
			"Failed to verify transaction: "+n.refusalReason(id, raw, result))
	}
	return id, nil
}

// submitError returns a refusal only if the failed request has certainly had no effect.
func submitError(err error) error {
	if errors.Is(err, bus.ErrNoResponders) || errors.Is(err, bus.Busy) {
		return status.Errorf(codes.FailedPrecondition,
			"Cannot submit transaction, the mempool is not available, try again later: %v", err)
	}
	return status.Errorf(codes.Internal, "Failed to publish transaction: the outcome is unknown, and it may "+
		"still be executed; submit the same bytes again, and do not sign a new transaction: %v", err)
}

// refusalReason returns why the mempool refused a transaction, in the words of spec 09 §3.8.
func (n *Node) refusalReason(id wire.TransactionID, raw []byte, result validation.Result) string {
	switch mempool.Rule(result.Rule) {
	case mempool.RuleDuplicate:
		return alreadyExists
	case mempool.RuleParse:
		return fmt.Sprintf("failed to parse tx: %v (err: %s)", id, parseReason(raw, result.Detail))
	case mempool.RuleLimits:
		return fmt.Sprintf("failed to parse tx: layers limits are not enabled %v", id)
	case mempool.RuleFee:
		return fmt.Sprintf("failed to parse tx: zero gas price %v", id)
	case mempool.RuleSignature:
		return fmt.Sprintf("failed to verify tx: %v", id)
	case mempool.RuleNonce:
		return "bad nonce"
	case mempool.RuleNonceTaken:
		return "nonce is taken by a pending transaction, which can only be replaced with a higher gas price"
	case mempool.RuleQueueFull:
		return "account has too many nonce pending"
	case mempool.RuleGas:
		return "it needs more gas than a block has"
	case mempool.RuleBalance:
		return "insufficient balance"
	default:
		return result.Rule
	}
}

func parseReason(raw []byte, detail string) string {
	kind, rest, _ := strings.Cut(detail, ": ")
	if vm.Rule(kind) == vm.RuleNotSpawned {
		return "account is not spawned"
	}
	return malformed(raw, &vm.RuleError{Rule: vm.Rule(kind), Detail: rest})
}
