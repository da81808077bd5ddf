package rowfile

import (
	"context"
	"iter"

	"github.com/smeshery/smeshery/app/history"
)

// RawRows calls visit with rows, until that returns false. It fails if the source cannot be read, or if visit has found
// an invalid value.
type RawRows func(visit func(*Fields) bool) error

// Decode yields what read makes of each row. It ends after the first error.
func Decode[T any](rows RawRows, read func(*Fields) T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		err := rows(func(f *Fields) bool {
			row := read(f)
			return f.Err == nil && yield(row, nil)
		})
		if err != nil {
			yield(*new(T), err)
		}
	}
}

// Decoder has the iterators of Rows, for recordings and databases alike.
type Decoder func(context.Context, history.Kind) RawRows

// PoetProofs implements history.Source.
func (d Decoder) PoetProofs(ctx context.Context) iter.Seq2[history.PoetProof, error] {
	return Decode(d(ctx, history.PoetProofs), ReadPoetProof)
}

// ATXs implements history.Source.
func (d Decoder) ATXs(ctx context.Context) iter.Seq2[history.ATX, error] {
	return Decode(d(ctx, history.ATXs), ReadATX)
}

// ActiveSets implements history.Source.
func (d Decoder) ActiveSets(ctx context.Context) iter.Seq2[history.ActiveSet, error] {
	return Decode(d(ctx, history.ActiveSets), ReadActiveSet)
}

// Beacons implements history.Source.
func (d Decoder) Beacons(ctx context.Context) iter.Seq2[history.Beacon, error] {
	return Decode(d(ctx, history.Beacons), ReadBeacon)
}

// Transactions implements history.Source.
func (d Decoder) Transactions(ctx context.Context) iter.Seq2[history.Transaction, error] {
	return Decode(d(ctx, history.Transactions), ReadTransaction)
}

// Ballots implements history.Source.
func (d Decoder) Ballots(ctx context.Context) iter.Seq2[history.Ballot, error] {
	return Decode(d(ctx, history.Ballots), ReadBallot)
}

// Blocks implements history.Source.
func (d Decoder) Blocks(ctx context.Context) iter.Seq2[history.Block, error] {
	return Decode(d(ctx, history.Blocks), ReadBlock)
}

// Certificates implements history.Source.
func (d Decoder) Certificates(ctx context.Context) iter.Seq2[history.Certificate, error] {
	return Decode(d(ctx, history.Certificates), ReadCertificate)
}

// Layers implements history.Source.
func (d Decoder) Layers(ctx context.Context) iter.Seq2[history.Layer, error] {
	return Decode(d(ctx, history.Layers), ReadLayer)
}

// Accounts implements history.Source.
func (d Decoder) Accounts(ctx context.Context) iter.Seq2[history.Account, error] {
	return Decode(d(ctx, history.Accounts), ReadAccount)
}

// Rewards implements history.Source.
func (d Decoder) Rewards(ctx context.Context) iter.Seq2[history.Reward, error] {
	return Decode(d(ctx, history.Rewards), ReadReward)
}

// Identities implements history.Source.
func (d Decoder) Identities(ctx context.Context) iter.Seq2[history.Identity, error] {
	return Decode(d(ctx, history.Identities), ReadIdentity)
}

// Marriages implements history.Source.
func (d Decoder) Marriages(ctx context.Context) iter.Seq2[history.Marriage, error] {
	return Decode(d(ctx, history.Marriages), ReadMarriage)
}
