package launch

import (
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
)

const (
	// DefaultHost is the host of a network on one machine.
	DefaultHost = "127.0.0.1"
	// MainPoET is the name of the PoET that each network has.
	MainPoET = "main"
	// SecondPoET is the name of the PoET on Services.SecondHost.
	SecondPoET = "second"
	// maxServices bounds the bootnodes, and the PoETs, whose ports end before the port of the bootstrap server.
	maxServices = 10
)

// Ports on one machine. In Kubernetes each server has its own address, and the servers of HTTP have chartPort.
const (
	bootnodePort  = 7513
	poetPort      = 10010
	bootstrapPort = 10020
	certifierPort = 10030
	chartPort     = 8080
)

// Services are what a network needs beside its nodes. Addresses that are empty follow from Host or Release.
type Services struct {
	// Host runs all services; the default is DefaultHost. Release is the name of a Helm release that runs them
	// instead, for nodes in the same namespace.
	Host, Release string
	// SecondHost runs one more bootnode, PoET and bootstrap server, so that either machine can be lost.
	SecondHost string
	// Bootnodes are HOST:PORT; an empty one has the default address. There is at least one.
	Bootnodes []string
	// PoETs need not include MainPoET.
	PoETs []PoET
	// Certifier is implied by CertifierURL.
	Certifier                                 bool
	CertifierURL, BootstrapURL, CheckpointURL string
	// Private lets nodes use private addresses. It is implied by Release, and by a bootnode with such an address.
	Private bool
}

// PoET is a PoET of the network. Times that are zero are taken from the network.
type PoET struct {
	Name, URL            string
	PhaseShift, CycleGap time.Duration
}

// services are complete Services, with keys.
type services struct {
	Services
	// network has the times of the default schedule.
	network      config.Poet
	bootnodeKeys []peer.HostKey
	poetKeys     []ed25519.PrivateKey
	certifierKey ed25519.PrivateKey
	bootstrapKey ed25519.PrivateKey
	// mirrors has the URL of the bootstrap server on SecondHost.
	mirrors []string
	// public: a bootnode has an address that untrusted peers may be able to reach.
	public bool
}

var (
	poetName = regexp.MustCompile(`^[a-z]([a-z0-9-]{0,13}[a-z0-9])?$`)
	hostName = regexp.MustCompile(`^(?i:[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.|$))+$`)
)

func checkServiceFlags(o *Options) error {
	s := &o.Services
	switch {
	case s.Host != "" && s.Release != "":
		return errors.New("--host and --release are mutually exclusive")
	case s.Release != "" && !config.ValidNetworkName(s.Release):
		return fmt.Errorf("--release: %q, expected a Helm release name", s.Release)
	case s.Host != "" && !validHost(s.Host):
		return fmt.Errorf("--host: %q, expected a host name or an IP address, without a port", s.Host)
	case s.SecondHost != "" && !validHost(s.SecondHost):
		return fmt.Errorf("--second-host: %q, expected a host name or an IP address, without a port", s.SecondHost)
	case s.SecondHost != "" && o.GoSpacemesh:
		return errors.New("--second-host: go-spacemesh supports only one bootstrap server; use --bootnode and --poet")
	case o.Checkpoint == "" && s.CheckpointURL != "":
		return errors.New("--checkpoint-url requires --from-checkpoint")
	}
	return nil
}

func newServices(o *Options, cfg *config.Config) (*services, error) {
	if err := checkServiceFlags(o); err != nil {
		return nil, err
	}
	s := &services{Services: o.Services, network: cfg.Poet, bootstrapKey: ed25519.NewKeyFromSeed(seed()[:])}
	s.Host = cmp.Or(s.Host, DefaultHost)
	s.Private = s.Private || s.Release != ""
	s.BootstrapURL = cmp.Or(strings.TrimSuffix(s.BootstrapURL, "/"), s.url("bootstrap-api", bootstrapPort, chartPort))
	if o.Checkpoint != "" {
		s.CheckpointURL = cmp.Or(s.CheckpointURL, s.BootstrapURL+"/"+CheckpointFile)
	}
	s.Certifier = s.Certifier || s.CertifierURL != ""
	if s.Certifier {
		s.CertifierURL = cmp.Or(s.CertifierURL, s.url("certifier", certifierPort, chartPort))
		s.certifierKey = ed25519.NewKeyFromSeed(seed()[:])
	}
	if len(s.Bootnodes) == 0 {
		s.Bootnodes = []string{""}
	}
	s.addSecondHost()
	return s, errors.Join(s.completeBootnodes(), s.completePoETs(), checkURL("--bootstrap-url", s.BootstrapURL),
		checkURL("--certifier-url", s.CertifierURL), checkURL("--checkpoint-url", s.CheckpointURL), s.checkPorts())
}

