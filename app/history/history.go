package history

import (
	"context"
	"fmt"
	"iter"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Source has the objects and results of another node, as rows and by their hashes. Its iterators may be used
// concurrently.
type Source interface {
	Rows
	// Object returns the encoded object with a hash; nil if the source does not have it. It may
	// be slow.
	Object(ctx context.Context, k wire.Hint, hash wire.Hash32) ([]byte, error)
	Close() error
}

// Rows has the history of a node. Iterators may be used repeatedly; they end after an error. The caller may keep
// the rows.
type Rows interface {
	// Name is the path of the source.
	Name() string
	// Params are the parameters of its network.
	Params() network.Params
	// Count is the number of rows of a kind.
	Count(k Kind) int

	PoetProofs(ctx context.Context) iter.Seq2[PoetProof, error]
	// ATXs are sorted by publish epoch, then in the order in which the node has received or stored them.
	ATXs(ctx context.Context) iter.Seq2[ATX, error]
	// ActiveSets and Beacons are sorted by epoch.
	ActiveSets(ctx context.Context) iter.Seq2[ActiveSet, error]
	Beacons(ctx context.Context) iter.Seq2[Beacon, error]
	// Transactions are sorted by the layer in which they were applied; those that were never
	// applied come first.
	Transactions(ctx context.Context) iter.Seq2[Transaction, error]
	// The following are sorted by layer.
	Ballots(ctx context.Context) iter.Seq2[Ballot, error]
	Blocks(ctx context.Context) iter.Seq2[Block, error]
	Certificates(ctx context.Context) iter.Seq2[Certificate, error]
	Layers(ctx context.Context) iter.Seq2[Layer, error]
	Accounts(ctx context.Context) iter.Seq2[Account, error]
	Rewards(ctx context.Context) iter.Seq2[Reward, error]
	// Identities are not sorted. Marriages are in the order in which the node stored them.
	Identities(ctx context.Context) iter.Seq2[Identity, error]
	Marriages(ctx context.Context) iter.Seq2[Marriage, error]
}

// Kind is a kind of row, and the name of its file in a recording.
type Kind string

// Every kind of row.
const (
	PoetProofs   Kind = "poet_proofs"
	ATXs         Kind = "atxs"
	ActiveSets   Kind = "activesets"
	Beacons      Kind = "beacons"
	Transactions Kind = "transactions"
	Ballots      Kind = "ballots"
	Blocks       Kind = "blocks"
	Certificates Kind = "certificates"
	Layers       Kind = "layers"
	Accounts     Kind = "accounts"
	Rewards      Kind = "rewards"
	Identities   Kind = "identities"
	Marriages    Kind = "marriages"
)

// Kinds returns all kinds, in the order of reports.
func Kinds() []Kind {
	return []Kind{
		PoetProofs, ATXs, ActiveSets, Ballots, Blocks, Transactions, Certificates,
		Layers, Accounts, Rewards, Beacons, Identities, Marriages,
	}
}

// Place is the position of a row in its source.
type Place struct {
	// File is the name of the file or table.
	File string
	// Line starts with 1; for a table it is the row of the query.
	Line int
}

// String returns file:line.
func (p Place) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// Error is returned for a source that cannot be read or is invalid.
type Error struct {
	// Path is the source, or the file in it.
	Path string
	// Line is 0 if the error is not in a line.
	Line int
	Err  error
}

func (e *Error) Error() string {
	if e.Line > 0 {
		return fmt.Sprintf("%s:%d: %v", e.Path, e.Line, e.Err)
	}
	return fmt.Sprintf("%s: %v", e.Path, e.Err)
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// KindOf returns the kind of the rows that have the objects of a hint; empty if there is none.
func KindOf(hint wire.Hint) Kind {
	return map[wire.Hint]Kind{
		wire.HintATX: ATXs, wire.HintPoet: PoetProofs, wire.HintMalfeasance: Identities, wire.HintActiveSet: ActiveSets,
		wire.HintTX: Transactions, wire.HintBallot: Ballots, wire.HintBlock: Blocks,
	}[hint]
}

// Key returns the id of an object without the padding of its hash.
func Key(hint wire.Hint, hash wire.Hash32) []byte {
	if hint == wire.HintBallot || hint == wire.HintBlock {
		return hash[:20]
	}
	return hash[:]
}

// Progress is called with the number of rows of a kind that are written. Marriages are the last kind.
type Progress func(k Kind, done int)
