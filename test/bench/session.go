package bench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/state/statetest"
)

const (
	nodeDir     = "node"
	configFile  = "config.json"
	networkFile = "shared.json"
	natsConfig  = "nats.conf"
	// patience limits each wait for the node. It is far above all targets.
	patience = 15 * time.Minute
)

// session is a running node with its network.
type session struct {
	run *run
	// special is set if its settings are for one row.
	special bool
	params  network.Params
	// public, private and console are the addresses of the node's listeners.
	public, private, console string

	tasks actor.Group
	// fail ends the session, and err returns why it has ended.
	fail func(error)
	err  func() error

	peer      *peer
	player    *player
	documents *documents
	poet      *poetServer
	memory    meter

	// programs has all that were started, in their order.
	programs            []*program
	services, consensus *program
	// started is when the node's processes were started, and following when the node followed the clock.
	started, following time.Time
}

// variant returns the settings of a special session, for a network.
type variant func(*network.Params) settings

// session returns a session whose node follows the clock. Without a variant it may be the session of earlier rows.
func (r *run) session(ctx context.Context, v variant) (*session, error) {
	s := r.current
	reusable := s != nil && !s.special && v == nil && s.err() == nil
	if reusable {
		return s, nil
	}
	r.endSession()
	s = &session{run: r, special: v != nil}
	ctx, s.fail = context.WithCancelCause(ctx)
	s.err = func() error { return context.Cause(ctx) }
	r.current = s
	err := s.start(ctx, v)
	if err == nil {
		err = s.awaitFollowing(ctx)
	}
	if err != nil {
		r.endSession()
		return nil, err
	}
	s.following = time.Now()
	return s, nil
}

var errEnded = errors.New("session ended")

// endSession lets the node finish its layer, and stops it.
func (r *run) endSession() {
	s := r.current
	r.current = nil
	if s == nil {
		return
	}
	if s.player != nil {
		s.player.finish()
		for _, l := range s.player.played() {
			if l.hasBlock() {
				r.blocks++
			}
		}
	}
	for _, p := range slices.Backward(s.programs) {
		p.stop()
	}
	s.fail(errEnded)
	s.tasks.Join()
}

// background runs f while the session lasts, which its error ends.
func (s *session) background(f func() error) {
	s.tasks.Spawn(func() {
		if err := actor.Safely(f); err != nil {
			s.fail(err)
		}
	})
}

func (s *session) start(ctx context.Context, v variant) (err error) {
	if err := statetest.ForgetRules(ctx, s.run.db); err != nil { // each session stretches the layers
		return err
	}
	r := s.run
	all := r.plan.network(r.plan.layerDuration(time.Now())).add(local())
	if s.params, err = all.params(); err == nil && v != nil {
		s.params, err = all.add(v(&s.params)).params()
	}
	if err != nil {
		return err
	}
	for _, step := range []func(context.Context, settings) error{s.startNetwork, s.startNATS, s.configure} {
		if err := step(ctx, all); err != nil {
			return err
		}
	}
	s.background(func() error { s.memory.run(ctx); return nil })
	s.started = time.Now()
	if s.consensus, err = s.startServices(ctx, "consensus", contract.ConsensusService); err != nil {
		return err
	}
	s.services, err = s.startServices(ctx, "services",
		contract.GossipService, contract.ActivationService, contract.StateService, contract.APIService)
	s.player = startPlayer(ctx, s)
	return err
}

// startNetwork starts the peer, the bootstrap server and the PoET, and adds their addresses to the settings.
func (s *session) startNetwork(ctx context.Context, all settings) (err error) {
	if s.peer, err = newPeer(s.run.history, s.params, s.run.in("peer")); err != nil {
		return err
	}
	s.background(func() error { return s.peer.run(ctx) })
	s.documents = newDocuments(s.run.history)
	s.poet = newPoet(&s.params, s.run.plan.Size.members())
	documents, err := s.serve(ctx, s.documents)
	if err != nil {
		return err
	}
	poet, err := s.serve(ctx, s.poet)
	all.add(settings{
		"p2p.bootnodes": s.peer.host.Addrs()[:1], "bootstrap.bootstrap-url": documents,
		"main.poet-servers": []map[string]string{{"address": poet}},
	})
	return err
}

