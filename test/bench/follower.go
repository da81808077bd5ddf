package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// The names of the two programs.
const smeshery, goSpacemesh = "Smeshery", "go-spacemesh"

// verifyingDisabled is the setting with which either program accepts all PoST proofs.
const verifyingDisabled = "smeshing.smeshing-verifying-opts.smeshing-opts-verifying-disable"

// implementation is one of the two programs.
type implementation struct{ name, path string }

// follower is a whole node of either program, which does not smesh.
type follower struct {
	*program
	dir string
	// address is for its peers.
	address string
	api     *grpc.ClientConn
	started time.Time
	// end releases its addresses, and err returns why it has exited.
	end func(error)
	err func() error
}

// start starts a follower whose files and log are all in one directory.
func (i implementation) start(ctx context.Context, dir string, network settings) (_ *follower, err error) {
	f := &follower{dir: dir}
	ctx, f.end = context.WithCancelCause(ctx)
	f.err = func() error { return context.Cause(ctx) }
	all := loopback().add(settings{
		"main.data-folder": dir, "smeshing.smeshing-start": false, "api.grpc-json-listener": "",
		"api.grpc-private-listener": "127.0.0.1:0", "api.grpc-post-listener": "127.0.0.1:0",
		"api.grpc-tls-listener": "",
		// Otherwise much of the time and of the memory would go to one library, RandomX.
		verifyingDisabled: true,
	}).add(network)
	file := filepath.Join(dir, configFile)
	args := []string{
		"--config", file, "--filelock", filepath.Join(dir, "lock"),
		"--smeshing-opts-datadir", filepath.Join(dir, "post"),
	}
	if i.name == smeshery {
		args = []string{"run", "--config", file}
		all.add(settings{
			"smeshery.console-listener": "", "smeshery.metrics-listener": "127.0.0.1:0", "main.pprof-server": true,
		})
	}
	if err := errors.Join(os.MkdirAll(dir, 0o711), f.addAddresses(ctx, dir, all), writeJSON(file, all)); err != nil {
		f.end(err)
		return nil, err
	}
	f.started = time.Now()
	f.program = startProgram(ctx, i.name, i.path, filepath.Join(dir, "logs"), f.end, args)
	return f, nil
}

// addAddresses chooses where the node listens for peers and for calls.
func (f *follower) addAddresses(ctx context.Context, dir string, all settings) error {
	id, err := p2p.PeerID(filepath.Join(dir, "p2p"))
	peers, errPeers := freeAddress(ctx)
	public, errPublic := freeAddress(ctx)
	if err := errors.Join(err, errPeers, errPublic); err != nil {
		return err
	}
	peers = "/ip4/" + strings.Replace(peers, ":", "/tcp/", 1)
	f.address = peers + "/p2p/" + id
	all["p2p.listen"] = []string{peers}
	all["api.grpc-public-listener"] = public
	// The usual backoff would add up to two minutes to the time of a slow start.
	f.api, err = grpc.NewClient(public, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: pollInterval, MaxDelay: pollInterval, Multiplier: 1},
			MinConnectTimeout: time.Minute,
		}))
	return err
}

func (f *follower) close() {
	_ = f.api.Close()
	f.stop()
	f.end(errEnded)
}

// await polls a condition while the node runs.
func (f *follower) await(ctx context.Context, what string, done func() bool) error {
	if err := poll(ctx, func() (bool, error) { return done(), f.err() }); err != nil {
		return fmt.Errorf("waiting for %s to %s: %w; its last warning: %s", f.Name, what, err,
			f.lastLine("WARN", "ERROR"))
	}
	return nil
}

// status returns nil while the node does not reply.
func (f *follower) status(ctx context.Context) *v2.NodeStatusResponse {
	reply, _ := v2.NewNodeServiceClient(f.api).Status(ctx, new(v2.NodeStatusRequest))
	return reply
}

// cpuTime returns the CPU time of the node so far, including its Postgres.
func (f *follower) cpuTime() time.Duration { return timesOf(family(f.PID())).sum() }
