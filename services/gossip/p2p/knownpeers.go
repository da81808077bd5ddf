package p2p

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/peer"
)

const (
	peersFile = "connected.txt"
	// savePeersInterval is the time between writes of the connected peers.
	savePeersInterval = 30 * time.Minute
)

// loadPeers returns the peers that were connected in the last run (spec 08 §2.9). They are
// not needed: without them, bootnodes are dialled.
func (h *Host) loadPeers() []libpeer.AddrInfo {
	if h.cfg.Bootnode || h.cfg.ForceDHTServer {
		return nil
	}
	raw, err := os.ReadFile(filepath.Join(h.cfg.Dir, peersFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var known []peer.KnownPeer
	if err == nil {
		known, err = peer.ParsePeersFile(raw)
	}
	if err != nil {
		h.log.Warn("peers of the last run not available", "err", err)
	}
	var out []libpeer.AddrInfo
	for _, k := range known {
		if addresses, err := multiaddrs(k.Addrs); err == nil {
			out = append(out, libpeer.AddrInfo{ID: libpeer.ID(k.ID), Addrs: addresses})
		}
	}
	return out
}

// storePeers writes the connected peers for the next run.
func (h *Host) storePeers() {
	if h.cfg.Bootnode {
		return
	}
	var known []peer.KnownPeer
	for _, p := range h.libp2p.Network().Peers() {
		k := peer.KnownPeer{ID: peer.ID(p)}
		for _, a := range h.libp2p.Peerstore().Addrs(p) {
			k.Addrs = append(k.Addrs, a.String())
		}
		known = append(known, k)
	}
	if len(known) == 0 {
		return
	}
	raw, err := peer.EncodePeersFile(known)
	if err == nil {
		err = atomicfile.Replace(filepath.Join(h.cfg.Dir, peersFile), raw, 0o600)
	}
	if err != nil {
		h.log.Warn("connected peers not stored", "err", err)
	}
}
