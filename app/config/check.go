package config

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Inexact returns Problems for numbers of the file that were read as other ones; else nil.
func (c *Config) Inexact() error {
	if len(c.inexact) == 0 {
		return nil
	}
	return c.inexact
}

// CheckGenesis validates the genesis of a new data directory. The texts of its errors are
// go-spacemesh's.
func (c *Config) CheckGenesis() error {
	extra := c.Genesis.ExtraData
	switch {
	case extra == "":
		return errors.New("wait until genesis-extra-data is available")
	case len(extra) > 255:
		return fmt.Errorf("extra-data is longer than 255 symbols: %s", extra)
	}
	return nil
}

// genesis is the genesis without its accounts, enough for GenesisID and GoldenATX.
func (s *Settings) genesis() network.Genesis {
	return network.Genesis{Time: s.Genesis.Time, ExtraData: s.Genesis.ExtraData}
}

// Problem is an invalid setting.
type Problem struct{ Path, Text string }

// String names the setting by its flag, if it has one, and its path.
func (p Problem) String() string {
	if flag := byPath()[p.Path].Flag; flag != "" {
		return fmt.Sprintf("--%s (%s): %s", flag, p.Path, p.Text)
	}
	return p.Path + ": " + p.Text
}

// Problems is the error for a configuration with invalid settings.
type Problems []Problem

func (p Problems) Error() string {
	lines := make([]string, len(p))
	for i := range p {
		lines[i] = p[i].String()
	}
	return strings.Join(lines, "\n")
}

// checker collects problems.
type checker struct {
	*Config
	found Problems
}

func (c *checker) add(path, format string, args ...any) {
	c.found = append(c.found, Problem{path, fmt.Sprintf(format, args...)})
}

// Check returns Problems for all settings with which the node would not start or its
// network could not make blocks (spec 09 §11.3). It reads the files that settings name, but
// nothing in the data directory.
func (c *Config) Check() error {
	k := &checker{Config: c, found: slices.Clone(c.inexact)}
	if err := c.CheckGenesis(); err != nil {
		k.add("genesis.genesis-extra-data", "%s", err)
	}
	if c.Main.PruneInterval == 0 && c.Smeshery.RetainEpochs > 0 {
		k.add("smeshery.retain-epochs", "nothing is deleted while main.db-prune-interval is 0")
	}
	if d := c.Main.PruneInterval; d != 0 && d < time.Second {
		k.add("main.db-prune-interval", "%s, expected at least 1s, or 0 to keep everything", d)
	}
	k.epochs()
	k.hare()
	k.beacon()
	k.post()
	k.poet()
	k.schedules()
	k.certifier()
	k.smeshing()
	k.listeners()
	k.peers()
	k.tls()
	k.operators()
	k.paths()
	k.gpuWorkers()
	k.servers()
	k.logs()
	k.recovery()
	k.counts()
	slices.SortStableFunc(k.found, func(a, b Problem) int { return strings.Compare(a.Path, b.Path) })
	if len(k.found) > 0 {
		return k.found
	}
	return nil
}

func (c *checker) epochs() {
	layer := c.Main.LayerDuration
	layers := c.Main.LayersPerEpoch
	if layer <= 0 {
		c.add("main.layer-duration", "%v, expected more than 0", layer)
	}
	if layers == 0 || layers >= 1<<24 {
		c.add("main.layers-per-epoch", "%d layers, expected 1 to 16777215", layers)
	}
	seats := eligibility.Params{LayersPerEpoch: max(layers, 1), Confidence: c.HareEligibility.ConfidenceParam}
	if seats.Validate() != nil {
		c.add("hare-eligibility.eligibility-confidence-param",
			"confidence param should be smaller than layers per epoch: %d, and an epoch has %d layers; "+
				"set --eligibility-confidence-param lower, or --layers-per-epoch higher",
			c.HareEligibility.ConfidenceParam, layers)
	}
	if c.Main.TickSize == 0 {
		c.add("main.tick-size", "0, expected 1 or more")
	}
	if hrp := c.Main.NetworkHRP; hrp == "" || strings.ToLower(hrp) != hrp {
		c.add("main.network-hrp", "%q, expected a prefix of addresses in lower case, such as sm", hrp)
	}
}

