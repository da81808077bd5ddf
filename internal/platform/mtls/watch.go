package mtls

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// maxWatched bounds the series. All peers have a certificate of a configured CA.
const maxWatched = 256

// peerMemory is how long a certificate counts beside a renewed one. Peers may share a name, and the addresses
// of pods change, so a renewed peer cannot be told from another one.
const peerMemory = 24 * time.Hour

// inUse belongs to the process, so that no caller can load a certificate without having it watched.
var inUse = &watchlist{all: make(map[string]watched)}

// watchlist has certificates by the path of their file, or by the name of their peer.
type watchlist struct {
	mu  sync.Mutex
	all map[string]watched
}

type watched struct {
	cert         *x509.Certificate
	bundle, peer bool
	// key is the file of the certificate's key, if it is known.
	key string
	// shown is when a peer has last shown cert. renewed expires later, and was shown under its name since.
	shown   time.Time
	renewed *x509.Certificate
}

// Watch adds the files of a client that reads them for each connection to Metrics. Any of them may be empty. Load
// and LoadClient need no such call.
func (f Files) Watch() {
	files := map[string]watched{f.Cert: {key: f.Key}, f.CA: {bundle: true}}
	for path, w := range files {
		if w.cert, _ = Limiting(path, w.bundle); w.cert != nil { // the connection reports the error
			inUse.put(path, w)
		}
	}
}

// watchPeer covers post-services and operators, whose files are on other machines.
func watchPeer(state tls.ConnectionState) error {
	var ends []*x509.Certificate
	for _, chain := range state.VerifiedChains {
		ends = append(ends, slices.MinFunc(chain, byExpiry))
	}
	if len(ends) > 0 {
		leaf := state.PeerCertificates[0]
		name := cmp.Or(leaf.Subject.CommonName, strings.Join(leaf.DNSNames, ","))
		inUse.put(fmt.Sprintf("of the peer %.60s", name), watched{cert: slices.MaxFunc(ends, byExpiry), peer: true})
	}
	return nil
}

func (l *watchlist) put(name string, w watched) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w.shown = time.Now()
	old := l.all[name]
	recentlyShown := old.peer && time.Since(old.shown) < peerMemory
	// Several peers may share a name. The certificate that expires first counts as long as it is still being shown, and
	// the later one is only remembered as its renewal.
	if recentlyShown && byExpiry(old.cert, w.cert) < 0 {
		old.renewed = w.cert
		w = old
	}
	hasRoom := len(l.all) < maxWatched || l.all[name].peer
	if !w.peer || hasRoom {
		l.all[name] = w
	}
}

// current returns nil for an unknown name, and the last certificate of a file that cannot be read.
func (l *watchlist) current(name string) *x509.Certificate {
	l.mu.Lock()
	w := l.all[name]
	l.mu.Unlock()
	if w.renewed != nil && time.Since(w.shown) >= peerMemory {
		return w.renewed
	}
	if w.peer || w.cert == nil {
		return w.cert
	}
	cert, err := diskwatch.Run(context.Background(), name, time.Second,
		func(context.Context) (*x509.Certificate, error) {
			defer diskwatch.Call(name)()
			if w.key != "" { // a server continues with its old pair until both files match
				if _, err := textfile.KeyPair(name, w.key); err != nil {
					return nil, err
				}
			}
			return Limiting(name, w.bundle)
		})
	if err == nil {
		w.cert = cert
		l.put(name, w)
	}
	return w.cert
}

var remaining = prometheus.NewDesc("smeshery_process_certificate_remaining_seconds",
	"Time until a TLS certificate expires: a local file, or the earliest among the peers with this name.",
	[]string{"certificate"}, nil)

// Metrics returns a collector for all certificates that this process uses.
func Metrics() prometheus.Collector { return inUse }

// Describe implements prometheus.Collector.
func (*watchlist) Describe(out chan<- *prometheus.Desc) { out <- remaining }

// Collect implements prometheus.Collector.
func (l *watchlist) Collect(out chan<- prometheus.Metric) {
	for name, left := range l.remaining() {
		out <- prometheus.MustNewConstMetric(remaining, prometheus.GaugeValue, left.Seconds(), name)
	}
}

// expiryNotice is less than the 30 days at which cert-manager renews by default.
const expiryNotice = 28 * 24 * time.Hour

// Expiring returns a finding for each certificate of this process that has expired, or expires soon.
func Expiring() (found []health.Finding) {
	for name, left := range inUse.remaining() {
		symptom := " expires in {duration}"
		if left < 0 {
			symptom = " has expired"
		}
		if left < expiryNotice {
			found = append(found, health.Finding{
				Code: health.CertificateExpiring, Subject: "TLS certificate " + name + symptom, Value: left.Seconds(),
			})
		}
	}
	return found
}

// remaining returns the time until each certificate expires, by the end of its name.
func (l *watchlist) remaining() map[string]time.Duration {
	const maxName = 200 // it must fit into the subject of a problem
	l.mu.Lock()
	names := slices.Collect(maps.Keys(l.all))
	l.mu.Unlock()
	all := make(map[string]time.Duration)
	for _, name := range names {
		if c := l.current(name); c != nil {
			all[strings.ToValidUTF8(name[max(0, len(name)-maxName):], "")] = time.Until(c.NotAfter)
		}
	}
	return all
}
