package differential_test

import (
	"math"
	"strconv"
	"testing"
	"time"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

type section = map[string]any

// settings returns the configuration of a node. Both programs read the same format.
func (w *world) settings(t *testing.T, n *node, peers []*node) section {
	s := w.rules()
	s["p2p"] = section{
		"listen": []string{n.listen}, "direct": many(len(peers), func(i int) string { return peers[i].multiaddr() }),
		"min-peers": 1, "low-peers": 900, "high-peers": 1000, "bootnodes": []string{},
		"p2p-private-network": true, "disable-natport": true, "disable-dht": true,
	}
	s["api"] = section{
		"grpc-public-listener": porttest.Reserve(t), "grpc-private-listener": n.private,
		"grpc-post-listener": porttest.Reserve(t), "grpc-json-listener": n.api, "grpc-tls-listener": "",
	}
	s["smeshing"] = section{
		"smeshing-start": false, "smeshing-coinbase": address.Text(w.params.HRP, wire.Address{23: 1}),
		"smeshing-verifying-opts": section{"smeshing-opts-verifying-disable": true},
	}
	s["time"] = section{"peersync": section{"disable": true}}
	s["bootstrap"] = section{"bootstrap-url": w.bootstrap}
	s["fetch"] = section{"request-timeout": "25s", "maxretriesforrequest": 20}
	s["syncer"] = section{
		"interval": "2s", "gossipduration": "1ms", "out-of-sync-threshold": perEpoch, "disable-mesh-agreement": true,
		"tallyvotesfrequency": 0, // as on mainnet; otherwise go-spacemesh skips layers, and never becomes synced
		"atx-sync":            section{"epoch-info-request-interval": "1m", "epoch-info-peers": 3},
	}
	if n.upstream {
		s["logging"] = section{"proposalListener": "debug", "blockCert": "debug", "blockHandler": "debug"}
	} else {
		s["smeshery"] = section{"metrics-listener": "127.0.0.1:0", "console-listener": "", "log-level": "debug"}
	}
	return s
}

// rules returns the settings that all nodes must share.
func (w *world) rules() section {
	accounts := section{}
	for _, owner := range owners() {
		for _, a := range []account{owner.wallet, owner.unspawned, owner.vesting} {
			accounts[address.Text(w.params.HRP, a.address())] = balance
		}
	}
	hare := func(enable bool) section {
		return section{
			"enable": enable, "committee": committee, "leaders": committee, "iterations-limit": 2,
			"preround-delay": (layerTime / 2).String(), "round-duration": (layerTime / 20).String(),
			"enable-layer": 0, "disable-layer": uint32(math.MaxUint32),
		}
	}
	main := section{
		"layers-per-epoch": perEpoch, "layer-duration": layerTime.String(), "layer-average-size": layerSize,
		"tick-size": tickSize,
	}
	hare3, hare4 := hare(!w.drafts), hare(w.drafts)
	if w.drafts {
		main["atx-versions"], hare3["disable-layer"], hare4["enable-layer"] = section{strconv.Itoa(firstV2): 2}, 1, 1
	}
	return section{
		"preset": "fastnet", "main": main, "hare3": hare3, "hare4": hare4,
		"genesis": section{"genesis-time": w.params.Genesis.Time.Format(time.RFC3339), "accounts": accounts},
		"post":    section{"post-min-numunits": 1, "post-max-numunits": maxUnits},
		"beacon":  section{"beacon-rounds-number": 0},
		"tortoise": section{
			"tortoise-hdist": w.hdist, "tortoise-window-size": window, "tortoise-max-exceptions": maxExceptions,
		},
		"certificate":      section{"committee-size": committee},
		"hare-eligibility": section{"eligibility-confidence-param": confidence},
	}
}