// hare checks that both versions of hare can terminate in time.
func (c *checker) hare() {
	for i, h := range []*Hare{&c.Hare3, &c.Hare4} {
		name := fmt.Sprintf("hare%d", 3+i)
		if !h.Enable {
			continue
		}
		if h.RoundDuration <= 0 || h.PreroundDelay < 0 {
			c.add(name+".round-duration", "rounds of %v after %v; expected a positive duration and no negative delay",
				h.RoundDuration, h.PreroundDelay)
			continue
		}
		if h.DisableLayer <= h.EnableLayer {
			c.add(name+".disable-layer", "disabled layer (%d) must be larger than enabled (%d)",
				h.DisableLayer, h.EnableLayer)
		}
		p := hare.Params{HareParams: h.params()}
		end := p.RoundStart(wire.IterRound{Iter: p.IterationsLimit, Round: wire.Hardlock})
		allowed := time.Duration(c.Tortoise.Zdist) * c.Main.LayerDuration
		if h == &c.Hare3 && end > allowed {
			c.add("main.layer-duration", "hare terminates later (%v) than expected (%v): %d iterations of rounds of "+
				"%v after %v do not fit into %d layers; "+
				"make layers longer, or set hare3.round-duration, hare3.preround-delay or hare3.iterations-limit "+
				"lower in a --config file",
				end, allowed, p.IterationsLimit, h.RoundDuration, h.PreroundDelay, c.Tortoise.Zdist)
		}
		if h.Committee == 0 {
			c.add(name+".committee", "0, expected 1 or more")
		}
	}
}

// beacon checks that the beacon protocol fits into an epoch. Without a beacon the next
// epoch has no ballots.
func (c *checker) beacon() {
	layer := c.Main.LayerDuration
	layers := c.Main.LayersPerEpoch
	if layer <= 0 || layers == 0 || layers >= 1<<24 {
		return // reported by epochs
	}
	b := &c.Beacon
	for name, d := range map[string]time.Duration{
		"proposal-duration": b.ProposalDuration, "first-voting-round-duration": b.FirstVotingRoundDuration,
		"voting-round-duration": b.VotingRoundDuration, "weak-coin-round-duration": b.WeakCoinRoundDuration,
	} {
		if d <= 0 {
			c.add("beacon.beacon-"+name, "%v, expected more than 0", d)
		}
	}
	p, _ := c.beaconParams() // Params reports invalid fractions
	takes := p.Duration()
	if epoch := layer * time.Duration(layers); takes >= epoch {
		c.add("main.layers-per-epoch",
			"the beacon takes %v, but an epoch of %d layers of %v is only %v: use more or longer layers, "+
				"or set the durations of the section beacon lower in a --config file", takes, layers, layer, epoch)
	}
}

// servers checks the addresses of external servers.
func (c *checker) servers() {
	if err := c.Smeshery.InitKeys.Check(); err != nil {
		c.add("smeshery.post-init-keys", "%v; expected names of key files such as local.key or rack7-*.key", err)
	}
	for path, text := range map[string]string{
		"smeshery.database": c.Smeshery.Database, "smeshery.database-admin": c.Smeshery.DatabaseAdmin,
	} {
		if text != "" {
			if _, err := pgconn.ParseConfig(text); err != nil {
				c.add(path, "%v; expected a URL such as postgres://127.0.0.1/smeshery?passfile=/etc/smeshery/pass", err)
			}
		}
	}
	for text := range strings.SplitSeq(c.Smeshery.NATS, ",") {
		if u, err := url.Parse(text); text != "" && (err != nil || u.Host == "" || u.Scheme == "") {
			c.add("smeshery.nats", "%q, expected a URL such as nats://127.0.0.1:4222", text)
		}
	}
	if n := c.Smeshery.NATSReplicas; n < 1 || n > 5 {
		c.add("smeshery.nats-replicas", "%d, expected 1 to 5, and no more than the cluster has servers", n)
	}
	if ttl := c.Smeshery.LeaseTTL; ttl != 0 && ttl < time.Second || ttl > time.Minute {
		c.add("smeshery.lease-ttl", "%s, expected 1s to 1m, or 0", ttl)
	}
	if c.Smeshery.StorageListener != "" && c.Smeshery.NATS != "" {
		c.add("smeshery.storage-listener", "it is for the embedded NATS server; with --nats, workers connect there")
	}
	c.natsFiles()
}

