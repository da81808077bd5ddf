package monitor

import (
	"fmt"
	"slices"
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
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// checkServices returns a problem for each service that is unavailable.
func (h *nodeHealth) checkServices(services []*pb.Service) (found []triage.Problem) {
	for _, service := range services {
		if service.UnavailableSince == nil {
			continue
		}
		if h.isStarting(service.Name) {
			found = append(found, triage.NewProblem(problems.ServiceStarting, service.Name, h.starting[service.Name]))
			continue
		}
		switch service.Name {
		case Postgres:
			found = append(found, databaseProblem(h.databaseErr))
		case nats:
			found = append(found, triage.ErrorProblem(problems.NATSDown, contract.APIService, h.busErr))
		case contract.GossipService:
			found = append(found, triage.ErrorProblem(problems.ServiceDown, service.Name, h.gossipErr))
		case contract.PostWorkerService:
			// The problem WorkerLost names each missing worker.
		case contract.PoetService:
			stopped := triage.NewProblem(problems.PoetStopped, service.Name, "")
			stopped.Subject = problems.PoetAbsent
			found = append(found, stopped)
		default:
			found = append(found, triage.NewProblem(problems.ServiceDown, service.Name, ""))
		}
	}
	return found
}

func databaseProblem(err error) triage.Problem {
	if store.LoginRefused(err) {
		return triage.ErrorProblem(problems.DatabaseLoginRefused, contract.APIService, err)
	}
	return triage.NewProblem(problems.DatabaseDown, contract.APIService, reasonOf(err)).WithClass(errclass.Of(err))
}

// checkSmeshing returns a problem if the node has PoST data, but does not smesh. A node without data may only be there
// to serve the API.
func (h *nodeHealth) checkSmeshing(farm *FarmView) []triage.Problem {
	isStopped := h.settings != nil && !h.settings.Smeshing
	if !isStopped || farm.totals.Units == 0 {
		return nil
	}
	found := triage.NewProblem(problems.SmeshingStopped, "", "")
	found.Page = "/actions/start"
	found.ExplainsFor = farm.identitiesWith(func(*activation.IdentityStep) bool { return true })
	if !farm.hasLostIncomeFor(activation.Stopped) { // identities still vote and earn with the ATXs that they have
		found.ExplainsOnly = []*problems.Problem{}
	}
	return []triage.Problem{found}
}

// hasLostIncomeFor reports whether an ATX for this epoch or the last one was missed for a cause.
func (v *FarmView) hasLostIncomeFor(cause activation.Cause) bool {
	earned := v.rows.earnings
	hasCause := func(lost *pb.LostIncome) bool { return lost.Cause == string(cause) }
	return slices.ContainsFunc(earned.income.total, func(income *pb.Income) bool {
		return income.Epoch <= uint32(earned.epoch) && slices.ContainsFunc(income.Losses, hasCause)
	})
}

// checkSync returns the first reason why the node does not follow the network; nil if there is none.
func (h *nodeHealth) checkSync(params *network.Params, standalone bool, sync *pb.Sync) *triage.Problem {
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
		found := triage.NewProblem(problems.NodeIsolated, "", "")
		found.Subject = "The node has no peers"
		found.Page = "/peers"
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
	found.Detail = fmt.Sprintf("layer %d of %d, %s", h.layers.Processed, h.layers.Current,
		english.Plural(int(h.peers.Peers), "peer", ""))
	if h.peers.ClockDoubted {
		found.Detail += ", which have not confirmed the clock"
	}
	return found
}

// clockProblem returns the problem of a clock that is behind the peers' clocks by offset.
func clockProblem(offset time.Duration) *triage.Problem {
	found := triage.NewProblem(problems.ClockWrong, "", "this machine's clock is behind")
	if offset < 0 {
		found.Detail = "this machine's clock is ahead"
	}
	found.Subject = problems.ClockDiffers
	found.Value = offset.Abs().Seconds()
	return &found
}

// checkEvidence returns a problem if the node is synced, but its peers cannot end the listening of some identities.
func (h *nodeHealth) checkEvidence(identities []activation.LocalDetails) []triage.Problem {
	hasListedATXs := h.gossipReplied() && h.peers.Synced && h.peers.Listed
	if !hasListedATXs {
		return nil
	}
	waiting := make(triage.Scope)
	for i := range identities {
		if reason := identities[i].Signing; reason.State() == signing.Listening && !h.peers.LetsSign(reason) {
			waiting[identities[i].Node.String()] = true
		}
	}
	if len(waiting) == 0 {
		return nil
	}
	finding := problems.Finding{Problem: problems.EvidenceMissing, Value: float64(len(waiting))}
	return []triage.Problem{{Finding: finding, Page: "/peers", ExplainsFor: waiting}}
}

// checkLayers returns the first problem of the recent layers, or nil. Each problem would cause the problems after it.
func (h *nodeHealth) checkLayers(params *network.Params) *triage.Problem {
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
		found := layerProblem(problems.ConsensusFailing, "{count} of the last 16 layers had proposals but no block",
			float64(h.tip.emptyLayers))
		found.At = params.Clock().Start(h.tip.lastEmpty)
		return found
	default:
		return nil
	}
}

// noLayerCount is the argument of layerProblem for a summary that shows no number.
const noLayerCount = 0

// layerProblem returns a problem that links to the page of the layers. Its summary may show a number of layers.
func layerProblem(cause *problems.Problem, symptom string, layers float64) *triage.Problem {
	found := triage.NewProblem(cause, "", "")
	found.Subject = symptom
	found.Value = layers

	found.Page = "/layers"
	return &found
}
