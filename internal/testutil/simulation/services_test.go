package simulation

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// serverKey is the key of the bootstrap servers.
var serverKey = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

// serverHosts are the names of the first two nodes, which have a PoET and a bootstrap server each.
var serverHosts = []string{"first", "second"}

var errUnreachable = errors.New("no route to host")

// bootstrapSettings returns the servers of a network without a beacon protocol.
func (n *node) bootstrapSettings() (settings.Bootstrap, settings.Trust) {
	if n.net.params.Beacon.RoundsNumber > 0 || n.ignoresServers {
		return settings.Bootstrap{}, settings.Trust{}
	}
	url := bootstrap.WithKey("http://"+serverHosts[0], serverKey.Public().(ed25519.PublicKey))
	mirrors := []string{"http://" + serverHosts[1]}
	return settings.Bootstrap{URL: url}, settings.Trust{BootstrapMirrors: mirrors, TrustedLayer: n.trustedLayer}
}

// servers returns the nodes whose services the process reaches. The network's lock is held.
func (p *process) servers() []*node {
	return slices.DeleteFunc(slices.Clone(p.net.nodes[:len(serverHosts)]), func(n *node) bool {
		return p.net.launched && (!n.online() || n.part != p.part)
	})
}

// RoundTrip implements http.RoundTripper with the bootstrap servers.
func (p *process) RoundTrip(r *http.Request) (*http.Response, error) {
	unlock := p.net.lock()
	server := p.net.nodes[slices.Index(serverHosts, r.URL.Host)]
	isReachable := slices.Contains(p.servers(), server)
	unlock()
	if !isReachable {
		return nil, errUnreachable
	}
	reply := httptest.NewRecorder()
	server.serveDocument(reply, path.Base(r.URL.Path))
	return reply.Result(), nil
}

func (n *node) serveDocument(reply http.ResponseWriter, name string) {
	w := n.net
	current := w.calendar.LayerAt(n.now())
	if last, ok := bootstrap.ParseHistoryName(name); ok {
		must(reply.Write(codec.MustEncode(n.history(last))))
		return
	}
	if name == bootstrap.TrustedLayerName {
		settled := must(n.tables.LastSettled(w.t.Context()))
		trusted := n.hashed(settled - min(settled, wire.LayerID(w.window())+1))
		must(reply.Write(bootstrap.SignTrustedLayer(serverKey, trusted, w.params.Epoch(current))))
		return
	}
	newest := w.params.Epoch(current + wire.LayerID(w.epoch()/4))
	for epoch := w.params.Epoch(current) - 1; epoch <= newest; epoch++ {
		if name == bootstrap.Name(epoch, bootstrap.BeaconOnly) {
			document := bootstrap.Writer{
				Epoch: epoch, Kind: bootstrap.BeaconOnly, Key: serverKey,
				Beacon: bootstrap.DeriveBeacon(serverKey, epoch),
			}
			must(0, document.Write(reply, func(func(wire.ATXID, error) bool) {}))
			return
		}
	}
	reply.WriteHeader(http.StatusNotFound)
}

func (n *node) hashed(layer wire.LayerID) bootstrap.TrustedLayer {
	return bootstrap.TrustedLayer{Layer: layer, Hash: n.aggregated(layer)}
}

// history returns the page that ends with a layer.
func (n *node) history(last wire.LayerID) *tortoise.History {
	ctx := n.net.t.Context()
	after := bootstrap.HistoryAfter(last, n.net.genesis)
	valid := make(map[wire.BlockID]bool)
	for _, v := range must(n.tables.ValidityFrom(ctx, after)) {
		valid[v.Block] = v.Valid
	}
	page := &tortoise.History{After: after, Last: last, Before: n.aggregated(after)}
	for _, b := range must(n.state.BlocksBetween(ctx, after+1, last)) {
		if valid[b.ID] {
			page.Blocks = append(page.Blocks, b.Vote())
		}
	}
	return page
}

// registration is an identity's place in a round of the PoETs.
type registration struct {
	publish wire.EpochID
	poets   []*node
}

// followPoETs publishes and registers as the calendar and the PoETs allow. A PoST proof takes no time.
func (p *process) followPoETs(i *identity) {
	calendar := atx.CalendarOf(&p.net.params)
	now := p.now()
	reachable := p.servers()
	r := &i.registration
	hasProof := slices.ContainsFunc(reachable, func(poet *node) bool { return slices.Contains(r.poets, poet) })
	switch {
	case r.publish == 0:
	case now.After(calendar.ProofDeadline(r.publish)):
		*r = registration{}
	case hasProof && !now.Before(calendar.RoundEnds(r.publish)):
		p.publishATX(i, r.publish)
		*r = registration{}
	}
	plan := calendar.PlanChallenge(now, &i.published)
	if !plan.Wait && cmp.Or(r.publish, plan.Publish) == plan.Publish {
		r.publish = plan.Publish
		r.poets = append(r.poets, reachable...)
	}
}