// peers checks values that the host and the fetcher could not apply.
func (c *checker) peers() {
	if r := c.P2P.Reachability; r != "" && r != "public" && r != "private" {
		c.add("p2p.p2p-reachability", "%q, expected public or private, or nothing to detect it", r)
	}
	if s := c.P2P.GossipEvictionStrategy; s != 0 && s != 1 {
		c.add("p2p.gossip-eviction-strategy", "%d, expected 0 or 1", s)
	}
	const section = "fetch."
	if n := c.Fetch.BatchSize; n < 1 || n > wire.MaxBatchRequests {
		c.add(section+"batchsize", "%d, expected 1 to %d", n, wire.MaxBatchRequests)
	}
	for protocol, s := range c.Fetch.Servers {
		if s.Interval <= 0 || s.Queue <= 0 || s.Requests <= 0 {
			c.add(section+"servers", "%s: expected an interval, a queue and requests of more than 0", protocol)
		}
	}
}

// counts refuses negative numbers and durations, which no setting has a use for.
func (c *checker) counts() {
	for _, l := range c.leaves() {
		reported := slices.ContainsFunc(c.found, func(p Problem) bool { return p.Path == l.path })
		if used(l) && l.value.CanInt() && l.value.Int() < 0 && !reported {
			c.add(l.path, "%s, expected 0 or more", l)
		}
	}
}

// recovery checks the settings of a checkpoint recovery (spec 07 §11.4), and of the bootstrap documents.
func (c *checker) recovery() {
	if _, err := bootstrap.KeyOf(c.Bootstrap.URL); err != nil {
		c.add("bootstrap.bootstrap-url", "%v", err)
	}
	text := c.Recovery.URI
	if text == "" {
		if c.Smeshery.CheckpointFile != "" {
			c.add("recovery.recovery-uri", "missing: --checkpoint-file is a copy of the file at that URL")
		}
		return
	}
	if u, err := url.Parse(text); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		c.add("recovery.recovery-uri", "%q, expected a URL such as https://checkpoints.example/snapshot-1000", text)
	}
	if _, err := download.Pinned(text); err != nil {
		c.add("recovery.recovery-uri", "%v", err)
	}
	if c.Recovery.Layer == 0 {
		c.add("recovery.recovery-layer", "missing: --recovery-uri requires the layer to continue from")
	}
}

func (c *checker) post() {
	low := c.Post.MinNumUnits
	high := c.Post.MaxNumUnits
	if low == 0 || low > high {
		c.add("post.post-min-numunits", "%d, expected 1 to post-max-numunits, %d", low, high)
	}
	if n := c.Smeshing.Opts.NumUnits; c.Smeshing.Start && (n < low || n > high) {
		c.add("smeshing.smeshing-opts.smeshing-opts-numunits", "%d units, expected %d to %d on this network",
			n, low, high)
	}
	if c.Post.LabelsPerUnit == 0 {
		c.add("post.post-labels-per-unit", "0, expected 1 or more")
	}
	if c.Post.K2 == 0 || c.Post.K1 == 0 {
		c.add("post.post-k2", "k1 and k2 must be at least 1")
	}
	if s := c.Smeshing.Opts.Scrypt.N; s < 2 || s&(s-1) != 0 {
		c.add("smeshing.smeshing-opts.smeshing-opts-scrypt.n", "%d, expected a power of two", s)
	}
	if n := c.Smeshing.ProvingOpts.Nonces; n%post.NoncesPerGroup != 0 || n > post.NumNonces {
		c.add("smeshing.smeshing-proving-opts.smeshing-opts-proving-nonces", "%d, expected a multiple of %d up to %d",
			n, post.NoncesPerGroup, post.NumNonces)
	}
}

