package events

import (
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Transactions reports transactions that were added to the mempool; from state.
type Transactions struct {
	IDs []wire.TransactionID `json:"ids"`
}

// LayerExecuted reports an executed layer. Its accounts, rewards and results are in the database;
// from state.
type LayerExecuted struct {
	Layer wire.LayerID `json:"layer"`
	Block wire.BlockID `json:"block"`
}

// LayersReverted reports that the layers after To were reverted; from state.
type LayersReverted struct {
	To wire.LayerID `json:"to"`
}

// LayerStatus is the status of a layer (spec 09 §7.2).
type LayerStatus uint8

// Statuses of layers. The numbers are those of the specification.
const (
	LayerSeen     LayerStatus = 0
	LayerApproved LayerStatus = 1
	LayerApplied  LayerStatus = 3
)

// LayerUpdate reports a new status of a layer; from consensus.
type LayerUpdate struct {
	Layer  wire.LayerID `json:"layer"`
	Status LayerStatus  `json:"status"`
}

// ActivationStored reports a new valid ATX; from activation.
type ActivationStored struct {
	ID wire.ATXID `json:"id"`
}

// MalfeasanceStored reports a new malfeasance proof of an identity; from activation.
type MalfeasanceStored struct {
	Node wire.NodeID `json:"node"`
}

// ProposalStatus is the status of a local proposal.
type ProposalStatus uint8

// Statuses of proposals. The numbers are those of the API.
const (
	ProposalCreated  ProposalStatus = 0
	ProposalIncluded ProposalStatus = 1
)

// Proposal reports a local proposal that was published, or included in a block; from consensus.
type Proposal struct {
	Status ProposalStatus  `json:"status"`
	ID     wire.ProposalID `json:"id"`
	Node   wire.NodeID     `json:"node"`
	Layer  wire.LayerID    `json:"layer"`
	// Body is the encoded proposal.
	Body []byte `json:"body"`
}

// Beacon reports the beacon of an epoch; from consensus.
type Beacon struct {
	Epoch  wire.EpochID `json:"epoch"`
	Beacon wire.Beacon  `json:"beacon"`
}

// SlotCount is the number of an identity's slots in a layer.
type SlotCount struct {
	Layer wire.LayerID `json:"layer"`
	Count uint32       `json:"count"`
}

// Eligibilities reports the slots of an identity in an epoch; from consensus.
type Eligibilities struct {
	Node          wire.NodeID  `json:"node"`
	Epoch         wire.EpochID `json:"epoch"`
	Beacon        wire.Beacon  `json:"beacon"`
	ATX           wire.ATXID   `json:"atx"`
	ActiveSetSize uint32       `json:"active_set_size"`
	Slots         []SlotCount  `json:"slots"`
}

// InitStart reports the start of an identity's initialization. This event and all below are from
// activation.
type InitStart struct {
	Node       wire.NodeID `json:"node"`
	Commitment wire.ATXID  `json:"commitment"`
}

// InitProgress reports the progress of an initialization.
type InitProgress struct {
	Node   wire.NodeID `json:"node"`
	Labels uint64      `json:"labels"`
	Total  uint64      `json:"total"`
}

// InitComplete reports a completed initialization.
type InitComplete struct {
	Node wire.NodeID `json:"node"`
}

// InitFailed reports a failed initialization.
type InitFailed struct {
	Node       wire.NodeID `json:"node"`
	Commitment wire.ATXID  `json:"commitment"`
	Error      string      `json:"error"`
}

// PostServiceStarted reports the start of the supervised post-service.
type PostServiceStarted struct{}

// PostServiceStopped reports the end of the supervised post-service.
type PostServiceStopped struct{}

// PostServiceUnknown reports a post-service that connected for an identity whose key the node does
// not have, so that its data earns no rewards.
type PostServiceUnknown struct {
	Node  wire.NodeID `json:"node"`
	Units uint32      `json:"units"`
}

// PostServiceUnproven reports a post-service that did not return a requested proof: the node uses
// other PoST data of the identity, if there is any.
type PostServiceUnproven struct {
	Node wire.NodeID `json:"node"`
}

// PostStart reports that a worker has started a PoST proof.
type PostStart struct {
	Node      wire.NodeID `json:"node"`
	Challenge wire.Hash32 `json:"challenge"`
}

// PostComplete reports a completed or failed PoST proof.
type PostComplete struct {
	Node      wire.NodeID `json:"node"`
	Challenge wire.Hash32 `json:"challenge"`
	Failed    bool        `json:"failed"`
	// Invalid is set if it failed because the proof is invalid.
	Invalid bool `json:"invalid,omitempty"`
}

// PoetWaitRound reports that an identity waits for the registration of a PoET round.
type PoetWaitRound struct {
	Node    wire.NodeID   `json:"node"`
	Current wire.EpochID  `json:"current"`
	Publish wire.EpochID  `json:"publish"`
	Wait    time.Duration `json:"wait"`
	Until   time.Time     `json:"until"`
}

// PoetRegistered reports an accepted registration.
type PoetRegistered struct {
	Node  wire.NodeID `json:"node"`
	URL   string      `json:"url"`
	Round string      `json:"round"`
}

// PoetWaitProof reports that an identity waits for the end of its PoET round.
type PoetWaitProof struct {
	Node    wire.NodeID   `json:"node"`
	Publish wire.EpochID  `json:"publish"`
	Target  wire.EpochID  `json:"target"`
	Wait    time.Duration `json:"wait"`
	Until   time.Time     `json:"until"`
}

// PoetProofDownloaded reports a downloaded PoET proof; once for all identities.
type PoetProofDownloaded struct {
	URL   string `json:"url"`
	Round string `json:"round"`
	Ticks uint64 `json:"ticks"`
}

// PoetBestProof reports the PoET proof that an identity uses.
type PoetBestProof struct {
	Node  wire.NodeID `json:"node"`
	URL   string      `json:"url"`
	Round string      `json:"round"`
	Ticks uint64      `json:"ticks"`
}

// ATXPublished reports a published ATX of a local identity.
type ATXPublished struct {
	Node    wire.NodeID   `json:"node"`
	Publish wire.EpochID  `json:"publish"`
	ID      wire.ATXID    `json:"id"`
	Wait    time.Duration `json:"wait"`
	Until   time.Time     `json:"until"`
}

// LocalMalfeasance reports a malfeasance proof of a local identity.
type LocalMalfeasance struct {
	Node wire.NodeID `json:"node"`
}

// IdentityCopied reports that another node signs with the key of a local identity, for which this
// node signs nothing any more.
type IdentityCopied struct {
	Node wire.NodeID `json:"node"`
}

// Kind implements Body.
func (*Transactions) Kind() string { return "transactions" }

// Kind implements Body.
func (*LayerExecuted) Kind() string { return "layer_executed" }

// Kind implements Body.
func (*LayersReverted) Kind() string { return "layers_reverted" }

// Kind implements Body.
func (*LayerUpdate) Kind() string { return "layer_update" }

// Kind implements Body.
func (*ActivationStored) Kind() string { return "activation_stored" }

// Kind implements Body.
func (*MalfeasanceStored) Kind() string { return "malfeasance_stored" }

// Kind implements Body.
func (*Proposal) Kind() string { return "proposal" }

// Kind implements Body.
func (*Beacon) Kind() string { return "beacon" }

// Kind implements Body.
func (*Eligibilities) Kind() string { return "eligibilities" }

// Kind implements Body.
func (*InitStart) Kind() string { return "init_start" }

// Kind implements Body.
func (*InitProgress) Kind() string { return "init_progress" }

// Kind implements Body.
func (*InitComplete) Kind() string { return "init_complete" }

// Kind implements Body.
func (*InitFailed) Kind() string { return "init_failed" }

// Kind implements Body.
func (*PostServiceStarted) Kind() string { return "post_service_started" }

// Kind implements Body.
func (*PostServiceStopped) Kind() string { return "post_service_stopped" }

// Kind implements Body.
func (*PostServiceUnknown) Kind() string { return "post_service_unknown" }

// Kind implements Body.
func (*PostServiceUnproven) Kind() string { return "post_service_unproven" }

// Kind implements Body.
func (*PostStart) Kind() string { return "post_start" }

// Kind implements Body.
func (*PostComplete) Kind() string { return "post_complete" }

// Kind implements Body.
func (*PoetWaitRound) Kind() string { return "poet_wait_round" }

// Kind implements Body.
func (*PoetRegistered) Kind() string { return "poet_registered" }

// Kind implements Body.
func (*PoetWaitProof) Kind() string { return "poet_wait_proof" }

// Kind implements Body.
func (*PoetProofDownloaded) Kind() string { return "poet_proof_downloaded" }

// Kind implements Body.
func (*PoetBestProof) Kind() string { return "poet_best_proof" }

// Kind implements Body.
func (*ATXPublished) Kind() string { return "atx_published" }

// Kind implements Body.
func (*LocalMalfeasance) Kind() string { return "own_malfeasance" }

// Kind implements Body.
func (*IdentityCopied) Kind() string { return "identity_copied" }
