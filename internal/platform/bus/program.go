package bus

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// reloadInterval is how often a Program reads its files.
const reloadInterval = 500 * time.Millisecond

var errFeatureLost = errors.New("turning off authentication or TLS requires a restart")

// Program is a NATS server for other processes.
type Program struct {
	// File is a configuration file of nats-server.
	File string
	// Keys are directories with key files of services, each of which gets its account; optional.
	Keys []string

	// lastRead may be a file that was only half written, so a revision is applied when it is read for the second time.
	lastRead revision
}

// Run runs the server until ctx ends. It applies changes of its files, certificates and keys by itself. It logs as the
// file says, and ends the process if it cannot listen.
func (p *Program) Run(ctx context.Context) error {
	options, err := p.read()
	if err != nil {
		return fmt.Errorf("configure nats: %w", err)
	}
	current := revisionOf(options)
	ns, err := natsd.NewServer(options)
	if err != nil {
		return fmt.Errorf("start nats: %w", err)
	}
	ns.ConfigureLogger()
	ns.Start()
	tasks, running := actor.NewGroup(ctx)
	defer tasks.Stop()
	tasks.Spawn(func() {
		defer ns.Shutdown()
		p.followFiles(running, ns, current)
	})
	ns.WaitForShutdown()
	return nil
}

func (p *Program) read() (*natsd.Options, error) {
	options, err := natsd.ProcessConfigFile(p.File)
	if err != nil {
		return nil, err
	}
	options.NoSigs = true
	users, err := admittedUsers(p.Keys)
	if err != nil {
		return nil, err
	}
	options.Nkeys = append(options.Nkeys, users...)
	return options, nil
}

// followFiles applies each new revision until ctx ends.
func (p *Program) followFiles(ctx context.Context, ns natsServer, current revision) {
	logged := ""
	for actor.Sleep(ctx, reloadInterval) == nil {
		next, err := p.reload(ns, current)
		switch {
		case err == nil:
			current = next
			logged = ""
		case err.Error() != logged:
			logged = err.Error()
			ns.Errorf("Reloading the configuration failed; the previous configuration stays in effect: %v", err)
		}
	}
}

// reload reads the files, and applies them if they have changed.
func (p *Program) reload(ns natsServer, current revision) (revision, error) {
	options, err := p.read()
	if err != nil {
		return current, err
	}
	next := revisionOf(options)
	isStable := next.equal(p.lastRead)
	p.lastRead = next
	if !isStable || next.equal(current) {
		return current, nil
	}
	// A shell empties a file before a command writes it, and a server without accounts would admit everybody.
	for feature, wasOn := range current.features {
		if wasOn && !next.features[feature] {
			return current, errFeatureLost
		}
	}
	return next, ns.ReloadOptions(options)
}

// revision identifies the content of a server's files. The options cannot be compared, because the server changes them.
type revision struct {
	// digest covers the configuration file and the files that it includes.
	digest string
	// keys are public, and sorted.
	keys         []string
	certificates []string
	clientCAs    []*x509.CertPool
	// features are those that a reload must not turn off.
	features map[string]bool
}

func revisionOf(options *natsd.Options) revision {
	hasUsers := len(options.Nkeys)+len(options.Users)+len(options.TrustedOperators) > 0
	r := revision{digest: options.ConfigDigest(), features: map[string]bool{
		"authentication":         hasUsers || options.Username != "" || options.Authorization != "",
		"TLS":                    options.TLSConfig != nil,
		"cluster authentication": options.Cluster.Username != "",
		"cluster TLS":            options.Cluster.TLSConfig != nil,
	}}
	for _, user := range options.Nkeys {
		r.keys = append(r.keys, user.Nkey)
	}
	slices.Sort(r.keys)
	for _, listener := range []*tls.Config{options.TLSConfig, options.Cluster.TLSConfig} {
		if listener == nil {
			continue
		}
		r.clientCAs = append(r.clientCAs, listener.ClientCAs)
		for _, chain := range listener.Certificates {
			r.certificates = append(r.certificates, string(slices.Concat(chain.Certificate...)))
		}
	}
	return r
}

func (r revision) equal(other revision) bool {
	sameTLS := slices.Equal(r.certificates, other.certificates) &&
		slices.EqualFunc(r.clientCAs, other.clientCAs, (*x509.CertPool).Equal)
	return sameTLS && r.digest == other.digest && slices.Equal(r.keys, other.keys)
}