func (c *checker) epoch() time.Duration {
	return c.Main.LayerDuration * time.Duration(min(c.Main.LayersPerEpoch, 1<<24))
}

func (c *checker) poet() {
	epoch := c.epoch()
	gap := c.Poet.CycleGap
	shift := c.Poet.PhaseShift
	if gap >= epoch {
		c.add("poet.cycle-gap", "%v, but an epoch is only %v: no time is left for PoET rounds", gap, epoch)
	}
	if gap <= 0 {
		c.add("poet.cycle-gap", "%v, expected more than 0: identities need time between two PoET rounds", gap)
	}
	if shift < 0 || shift >= epoch {
		c.add("poet.phase-shift", "%v, expected 0 or more and less than an epoch, %v", shift, epoch)
	}
	if grace := c.Poet.GracePeriod; grace < 0 || grace >= gap && gap > 0 {
		c.add("poet.grace-period", "%v, expected 0 or more and less than the cycle gap, %v", grace, gap)
	}
	if c.Main.Standalone && len(c.Schedules().Usable()) == 0 {
		c.add("main.poet-servers", "empty, so identities cannot register; leave it out to run a PoET in this network")
	}
	for i, p := range c.Main.PoetServers {
		if !isPoetURL(p.Address) {
			c.add("main.poet-servers", "address %d is %q, expected a URL such as https://poet.example", i, p.Address)
		}
	}
}

// MaxIdentities is the most identities of a node.
const MaxIdentities = 100_000

// minServeBandwidth gives each of 100 peers a piece of its response before the peer's timeout.
const minServeBandwidth = 100_000

func (c *checker) smeshing() {
	if n := c.Smeshery.Identities; n < 0 || n == 0 && c.Smeshing.Start || n > MaxIdentities {
		c.add("smeshery.identities", "%d identities, expected 1 to %d, or 0 without smeshing", n, MaxIdentities)
	}
	coinbase := c.Smeshing.Coinbase
	if coinbase == "" {
		// The data directory of a whole standalone network has a wallet.
		if c.Smeshing.Start && (!c.Main.Standalone || len(c.Smeshery.Targets) > 0) {
			c.add("smeshing.smeshing-coinbase", "smeshing enabled but no coinbase account provided")
		}
		return
	}
	if _, err := address.Parse(c.Main.NetworkHRP, coinbase); err != nil {
		c.add("smeshing.smeshing-coinbase", "parse CoinbaseAccount address on start `%s`: %s", coinbase, err)
	}
}

// services are the API services that a listener may serve.
var services = []string{
	"smeshery", "smeshery_status", "global", "mesh", "transaction", "node", "activation", "admin", "smesher", "debug",
	"post", "postInfo",
	"activation_v2alpha1", "reward_v2alpha1", "network_v2alpha1", "node_v2alpha1", "layer_v2alpha1",
	"transaction_v2alpha1", "account_v2alpha1",
	"malfeasance_v2alpha1", "activation_stream_v2alpha1", "reward_stream_v2alpha1",
	"layer_stream_v2alpha1", "transaction_stream_v2alpha1",
	"malfeasance_stream_v2alpha1", "activation_v2beta1", "reward_v2beta1", "network_v2beta1", "node_v2beta1",
	"layer_v2beta1", "transaction_v2beta1",
	"account_v2beta1", "malfeasance_v2beta1", "activation_stream_v2beta1",
	"reward_stream_v2beta1", "layer_stream_v2beta1",
	"transaction_stream_v2beta1", "malfeasance_stream_v2beta1",
}

// maxPowDifficulty takes a CPU core some minutes per registration.
const maxPowDifficulty = 32