// addSecondHost makes the last bootnode and the last PoET run on the second machine. Its ports differ from those of the
// first, so that both can be tried on one machine.
func (s *services) addSecondHost() {
	if s.SecondHost == "" {
		return
	}
	at := func(port int) string { return net.JoinHostPort(s.SecondHost, strconv.Itoa(port)) }
	s.Bootnodes = append(slices.Clip(s.Bootnodes), at(bootnodePort+len(s.Bootnodes)))
	s.PoETs = append(slices.Clip(s.PoETs), PoET{Name: SecondPoET, URL: "http://" + at(poetPort+len(s.PoETs)+1)})
	s.mirrors = []string{"http://" + at(bootstrapPort+1)}
}

// withoutSecond returns how many of the bootnodes, or of the PoETs, are not on the second machine.
func (s *services) withoutSecond(count int) int { return count - len(s.mirrors) }

// checkPorts fails if two services would listen on one port. A URL with a path or without a port is the address of a
// proxy.
func (s *services) checkPorts() error {
	used := slices.Clone(s.Bootnodes)
	urls := append([]string{s.BootstrapURL, s.CertifierURL}, s.mirrors...)
	for _, p := range s.PoETs {
		urls = append(urls, p.URL)
	}
	for _, text := range urls {
		u, err := url.Parse(text)
		isHostAndPort := err == nil && u.Port() != "" && u.Path == ""
		if isHostAndPort {
			if slices.Contains(used, u.Host) {
				return fmt.Errorf("two services have the address %s", u.Host)
			}
			used = append(used, u.Host)
		}
	}
	return nil
}

func seed() *[32]byte {
	s := new([32]byte)
	_, _ = rand.Read(s[:]) // never fails
	return s
}

func validHost(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return !ip.IsUnspecified() && !ip.IsMulticast() && ip.Zone() == ""
	}
	// Digits and dots alone are a mistyped IP address.
	return len(host) <= 253 && hostName.MatchString(host) && strings.Trim(host, "0123456789.") != ""
}

func validPort(port string) bool {
	n, err := strconv.ParseUint(port, 10, 16)
	return err == nil && n > 0
}

func checkURL(flag, text string) error {
	switch u, err := url.Parse(text); {
	case text == "":
	case err != nil, !validHost(u.Hostname()), u.Port() != "" && !validPort(u.Port()),
		u.Scheme != "http" && u.Scheme != "https":
		return fmt.Errorf("%s: %q, expected a URL such as https://example.org", flag, text)
	case strings.Contains(text, "#"), flag != "--checkpoint-url" && strings.Contains(text, "?"):
		return fmt.Errorf("%s: %q, expected a URL without ? and #, because nodes append a path", flag, text)
	}
	return nil
}

// address returns the default HOST:PORT of a service.
func (s *services) address(service string, port, inChart int) string {
	if s.Release != "" {
		return fmt.Sprintf("%s-%s:%d", s.Release, service, inChart)
	}
	return net.JoinHostPort(s.Host, strconv.Itoa(port))
}

func (s *services) url(service string, port, inChart int) string {
	return "http://" + s.address(service, port, inChart)
}

// servesCheckpoint reports whether the network has a checkpoint, and nodes get it from the bootstrap server.
func (s *services) servesCheckpoint() bool {
	return s.CheckpointURL == s.BootstrapURL+"/"+CheckpointFile
}

func bootnodeName(i int) string { return "bootnode-" + strconv.Itoa(i) }

// completeBootnodes gives each bootnode an address and a key, and finds out whether the network is public.
func (s *services) completeBootnodes() error {
	s.Bootnodes = slices.Clone(s.Bootnodes)
	if len(s.Bootnodes) > maxServices {
		return fmt.Errorf("%d bootnodes, expected at most %d", len(s.Bootnodes), maxServices)
	}
	for i := range s.Bootnodes {
		text := cmp.Or(s.Bootnodes[i], s.address(bootnodeName(i), bootnodePort+i, bootnodePort))
		host, port, _ := net.SplitHostPort(text) // both are empty after an error
		if !validPort(port) || !validHost(host) {
			return fmt.Errorf("--bootnode: %q, expected HOST:PORT, such as boot.example:%d", text, bootnodePort)
		}
		if slices.Contains(s.Bootnodes[:i], text) {
			return fmt.Errorf("two bootnodes have the address %s", text)
		}
		ip, _ := netip.ParseAddr(host) // it is invalid for a name
		hasPrivateIP := ip.IsLoopback() || ip.IsPrivate() || carrierNAT.Contains(ip)
		inCluster := s.Release != "" && s.Bootnodes[i] == ""
		private := host == "localhost" || hasPrivateIP || inCluster
		s.Private = s.Private || private
		s.public = s.public || !private
		s.Bootnodes[i] = text
		s.bootnodeKeys = append(s.bootnodeKeys, peer.NewHostKey(*seed()))
	}
	return nil
}