// serve returns the URL at which a handler serves.
func (s *session) serve(ctx context.Context, h http.Handler) (string, error) {
	l, err := listen(ctx)
	if err != nil {
		return "", err
	}
	s.background(func() error { return serveHTTP(ctx, l, h) })
	return "http://" + l.Addr().String(), nil
}

func serveHTTP(ctx context.Context, l net.Listener, h http.Handler) error {
	return actor.ServeHTTP(ctx, &http.Server{Handler: h, ReadHeaderTimeout: time.Minute}, l, 0)
}

// startNATS starts a server.
func (s *session) startNATS(ctx context.Context, all settings) error {
	address, err := writeNATSConfig(ctx, s.run.Dir)
	if err != nil {
		return err
	}
	s.programs = append(s.programs, s.run.spawn(ctx, "nats", s.fail, "run", "nats-server", s.run.in(natsConfig)))
	all["smeshery.nats"] = "nats://" + address
	return s.await(ctx, "NATS", func() (bool, error) { return accepts(ctx, address), nil })
}

// writeNATSConfig writes the configuration of a server, and returns the server's address.
func writeNATSConfig(ctx context.Context, dir string) (address string, err error) {
	if address, err = freeAddress(ctx); err != nil {
		return "", err
	}
	return address, atomicfile.Replace(filepath.Join(dir, natsConfig), fmt.Appendf(nil, "listen: %q\n", address), 0o600)
}

// configure writes the configuration file.
func (s *session) configure(ctx context.Context, all settings) (err error) {
	for path, address := range map[string]*string{
		"api.grpc-public-listener": &s.public, "api.grpc-private-listener": &s.private,
		"smeshery.console-listener": &s.console,
	} {
		if *address, err = freeAddress(ctx); err != nil {
			return err
		}
		all[path] = *address
	}
	all["smeshery.console-auth"] = "forwarded" // this process has listeners, as a proxy has
	all["smeshery.database"], err = store.WithoutUser(s.run.adminURL())
	if err != nil {
		return err
	}
	all["main.data-folder"] = s.run.in(nodeDir)
	all["main.pprof-server"] = true
	return all.write(s.run.in)
}

func (s *session) startServices(ctx context.Context, name string, services ...string) (*program, error) {
	admin, err := freeAddress(ctx)
	if err != nil {
		return nil, err
	}
	p := s.run.spawn(ctx, name, s.fail, append(runCommand(s.run.in), "--name", name,
		"--target", strings.Join(services, ","), "--metrics-listener", admin)...)
	p.admin = admin
	s.programs = append(s.programs, p)
	s.run.Progress("%s started; its metrics and profiles are at http://%s", name, admin)
	return p, nil
}

// awaitFollowing waits until the node is ready and synced, and has processed the layers that hare is done with.
func (s *session) awaitFollowing(ctx context.Context) error {
	return s.await(ctx, "the node to follow the clock", func() (bool, error) {
		if !s.consensus.ready(ctx) { // gathering its metrics ten times a second would delay the start
			return false, nil
		}
		m := s.consensus.metrics(ctx)
		open := m.sum("consensus_clock_layer") - m.sum("consensus_processed_layer")
		return m.sum("consensus_leading") == 1 && m.sum("consensus_synced") == 1 &&
			open <= float64(s.params.Tortoise.Zdist) && s.services.ready(ctx), nil
	})
}

// await polls a condition. Its error has the last warnings of the node.
func (s *session) await(ctx context.Context, what string, done func() (bool, error)) error {
	err := poll(ctx, func() (bool, error) {
		if err := s.err(); err != nil {
			return false, err
		}
		return done()
	})
	if err == nil {
		return nil
	}
	for _, p := range s.programs {
		if line := p.lastLine("WARN", "ERROR"); line != "" {
			err = fmt.Errorf("%w; last warning of %s: %s", err, p.Name, line)
		}
	}
	return fmt.Errorf("waiting for %s: %w", what, err)
}

// pollInterval is the resolution of the durations that are measured from outside.
const pollInterval = 100 * time.Millisecond

var errPatience = fmt.Errorf("no result within %v", patience)

func poll(ctx context.Context, done func() (bool, error)) error {
	for began := time.Now(); time.Since(began) < patience; {
		if ok, err := done(); ok || err != nil {
			return err
		}
		// A long wait is polled less often, which leaves the cores to the node.
		if err := actor.Sleep(ctx, max(pollInterval, min(time.Since(began)/100, time.Second))); err != nil {
			return err
		}
	}
	return errPatience
}