func (c *checker) listeners() {
	s := &c.Smeshery
	for path, text := range map[string]string{
		"api.grpc-public-listener":  c.API.PublicListener,
		"api.grpc-private-listener": c.API.PrivateListener, "api.grpc-post-listener": c.API.PostListener,
		"api.grpc-tls-listener": c.API.TLSListener, "api.grpc-json-listener": c.API.JSONListener,
		"smeshery.poet-listener": s.PoET.Listen, "smeshery.poet-config-listener": s.PoET.ListenConfig,
		"smeshery.poet-rpc-listener": s.PoET.ListenRPC, "smeshery.metrics-listener": s.MetricsListener,
		"smeshery.console-listener": s.Console.Listener, "smeshery.bootstrap-listener": s.BootstrapListener,
		"smeshery.storage-listener": s.StorageListener,
	} {
		if text != "" && !listenable(text) {
			c.add(path, "%q, expected an address such as 127.0.0.1:9092", text)
		}
	}
	if d := c.Smeshery.Limits.Request; d <= 0 {
		c.add("smeshery.request-timeout", "%s, expected more than 0", d)
	}
	if bits := c.Smeshery.PoET.PowDifficulty; bits > maxPowDifficulty {
		c.add("smeshery.poet-pow-difficulty", "%d bits, which cannot be solved in time; expected %d or less",
			bits, maxPowDifficulty)
	}
	for name, n := range map[string]int{
		"connections": s.Limits.Connections, "connections-per-address": s.Limits.PerAddress,
		"api-request-bytes":  s.PublicReceiveSize,
		"api-requests-bytes": int(s.Budget.Requests), "api-answers-bytes": int(s.Budget.Answers),
		"api-cores": s.Budget.Cores, "api-streams": int(s.Budget.Streams), "api-stream-ids": int(s.Budget.IDs),
	} {
		if n <= 0 {
			c.add("smeshery."+name, "%d, expected 1 or more", n)
		}
	}
	if s.RetainEpochs == 1 {
		c.add("smeshery.retain-epochs", "1, expected 2 or more, or 0 to retain all epochs")
	}
	if n := s.ServeBandwidth; n != 0 && n < minServeBandwidth {
		c.add("smeshery.serve-bandwidth", "%d bytes per second, expected %d or more, or 0 for no limit", n,
			minServeBandwidth)
	}
	if n := c.Smeshery.PoET.Registrations; n < 0 {
		c.add("smeshery.poet-registrations", "%d, expected 1 or more, or 0 for no limit", n)
	}
	for _, l := range []struct {
		name, path string
		services   []string
	}{
		{"public", "api.publicservices", c.API.PublicServices}, {
			"private", "api.privateservices", c.API.PrivateServices,
		},
		{"post", "api.postservices", c.API.PostServices}, {"tls", "api.grpc-tls-services", c.API.TLSServices},
	} {
		for i, name := range l.services {
			if !slices.Contains(services, name) {
				c.add(l.path, "unknown service %s", name)
			}
			if slices.Contains(l.services[:i], name) {
				c.add(l.path, "can't start more than one %s on %s grpc endpoint", name, l.name)
			}
		}
	}
}

// listenable reports whether text is an address with a port, by number or name.
func listenable(text string) bool {
	_, port, err := net.SplitHostPort(text)
	if err != nil || port == "" {
		return false
	}
	_, err = net.DefaultResolver.LookupPort(context.Background(), "tcp", port)
	return err == nil
}

// logLevel reports whether text is the name of a log level.
func logLevel(text string) bool {
	_, err := telemetry.ParseLevel(text)
	return err == nil
}

func (c *checker) logs() {
	for _, l := range c.section(logging) {
		if level := l.value.String(); l.path != "logging.log-encoder" && !logLevel(level) {
			c.add(l.path, "%q, expected debug, info, warn or error", level)
		}
	}
	if l := c.P2P.LogLevel; !logLevel(l) {
		c.add("p2p.loglevel", "%q, expected debug, info, warn or error", l)
	}
	if e := c.Logging.LogEncoder; e != "console" && e != "json" {
		c.add("logging.log-encoder", "%q, expected console or json", e)
	}
	if l := c.Smeshery.LogLevel; !logLevel(l) {
		c.add("smeshery.log-level", "%q, expected debug, info, warn or error", l)
	}
}
