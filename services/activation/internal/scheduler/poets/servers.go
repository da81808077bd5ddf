package poets

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/poet/poetclient"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// Servers are the PoETs of all schedules. It is safe for concurrent use.
type Servers struct {
	cfg   Config
	deps  Deps
	cores *semaphore.Weighted
	list  []*Server
	// byAddress has the *Server of each configured and each normalised address.
	byAddress sync.Map
	lastPow   atomic.Int64
}

// LastPow returns how long a core worked on the last proof of work for a registration.
func (all *Servers) LastPow() time.Duration { return time.Duration(all.lastPow.Load()) }

// New returns the servers of schedules; it sends no request.
func New(schedules []schedule.Schedule, cfg Config, deps Deps) (*Servers, error) {
	cfg.PowWorkers = max(cfg.PowWorkers, 1)
	all := &Servers{cfg: cfg, deps: deps, cores: semaphore.NewWeighted(cfg.PowWorkers)}
	for _, configured := range schedules {
		for _, address := range configured.PoETs {
			server, err := all.newServer(address, configured)
			if err != nil {
				return nil, err
			}
			if _, twice := all.byAddress.LoadOrStore(server.name, server); twice {
				return nil, fmt.Errorf("poet %s is configured twice", server.name)
			}
			all.byAddress.Store(address, server)
			all.list = append(all.list, server)
		}
	}
	return all, nil
}

func (all *Servers) newServer(address string, configured schedule.Schedule) (*Server, error) {
	cfg := all.cfg
	client, err := poetclient.New(poetclient.Config{
		Address: address, MaxRetries: cfg.MaxRetries, RetryDelay: cfg.RetryDelay, Now: all.deps.Now,
		Requests: cfg.Registrations, Certifier: cfg.Certifier, Transport: cfg.Transport,
	})
	if err != nil {
		return nil, err
	}
	s := &Server{
		cfg: cfg, deps: all.deps, name: client.Address(), schedule: configured, client: client,
		solver: solver{searches: semaphore.NewWeighted(cfg.PowWorkers), cores: all.cores, last: &all.lastPow},
		rounds: make(map[roundKey]*shared.Value[*Round]), accepted: make(map[wire.EpochID][]string),
	}
	s.info.ErrorTTL = errorTTL
	s.pow.ErrorTTL = errorTTL
	return s, nil
}

// All returns the configured servers.
func (all *Servers) All() []*Server { return all.list }

// Server returns the server at an address, or nil if that is no URL. One that is not configured is only asked for the
// proofs of challenges that it has accepted before.
func (all *Servers) Server(address string) *Server {
	found, ok := all.byAddress.Load(address)
	if !ok {
		s, err := all.newServer(address, schedule.Schedule{})
		if err != nil {
			return nil
		}
		s.name = address // as its registrations have it
		found, _ = all.byAddress.LoadOrStore(address, s)
	}
	return found.(*Server)
}

// Of returns the servers of a schedule, in the configured order.
func (all *Servers) Of(s schedule.Schedule) (out []*Server) {
	for _, address := range s.PoETs {
		out = append(out, all.Server(address))
	}
	return out
}