// carrierNAT has the addresses of carrier-grade NAT and of many VPNs, which nodes treat as private.
var carrierNAT = netip.MustParsePrefix("100.64.0.0/10")

func (s *services) loopback() bool { return strings.HasPrefix(s.Bootnodes[0], DefaultHost+":") }

// multiaddress returns the multiaddress of a bootnode, without its peer id.
func (s *services) multiaddress(i int) string {
	host, port, _ := net.SplitHostPort(s.Bootnodes[i])
	protocol := "dns4"
	if ip, err := netip.ParseAddr(host); err == nil {
		protocol = "ip6"
		if ip.Is4() {
			protocol = "ip4"
		}
	}
	return fmt.Sprintf("/%s/%s/tcp/%s", protocol, host, port)
}

// completePoETs makes MainPoET the first one.
func (s *services) completePoETs() error {
	all := []PoET{{Name: MainPoET}}
	for i, p := range s.PoETs {
		switch {
		case !poetName.MatchString(p.Name):
			return fmt.Errorf("--poet: the name is %q, expected up to 15 lower-case letters, digits and -", p.Name)
		case slices.ContainsFunc(s.PoETs[:i], func(other PoET) bool { return other.Name == p.Name }):
			return fmt.Errorf("--poet: two PoETs have the name %s", p.Name)
		case p.Name != MainPoET:
			all = append(all, p)
		case p.PhaseShift != 0 || p.CycleGap != 0:
			return fmt.Errorf("--poet: %s uses the network's timing; set it with --phase-shift and --cycle-gap",
				MainPoET)
		default:
			all[0] = p
		}
	}
	s.PoETs = all
	if len(all) > maxServices {
		return fmt.Errorf("%d PoETs, expected at most %d", len(all), maxServices)
	}
	for i := range all {
		p := &all[i]
		p.URL = cmp.Or(strings.TrimSuffix(p.URL, "/"), s.url("poet-"+p.Name, poetPort+i, poetPort))
		p.PhaseShift = cmp.Or(p.PhaseShift, s.network.PhaseShift)
		p.CycleGap = cmp.Or(p.CycleGap, s.network.CycleGap)
		if slices.ContainsFunc(all[:i], func(other PoET) bool { return other.URL == p.URL }) {
			return fmt.Errorf("--poet: two PoETs have the address %s", p.URL)
		}
		if err := checkURL("--poet", p.URL); err != nil {
			return err
		}
		s.poetKeys = append(s.poetKeys, ed25519.NewKeyFromSeed(seed()[:]))
	}
	return nil
}

// grace returns the grace period for a PoET, as nodes complete it.
func (s *services) grace(p *PoET) time.Duration {
	if p.CycleGap == s.network.CycleGap {
		return s.network.GracePeriod
	}
	return min(s.network.GracePeriod, p.CycleGap/2)
}

// phases groups the PoETs by their times. Each group is named after its first PoET, and the first is the default one.
func (s *services) phases() (all config.PoetSchedules) {
	for i, p := range s.PoETs {
		at := slices.IndexFunc(all, func(other config.PoetSchedule) bool {
			return other.PhaseShift == p.PhaseShift && other.CycleGap == p.CycleGap
		})
		if at < 0 {
			at = len(all)
			all = append(all, config.PoetSchedule{
				Name: p.Name, PhaseShift: p.PhaseShift, CycleGap: p.CycleGap, GracePeriod: s.grace(&p),
			})
		}
		all[at].PoetServers = append(all[at].PoetServers, config.PoetServer{
			Address: p.URL, Pubkey: config.Base64(s.poetKeys[i].Public().(ed25519.PublicKey)),
		})
	}
	return all
}

// schedules are the phases beside the default one.
func (s *services) schedules() config.PoetSchedules { return s.phases()[1:] }

// configure replaces the services of the preset, or of the old network.
func (s *services) configure(c *config.Config) {
	c.Main.PoetServers = s.phases()[0].PoetServers
	c.P2P.Bootnodes = nil
	c.Smeshery.BootstrapMirrors = s.mirrors
	c.Bootstrap.URL = bootstrap.WithKey(s.BootstrapURL, s.bootstrapKey.Public().(ed25519.PublicKey))
	for i, key := range s.bootnodeKeys {
		c.P2P.Bootnodes = append(c.P2P.Bootnodes, s.multiaddress(i)+"/p2p/"+key.ID().String())
	}
	// go-spacemesh publishes no ATX until so many peers have listed their malfeasance proofs (spec 08 §8.7), and a
	// young network may have fewer nodes than the default.
	if !c.IsSet(config.MinSyncPeersPath) {
		c.Syncer.MalfeasanceSync.MinSyncPeers = 1
	}
	s.Private = s.Private || c.P2P.PrivateNetwork
	if s.Private {
		c.P2P.PrivateNetwork = true
		c.P2P.DisableNATPort = true
	}
}
