package p2p

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

const (
	// BlockFile lists the peers that are disconnected, and neither dialled nor accepted.
	BlockFile = "blocked-peers"
	// blockInterval is the time between checks whether the file changed.
	blockInterval = time.Second
)

// blocklist has the peers of BlockFile.
type blocklist struct {
	path string
	log  *slog.Logger
	// modified and size identify the version that was read last.
	modified time.Time
	size     int64

	mu    sync.RWMutex
	peers map[libpeer.ID]bool
}

func newBlocklist(dir string, log *slog.Logger) *blocklist {
	b := &blocklist{path: filepath.Join(dir, BlockFile), log: log}
	b.reload()
	return b
}

func (b *blocklist) contains(p libpeer.ID) bool {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.peers[p]
}

// reload reads the file if it changed, and returns who is blocked now and who no longer.
func (b *blocklist) reload() (blocked, allowed []libpeer.ID) {
	var (
		modified time.Time
		size     int64
	)
	if info, err := os.Stat(b.path); err == nil {
		modified = info.ModTime()
		size = info.Size()
	}
	if modified.Equal(b.modified) && size == b.size {
		return nil, nil
	}
	b.modified = modified
	b.size = size
	raw, err := textfile.Read(b.path, textfile.Large)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		b.log.Warn("blocked peers not available", "err", err)
		return nil, nil
	}
	peers, err := parseBlocked(string(raw))
	if err != nil {
		b.log.Warn("blocked peers not complete", "file", b.path, "err", err)
	}
	b.log.Info("blocked peers changed", "peers", len(peers))
	b.mu.Lock()
	defer b.mu.Unlock()
	blocked = missing(peers, b.peers)
	allowed = missing(b.peers, peers)
	b.peers = peers
	return blocked, allowed
}

// missing returns the peers that are not among others.
func missing(peers, others map[libpeer.ID]bool) (out []libpeer.ID) {
	for p := range peers {
		if !others[p] {
			out = append(out, p)
		}
	}
	return out
}

// parseBlocked reads a peer id from each line; # starts a comment. The other peers are
// returned also if an id is invalid.
func parseBlocked(text string) (peers map[libpeer.ID]bool, err error) {
	peers = make(map[libpeer.ID]bool)
	number := 0
	for line := range strings.Lines(text) {
		number++
		id, _, _ := strings.Cut(line, "#")
		if id = strings.TrimSpace(id); id == "" {
			continue
		}
		p, invalid := libpeer.Decode(id)
		if invalid != nil {
			err = errors.Join(err, fmt.Errorf("line %d: peer id %q: %w", number, id, invalid))
			continue
		}
		peers[p] = true
	}
	return peers, err
}

// reloadBlocked applies changes of the file, and returns the peers that are no longer blocked. It keeps the addresses
// of blocked peers, which libp2p would forget, so that they can be dialled later.
func (h *Host) reloadBlocked() (allowed []libpeer.AddrInfo) {
	blocked, unblocked := h.gate.blocked.reload()
	addresses := h.libp2p.Peerstore()
	for _, p := range blocked {
		addresses.AddAddrs(p, addresses.Addrs(p), peerstore.PermanentAddrTTL)
	}
	for _, p := range unblocked {
		addresses.UpdateAddrs(p, peerstore.PermanentAddrTTL, peerstore.RecentlyConnectedAddrTTL)
		allowed = append(allowed, addresses.PeerInfo(p))
	}
	return allowed
}

// enforceBlocked disconnects blocked peers until ctx ends, and dials those that are no longer
// blocked: a network that was divided is whole again at once.
func (h *Host) enforceBlocked(ctx context.Context, start func(func(context.Context))) {
	every(ctx, blockInterval, func() {
		if allowed := h.reloadBlocked(); len(allowed) > 0 {
			const firstAttempt = 1
			start(func(ctx context.Context) { h.dial(ctx, firstAttempt, allowed...) })
		}
		for _, p := range h.libp2p.Network().Peers() { // also one that connected during the change
			if h.gate.blocked.contains(p) {
				h.disconnect(p, "blocked")
			}
		}
		h.countStreams()
	})
}
