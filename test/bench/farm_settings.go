package bench

import (
	"time"

	"github.com/smeshery/smeshery/pkg/network"
)

const (
	// farmLayersPerEpoch has a layer for the ATXs, a quiet one, and one for the registrations.
	farmLayersPerEpoch = 3
	// farmUnits is the size of each identity's PoST data.
	farmUnits = 2
	// farmNonces is the number of nonces in a pass. It is the smallest, and fastnet's.
	farmNonces = 16
	// datasetIdentities is the size of a farm from which on RandomX's dataset saves its prover more time than it takes
	// to build.
	datasetIdentities = 1000
)

// poetRound returns for how long the PoET works in each epoch. It needs a core for that time.
func (s farmSetup) poetRound() time.Duration { return min(s.layer/3, 10*time.Second) }

// preparation returns the time before the genesis that a farm needs for its data, a dataset and its initial proofs.
// The rest of that work is done in the first half of epoch 0.
func (s farmSetup) preparation() time.Duration {
	const eachIdentity, dataset = 50 * time.Millisecond, 40 * time.Second
	needed := time.Duration(s.identities) * eachIdentity
	if s.usesDataset() {
		needed += dataset
	}
	return max(needed-s.epoch()/2, 0)
}

func (s farmSetup) epoch() time.Duration { return time.Duration(s.layersPerEpoch) * s.layer }

func (s farmSetup) usesDataset() bool { return s.identities >= datasetIdentities }

// networkSettings returns the settings for all nodes. They have mainnet's committees, with five-minute layers its
// rounds of hare, and like mainnet no beacon protocol. Nearly the whole epoch is the cycle gap, so that the PoET leaves
// the cores to the farms.
func (s farmSetup) networkSettings() settings {
	mainnet := network.Mainnet()
	epoch := s.epoch()
	return settings{
		"preset": network.FastnetName,

		"main.layer-duration":   s.layer,
		"main.layers-per-epoch": s.layersPerEpoch,
		"main.tick-size":        1000,

		"hare3.committee":             mainnet.Hare3.Upgrade.Size,
		"hare3.leaders":               mainnet.Hare3.Leaders,
		"hare3.preround-delay":        max(s.layer/12, min(s.layer/4, 4*time.Second)),
		"hare3.round-duration":        max(s.layer/25, min(s.layer/15, time.Second)),
		"certificate.committee-size":  mainnet.Certificate.CommitteeSize,
		"beacon.beacon-rounds-number": 0,

		"poet.phase-shift":          epoch - s.poetRound()/2,
		"poet.cycle-gap":            epoch - s.poetRound(),
		"poet.grace-period":         s.layer * 4 / 5,
		"poet.poet-request-timeout": s.layer / 2,

		"active-set-preparation.window":         s.layer / 2,
		"active-set-preparation.retry-interval": s.layer / 10,

		// As on mainnet, these happen at most once in a layer, or a few times in an epoch.
		"syncer.interval":                             min(s.layer/2, time.Minute),
		"syncer.gossipduration":                       time.Second,
		"syncer.disable-mesh-agreement":               true,
		"syncer.atx-sync.epoch-info-request-interval": epoch,
		"syncer.malfeasance-sync.id-request-interval": epoch,
		"main.regossip-atx-interval":                  "0s",
		"fetch.request-timeout":                       min(s.layer, 25*time.Second),

		verifyingDisabled: true, // this is for the hub; each program of a farm sets it again
	}
}

// hubSettings lifts the PoET's rate limit. Otherwise a large farm would also be measured for its repeated requests,
// which go-spacemesh sends every second or two with fastnet's settings.
func (s farmSetup) hubSettings() settings {
	const noLimit = 0
	return s.networkSettings().add(settings{"smeshery.poet-registrations": noLimit})
}

// smesherySettings returns what differs from Smeshery's defaults. It verifies its proofs, whatever its settings.
func (s farmSetup) smesherySettings() settings {
	return settings{
		verifyingDisabled:         false,
		"smeshing.smeshing-start": true,
		"smeshery.disks":          []string{"none"}, "smeshery.post-init-keys": []string{"none"},
		"smeshery.console-listener": "", "main.pprof-server": true,
		"smeshing.smeshing-proving-opts.smeshing-opts-proving-randomx-mode": s.provingMode(),
	}
}

// goSpacemeshSettings returns the cheapest settings with which go-spacemesh verifies proofs. It logs only warnings.
func goSpacemeshSettings() settings {
	all := settings{verifyingDisabled: false, "p2p.p2p-reachability": "public"}
	for _, module := range []string{
		"app", "atxBuilder", "atxHandler", "beacon", "blockCert", "blockGenerator", "blockHandler", "bootstrap",
		"cachedDb", "clock", "conState", "executor", "fetcher", "grpc", "hare", "hareOracle", "malfeasance", "mesh",
		"nipostBuilder", "nipostValidator", "p2p", "poetDb", "post", "postService", "proposalBuilder",
		"proposalListener", "proposalStore", "stateDb", "sync", "timesync", "trtl", "txHandler", "vm",
	} {
		all["logging."+module] = "warn"
	}
	return all
}

// provingMode returns the mode of RandomX for the proofs of work.
func (s farmSetup) provingMode() string {
	if s.usesDataset() {
		return "fast"
	}
	return "light"
}
