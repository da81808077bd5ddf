package monitor

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
)

// checkServices returns a problem for each service that is unavailable.
func (h *nodeHealth) checkServices(services []*pb.Service) (found []problem) {
	for _, service := range services {
		if service.UnavailableSince == nil {
			continue
		}
		if h.isStarting(service.Name) {
			found = append(found, newProblem(problems.ServiceStarting, service.Name, h.starting[service.Name]))
			continue
		}
		switch service.Name {
		case Postgres:
			found = append(found, databaseProblem(h.databaseErr))
		case nats:
			found = append(found, errorProblem(problems.NATSDown, contract.APIService, h.busErr))
		case contract.GossipService:
			found = append(found, errorProblem(problems.ServiceDown, service.Name, h.gossipErr))
		case contract.PostWorkerService:
			// The problem WorkerLost names each missing worker.
		case contract.PoetService:
			stopped := newProblem(problems.PoetStopped, service.Name, "")
			stopped.Subject = problems.PoetAbsent
			found = append(found, stopped)
		default:
			found = append(found, newProblem(problems.ServiceDown, service.Name, ""))
		}
	}
	return found
}

func databaseProblem(err error) problem {
	if store.LoginRefused(err) {
		return errorProblem(problems.DatabaseLoginRefused, contract.APIService, err)
	}
	return newProblem(problems.DatabaseDown, contract.APIService, reasonOf(err)).withClass(errclass.Of(err))
}

// checkSmeshing returns a problem if the node has PoST data, but does not smesh. A node without data may only be there
// to serve the API.
func (h *nodeHealth) checkSmeshing(farm *FarmView) []problem {
	isStopped := h.settings != nil && !h.settings.Smeshing
	if !isStopped || farm.totals.Units == 0 {
		return nil
	}
	found := newProblem(problems.SmeshingStopped, "", "")
	found.page = "/actions/start"
	found.explainsFor = farm.identitiesWith(func(*activation.IdentityStep) bool { return true })
	return []problem{found}
}

// checkSync returns the first reason why the node does not follow the network; nil if there is none.
func (h *nodeHealth) checkSync(params *network.Params, standalone bool, sync *pb.Sync) *problem {
	if offset := h.peers.ClockOffset; offset != 0 && h.gossipReplied() && h.peers.Peers > 0 {
		return clockProblem(offset)
	}
	processedFutureLayers := h.layers.Processed > max(h.layers.Current, params.EffectiveGenesis())
	peersConfirmThem := h.peers.Synced && !standalone // a standalone node is synced without any peer
	if processedFutureLayers && !peersConfirmThem {
		return layerProblem(problems.ClockWrong, "The clock is {count} {layer|layers} behind the stored history",
			float64(h.layers.Processed-h.layers.Current))
	}
	if !h.gossipReplied() {
		return nil
	}
	if h.peers.Peers == 0 && !standalone {
		found := newProblem(problems.NodeIsolated, "", "")
		found.Subject = "The node has no peers"
		found.page = "/peers"
		return &found
	}
	if h.peers.Silent {
		return layerProblem(problems.NodeIsolated, "The node has peers but receives almost no ballots from other nodes",
			noLayerCount)
	}
	if h.peers.Synced {
		return nil
	}
	if found := h.checkTrust(); found != nil {
		return found
	}
	cause := problems.NotSynced
	if gainsOnNetwork := sync.GetProgress().GetEta() != nil; gainsOnNetwork {
		cause = problems.CatchingUp
	}
	found := layerProblem(cause, "", noLayerCount)
	found.detail = fmt.Sprintf("layer %d of %d, %s", h.layers.Processed, h.layers.Current,
		english.Plural(int(h.peers.Peers), "peer", ""))
	if h.peers.ClockDoubted {
		found.detail += ", which have not confirmed the clock"
	}
	return found
}

// clockProblem returns the problem of a clock that is behind the peers' clocks by offset.
func clockProblem(offset time.Duration) *problem {
	found := newProblem(problems.ClockWrong, "", "this machine's clock is behind")
	if offset < 0 {
		found.detail = "this machine's clock is ahead"
	}
	found.Subject = problems.ClockDiffers
	found.Value = offset.Abs().Seconds()
	return &found
}

// checkEvidence returns a problem if the node is synced, but its peers cannot end the listening of some identities.
func (h *nodeHealth) checkEvidence(identities []activation.LocalDetails) []problem {
	hasListedATXs := h.gossipReplied() && h.peers.Synced && h.peers.Listed
	if !hasListedATXs {
		return nil
	}
	waiting := make(scope)
	for i := range identities {
		if reason := identities[i].Signing; reason.State() == signing.Listening && !h.peers.LetsSign(reason) {
			waiting[identities[i].Node.String()] = true
		}
	}
	if len(waiting) == 0 {
		return nil
	}
	finding := problems.Finding{Problem: problems.EvidenceMissing, Value: float64(len(waiting))}
	return []problem{{Finding: finding, page: "/peers", explainsFor: waiting}}
}

// checkLayers returns the first problem of the recent layers, or nil. Each problem would cause the problems after it.
func (h *nodeHealth) checkLayers(params *network.Params) *problem {
	current := float64(h.layers.Current)
	processedLag := current - float64(h.layers.Processed)
	appliedLag := current - float64(h.layers.Applied)
	blockLag := current - float64(h.lastBlock)
	switch {
	case processedLag > problems.ProcessedLag:
		return layerProblem(problems.LayersBehind, "The tortoise is {count} {layer|layers} behind the clock",
			processedLag)
	case appliedLag > problems.StateLag:
		return layerProblem(problems.LayersBehind, "The state is {count} {layer|layers} behind the clock", appliedLag)
	case !h.signs.Beacon && h.layers.Current > params.EffectiveGenesis():
		return layerProblem(problems.BeaconMissing, "This epoch's beacon is unknown", noLayerCount)
	case h.lastBlock > 0 && blockLag > problems.BlockLag:
		return layerProblem(problems.LayersBehind, "There has been no block for {count} {layer|layers}", blockLag)
	case appliedLag > problems.AppliedLag:
		return layerProblem(problems.ConsensusFailing, "The state is {count} {layer|layers} behind the clock",
			appliedLag)
	case h.tip.emptyLayers > 1:
		return layerProblem(problems.ConsensusFailing, "{count} of the last 16 layers had proposals but no block",
			float64(h.tip.emptyLayers))
	default:
		return nil
	}
}

// noLayerCount is the argument of layerProblem for a summary that shows no number.
const noLayerCount = 0

// layerProblem returns a problem that links to the page of the layers. Its summary may show a number of layers.
func layerProblem(cause *problems.Problem, symptom string, layers float64) *problem {
	found := newProblem(cause, "", "")
	found.Subject = symptom
	found.Value = layers
	if cause.Window > 0 {
		found.events = layers
	}
	found.page = "/layers"
	return &found
}
