package simulation

import (
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// syncThreshold is the number of layers behind from which on a node does not take part.
	syncThreshold = 3
	// syncAhead is the number of layers whose ballots are fetched before they are processed.
	syncAhead = 8
	// reviewLayers is the number of undecided layers that are listed again at a time.
	reviewLayers = 64
)

// tickSync completes the data of the node as services/gossip does (spec 08 §8, §9).
func (n *node) tickSync() {
	before := n.progress()
	if !n.resumed && before.Processed > n.net.genesis && before.Processed+2 >= before.Current {
		n.sync.Resume() // it was down for a short time only
	}
	n.resumed = true
	n.sync.BeforeRun(before)
	ok := n.syncData(before)
	n.sync.AfterRun(n.now(), ok, n.progress())
	n.set(&n.onSync, n.now().Add(n.net.params.LayerDuration/2))
}

func (n *node) progress() catchup.Progress {
	n.complete = max(n.complete, n.mesh.Processed())
	return catchup.Progress{
		Current: n.layer(), LastSynced: n.complete,
		Processed: n.mesh.Processed(), Verified: max(n.tortoise.Verified(), n.net.genesis),
	}
}

// syncData completes ATXs, malfeasance proofs, ballots and layers, in this order. It returns false
// without peers.
func (n *node) syncData(p catchup.Progress) bool {
	peers := n.peers(nil)
	if len(peers) == 0 {
		return false
	}
	for target := n.net.params.Epoch(max(p.Processed, n.net.genesis+1)); target <= n.net.params.Epoch(p.Current)+
		1; target++ {
		for _, from := range peers {
			for _, r := range from.db.atxs[target] {
				n.storeATX(r.activation)
			}
		}
	}
	for _, from := range peers {
		for id, known := range from.db.malicious {
			if _, stored := n.db.malicious[id]; !stored {
				n.convict(n.malfeasance().ValidateSync(known.raw, id))
			}
		}
	}
	n.sync.SetATXSynced()
	for n.complete+1 < p.Current {
		end := min(n.complete+syncAhead, p.Current-1)
		for layer := n.complete + 1; layer <= end; layer++ {
			n.completeLayer(layer, peers)
		}
		n.complete = end
		n.processMissed(p.Current)
	}
	n.processMissed(p.Current)
	n.compareMesh(peers)
	if n.sync.Sync() == catchup.Synced {
		for after, last := n.review.Next(p); after < last; after++ {
			n.completeLayer(after+1, peers)
		}
	}
	return true
}

// completeLayer fetches the ballots of a layer that peers have.
func (n *node) completeLayer(layer wire.LayerID, peers []*node) {
	for _, from := range peers {
		for _, b := range from.db.voted[layer] {
			if id := b.ID(); n.db.ballots[id] == nil {
				n.fetchBallot(from, id)
			}
		}
	}
}

// processMissed processes the complete layers. While the node takes part, it does so itself: only what
// it left undone for more than zdist layers is repeated. Recent layers that are not in the state get the
// certificates of peers (spec 08 §8.6).
func (n *node) processMissed(current wire.LayerID) {
	zdist, hdist := n.net.params.Tortoise.Zdist, n.net.params.Tortoise.Hdist
	synced, processed := n.sync.Sync() == catchup.Synced, n.mesh.Processed()
	for layer := max(min(processed, n.db.ledger.last), n.net.genesis) + 1; layer <= n.complete; layer++ {
		age := uint32(current - layer)
		if certified := age < hdist && n.adoptCertificate(layer); !certified {
			if layer <= processed {
				continue
			}
			if synced && age <= zdist {
				return // hare may still decide it
			}
		}
		processed = max(processed, layer)
		n.processOne(processed)
	}
}

// adoptCertificate adopts a peer's certificate for a layer without an output (spec 06 §11.7).
func (n *node) adoptCertificate(layer wire.LayerID) bool {
	if len(n.db.layer(layer).outputs) > 0 {
		return false
	}
	for _, p := range n.peers(nil) {
		certified := p.db.certified(layer)
		if certified == nil {
			continue
		}
		save, err := n.certifier.OnCertificate(layer, certified.Certificate, n.rows)
		if n.saveCertificate(save, err); save == nil {
			n.net.log(n, "certificate of %v for layer %v not adopted: %v", p, layer, err)
			continue
		}
		if !wire.IsZero(certified.Block) {
			n.fetchBlock(p, certified.Block)
		}
		n.tortoise.OnHareOutput(layer, certified.Block)
		return true
	}
	return false
}

// compareMesh imports the ballots of peers whose mesh differs, from the fork on (spec 08 §9).
func (n *node) compareMesh(peers []*node) {
	layer := n.mesh.Processed() - 1
	own, ok := n.db.aggregated(layer)
	if n.sync.Sync() != catchup.Synced || layer <= n.net.genesis || !ok {
		return
	}
	used := make(map[peer.ID]struct{})
	for _, p := range peers {
		hash, _ := p.db.aggregated(layer)
		if !n.forks.Worth(n.now(), layer, own, catchup.Opinion{Peer: p.name(), Hash: hash}, used) {
			continue
		}
		fork, err := n.findFork(p, layer, hash)
		n.net.log(n, "mesh of node %d differs in layer %v: fork %v, error %v", p.number, layer, fork, err)
		if err != nil {
			continue
		}
		for l := fork + 1; l <= n.complete; l++ {
			n.completeLayer(l, []*node{p})
		}
		used[p.name()] = struct{}{}
		n.forks.Resynced(n.now(), layer, hash)
	}
	n.forks.ClearAgreements()
	n.forks.Purge(n.now().Add(-syncAhead*n.net.params.LayerDuration), nil)
}

func (n *node) findFork(p *node, layer wire.LayerID, hash wire.Hash32) (wire.LayerID, error) {
	search := n.forks.Search(p.name(), layer, hash, hashes{n.db})
	for {
		request, ok := search.Next()
		if !ok {
			return search.Fork()
		}
		layers, err := fetch.MeshHashLayers(request)
		n.net.check(err == nil, n, "request for hashes: %v", err)
		theirs := make([]wire.Hash32, len(layers))
		for i, l := range layers {
			theirs[i], _ = p.db.aggregated(l)
		}
		search.Receive(n.now(), theirs)
	}
}

// hashes are the aggregated hashes of a node (catchup.Hashes).
type hashes struct{ *tables }

// Hash implements catchup.Hashes.
func (h hashes) Hash(layer wire.LayerID) (wire.Hash32, bool) { return h.aggregated(layer) }
