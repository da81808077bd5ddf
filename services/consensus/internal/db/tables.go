package db

import (
	"context"
	"iter"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Tables is all that consensus reads and writes. Postgres returns the implementation of a node, and package
// consensustest has one in memory. The methods are described where they have their SQL.
type Tables interface {
	Queries
	Activation
	State
	// FeedEnds saves reading the feeds that have no new rows.
	FeedEnds(ctx context.Context) (FeedEnds, error)
	// AppliedEnds shows whether the state has lost layers.
	AppliedEnds(ctx context.Context) (AppliedEnds, error)
	// Write runs f in a transaction that fails if this process has lost its leadership. It may run f
	// several times.
	Write(ctx context.Context, f func(tx Queries) error) error
}

// Queries read and write the tables of consensus.
type Queries interface {
	BallotQueries
	LayerQueries
	OutputQueries
	EpochQueries
	Claim(ctx context.Context, h History) (History, error)
	// Emit adds messages to the outbox. It requires a transaction.
	Emit(ctx context.Context, messages ...contract.Outgoing) error
}

// BallotQueries read and write ballots and proposals.
type BallotQueries interface {
	InsertBallots(ctx context.Context, rows []Ballot) error
	Ballot(ctx context.Context, id wire.BallotID) (*wire.Ballot, error)
	BallotsOfSlots(ctx context.Context, rows []Ballot) ([]*wire.Ballot, error)
	InsertEquivocation(ctx context.Context, proof *wire.MalfeasanceProof) error
	Equivocations(ctx context.Context) ([]*wire.MalfeasanceProof, error)
	Digests(ctx context.Context, from, to wire.LayerID) ([]Digest, error)
	MergeDigests(ctx context.Context, from, to wire.LayerID) error
	Declarations(ctx context.Context, from, to wire.LayerID) ([]eligibility.Declaration, error)
	ReferenceBallots(ctx context.Context, atxs []wire.ATXID, from, to wire.LayerID) ([]*wire.Ballot, error)
	References(ctx context.Context, atxs []wire.ATXID, from, to wire.LayerID) ([]*wire.Ballot, error)
	LastBallotLayer(ctx context.Context) (wire.LayerID, error)
	LastBallots(ctx context.Context, owners []Owner, from, to wire.LayerID) (map[wire.NodeID]wire.LayerID, error)
	SignedBallots(ctx context.Context, atxs []wire.ATXID) ([]*wire.Ballot, error)
	MarkBuilt(ctx context.Context, layer wire.LayerID, nodes []wire.NodeID) (map[wire.NodeID]bool, error)
	InsertProposals(ctx context.Context, rows ...Proposal) error
	Proposals(ctx context.Context, layer wire.LayerID) ([][]byte, error)
	DeleteProposals(ctx context.Context, layer wire.LayerID) error
	InsertAttempt(ctx context.Context, layer wire.LayerID, outcome consensus.Attempt) error
	PruneSchedules(ctx context.Context, oldest wire.EpochID, firstLayer wire.LayerID) error
}

// LayerQueries read and write the marks of layers, and the validity of their blocks.
type LayerQueries interface {
	LayersFrom(ctx context.Context, from wire.LayerID) ([]Layer, error)
	SetCoin(ctx context.Context, layer wire.LayerID, coin bool) error
	SetProcessed(ctx context.Context, first, last wire.LayerID) error
	LastProcessed(ctx context.Context) (wire.LayerID, error)
	SetHashes(ctx context.Context, steps ...mesh.Step) error
	Rewind(ctx context.Context, processed, current wire.LayerID, epoch wire.EpochID) error
	ClearHashes(ctx context.Context, above wire.LayerID) error
	AggregatedHash(ctx context.Context, layer wire.LayerID) (wire.Hash32, error)
	LastFollowed(ctx context.Context) (wire.LayerID, error)
	LastSettled(ctx context.Context) (wire.LayerID, error)
	Finality(ctx context.Context) (Finality, error)
	SetFinality(ctx context.Context, f Finality) error
	SetTrustedHistory(ctx context.Context, h *tortoise.History) error
	TrustedHistory(ctx context.Context, from wire.LayerID) (tortoise.History, error)
	SetValidity(ctx context.Context, steps []mesh.Step) error
	ValidityFrom(ctx context.Context, from wire.LayerID) ([]Validity, error)
	InsertExecuting(ctx context.Context, layer wire.LayerID) error
	DeleteExecuting(ctx context.Context, layer wire.LayerID) error
	Executing(ctx context.Context) ([]wire.LayerID, error)
}

// OutputQueries read and write hare's outputs and certificates.
type OutputQueries interface {
	Certificates(ctx context.Context, layer wire.LayerID) ([]block.Row, error)
	OutputsFrom(ctx context.Context, from wire.LayerID) (map[wire.LayerID][]block.Row, error)
	SaveCertificate(ctx context.Context, s *block.Save) error
	InsertOutput(ctx context.Context, layer wire.LayerID, row *block.Row) error
	ValidOutputs(ctx context.Context, from, to wire.LayerID) (int, error)
	PruneBallots(ctx context.Context, oldest wire.LayerID) (bool, error)
	PruneCertificates(ctx context.Context, oldest wire.LayerID) error
}

// EpochQueries read and write beacons, active sets, schedules and bootstrap documents.
type EpochQueries interface {
	InsertBeacon(ctx context.Context, epoch wire.EpochID, beacon wire.Beacon, overwrite bool) error
	Beacons(ctx context.Context) (map[wire.EpochID]wire.Beacon, error)
	InsertActiveSet(ctx context.Context, set ActiveSet, peer string, ids iter.Seq[[]wire.ATXID]) error
	RetainActiveSets(ctx context.Context, hashes []wire.Hash32, ballot wire.EpochID) (absent []wire.Hash32, _ error)
	ActiveSet(ctx context.Context, hash wire.Hash32) (*ActiveSet, error)
	InsertSetWeight(ctx context.Context, w SetWeight) error
	SetWeights(ctx context.Context) ([]SetWeight, error)
	ActiveSetIDs(ctx context.Context, hash wire.Hash32, yield func(ids []wire.ATXID) error) error
	Pieces(ctx context.Context, set wire.Hash32) ([]Piece, error)
	PieceIDs(ctx context.Context, set wire.Hash32, piece Piece) ([]wire.ATXID, error)
	InsertPreparedSet(ctx context.Context, p *PreparedSet) error
	PreparedSet(ctx context.Context, epoch wire.EpochID) (*PreparedSet, error)
	InsertSchedules(ctx context.Context, epoch wire.EpochID, rows []Schedule) error
	Schedules(ctx context.Context, epoch wire.EpochID, nodes []wire.NodeID) ([]Schedule, error)
	InsertDocument(ctx context.Context, d *Document) error
	DeleteDocuments(ctx context.Context, epoch wire.EpochID) error
	Documents(ctx context.Context, from wire.EpochID) ([]Document, error)
	BootstrapSet(ctx context.Context, epoch wire.EpochID) (*ActiveSet, error)
	PruneEpochs(ctx context.Context, oldest wire.EpochID) error
}

// Activation reads activation's tables, as the functions of package activation with these names do.
type Activation interface {
	ATXsAfter(ctx context.Context, seq int64, limit int) ([]activation.Indexed, error)
	ATXsByID(ctx context.Context, ids []wire.ATXID) ([]activation.ATX, error)
	CountATXs(ctx context.Context, publish wire.EpochID) (int64, error)
	LastATXSeq(ctx context.Context) (int64, error)
	MaliciousAfter(ctx context.Context, seq int64, limit int) ([]activation.Malicious, error)
	Suspects(ctx context.Context) ([]wire.NodeID, error)
	EpochATXs(ctx context.Context, publish wire.EpochID, after int64, yield func([]activation.Indexed)) error
	RecentATXs(ctx context.Context, ids []wire.NodeID, from wire.EpochID) ([]wire.ATXID, error)
	HeldIdentities(ctx context.Context) ([]activation.HeldIdentity, error)
	LocalIdentities(ctx context.Context) (map[wire.NodeID]bool, error)
}

// State reads state's tables, as the functions of package state with these names do.
type State interface {
	BlocksAfter(ctx context.Context, seq int64, limit int) ([]state.Block, error)
	BlocksBetween(ctx context.Context, from, to wire.LayerID) ([]state.Block, error)
	LastBlock(ctx context.Context) (state.BlocksEnd, error)
	LastApplied(ctx context.Context) (wire.LayerID, bool, error)
	LastAppliedBlock(ctx context.Context) (wire.LayerID, error)
	AppliedFrom(ctx context.Context, from wire.LayerID) ([]state.Applied, error)
	FirstAppliedBlock(ctx context.Context, from, to wire.LayerID) (*wire.Block, error)
	TransactionsByID(ctx context.Context, ids []wire.TransactionID) ([]state.Transaction, error)
}
