package chaos

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// farm is an operator with two identities.
type farm struct {
	w    *world
	t    *testing.T // of the current sequence
	rand *rand.Rand
	// home has all its directories. dir is the data directory, and backup a copy of it.
	home, dir, backup string
	keys              []keyfile.Identity
	// node is nil while it is stopped.
	node *harness.Node
	// mustNotHalt is set while the sequence has had only ordinary faults.
	mustNotHalt bool
}

func (w *world) newFarm(seed, number uint64) *farm {
	return &farm{w: w, t: w.t, rand: rand.New(rand.NewPCG(seed, number)), home: harness.DataDir(w.t)}
}

func (f *farm) note(format string, args ...any) {
	f.t.Helper()
	at := time.Since(f.w.params.Genesis.Time)
	f.t.Logf("epoch %d + %.1f s: %s", at/f.w.period, (at % f.w.period).Seconds(), fmt.Sprintf(format, args...))
}

func (f *farm) newDir() string { return filepath.Join(f.home, fmt.Sprint(f.rand.Uint32())) }

// command runs one for the stopped node.
func (f *farm) command(args ...string) {
	harness.CLI{T: f.t, DataDir: f.dir}.Run(append(args, "--config", f.w.config)...)
}

// newCoinbase returns another one for each start, so that an ATX which is built twice differs.
func (w *world) newCoinbase() string {
	var coinbase wire.Address
	copy(coinbase[4:], fmt.Sprint(rand.Uint64()))
	return address.Text(w.params.HRP, coinbase)
}

// launch starts a node.
func (f *farm) launch(config, dir string, args ...string) *harness.Node {
	n := f.newNode(config, dir, args...)
	n.Start()
	return n
}

// newNode returns a node that is not started yet.
func (f *farm) newNode(config, dir string, args ...string) *harness.Node {
	n := harness.NewNode(f.t, dir)
	n.Program = f.w.binary
	n.Args = append(harness.MemberArgs(config, dir, "127.0.0.1:0"),
		"--identities", "2", "--smeshing-opts-numunits", "1",
		"--smeshing-opts-verifying-disable", // for the ATXs of others, which the founder and the observer verify
		"--coinbase", f.w.newCoinbase())
	n.Args = append(n.Args, args...)
	return n
}

// start starts the node unless it runs. A farm without a directory gets new identities.
func (f *farm) start() {
	if f.dir == "" {
		f.dir, f.backup = f.newDir(), ""
	}
	if f.node == nil {
		var err error
		f.node = f.launch(f.w.config, f.dir)
		f.keys, err = keyfile.Load(filepath.Join(f.dir, keyfile.Dir))
		require.NoError(f.t, err)
	}
}

func (f *farm) stop() {
	if f.node != nil {
		f.node.Interrupt()
		f.node = nil
	}
}

// await follows the node's advice until each identity fulfils a condition.
func (f *farm) await(what string, reached func(wire.NodeID, *pb.Identity) bool) {
	f.t.Helper()
	f.start()
	api := pb.NewNodeServiceClient(f.node.Operator())
	var list *pb.ListIdentitiesResponse
	var err error
	describe := func() string { return fmt.Sprint(list, err) }
	f.w.awaitIdentities(f.t, what, describe, func() bool {
		list, err = api.ListIdentities(f.t.Context(), &pb.ListIdentitiesRequest{})
		done := 0
		for _, i := range list.GetIdentities() {
			var id wire.NodeID
			require.NoError(f.t, id.UnmarshalText([]byte(i.Id)))
			if i.Signing.GetState() == pb.SigningState_SIGNING_STATE_HALTED {
				require.False(f.t, f.mustNotHalt, "%s is halted without need: %s", i.Name, i.Signing.Reason)
				f.note("resume after %s", i.Signing.Reason)
				f.resume()
				f.start()
				api = pb.NewNodeServiceClient(f.node.Operator())
				break
			}
			if i.State != pb.IdentityState_no_key && reached(id, i) {
				done++
			}
		}
		return done == len(f.keys)
	})
}

func (f *farm) awaitActive() {
	f.await("sign", func(_ wire.NodeID, i *pb.Identity) bool {
		return i.Signing.GetState() == pb.SigningState_SIGNING_STATE_ACTIVE
	})
}

// settle waits until each identity has published in a later epoch. If one cannot, because a restart has lost its last
// ATX, the farm replaces its identities.
func (f *farm) settle() {
	f.t.Helper()
	since, broken := f.w.epoch(), false
	f.await("publish", func(id wire.NodeID, i *pb.Identity) bool {
		last := f.w.observer.Last(id)
		if i.State != pb.IdentityState_halted {
			return last.PublishEpoch > since
		}
		require.LessOrEqual(f.t, last.PublishEpoch, f.w.restarted, "%s is halted without need: %s", i.Name, i.Note)
		checkpoint, err := os.ReadFile(filepath.Join(f.w.files, "checkpoint.json"))
		require.NoError(f.t, err)
		atx := last.ID()
		require.NotContains(f.t, string(checkpoint), base64.StdEncoding.EncodeToString(atx[:]), i.Note)
		broken = true
		return true
	})
	if broken {
		f.note("halted, since the restart has lost an ATX")
		f.stop()
		f.dir = ""
	}
}
