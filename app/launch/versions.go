package launch

import (
	"context"
	"fmt"
	"math"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
)

// distantEpoch and later ones are how a configuration says "never".
const distantEpoch = 1_000_000

// useVersion1 schedules ATXs of version 1 for ever, and reports whether the settings had scheduled version 2.
// go-spacemesh v1.8 would otherwise switch in the epoch of its preset. It waits for peers with malfeasance of version 2
// from the first epoch of that version, so that epoch is named too: the last one whose first layer has a number.
func (n *Network) useVersion1() (replaced bool) {
	never := math.MaxUint32 / max(n.cfg.Main.LayersPerEpoch, 1)
	switches := uint32(2)
	if n.cfg.Preset == "" || n.cfg.Preset == network.MainnetName {
		switches = 45
	}
	for epoch, version := range n.cfg.Main.ATXVersions {
		if version != atx.Version1 && epoch < min(never, distantEpoch) {
			replaced = true
		}
	}
	n.cfg.Main.ATXVersions = config.Versions{switches: atx.Version1, max(never, switches+1): atx.Version2}
	return replaced
}

// continueVersions chooses the version of ATXs after a restart. A network that has used the draft of version 2 keeps
// it, because the data directories of its members have such ATXs.
func (n *Network) continueVersions() error {
	if !n.old.hasFinalATXs && n.Params.ATXVersionAt(n.old.epoch) != atx.Version1 {
		n.notef("The network keeps the draft of ATX version 2, so go-spacemesh v1.8 cannot join it. If the old " +
			"nodes ran v1.8, remove main.atx-versions from their configuration, and repeat the command.")
	} else if n.useVersion1() || n.old.hasFinalATXs {
		n.notef("The network continues with version 1 ATXs, because Smeshery implements only a draft of version 2.")
	}
	return n.resolve()
}

// readVersion finds out in which form the old network has published its last ATXs.
func (h *oldNetwork) readVersion(ctx context.Context, db *historyfile.Snapshot) error {
	newest, err := db.NewestATX(ctx)
	if err != nil || newest == nil {
		return err
	}
	h.hasFinalATXs = gospacemesh.IsFinal(newest)
	if h.hasFinalATXs || newest.Blob == nil {
		return nil
	}
	if message, _, err := newest.Decode(); err != nil || message.ID != newest.ID {
		return fmt.Errorf("ATX %v from epoch %d matches neither the version in main.atx-versions nor that of "+
			"go-spacemesh v1.8; %s", newest.ID, newest.PublishEpoch, describeNetwork)
	}
	return nil
}
