package source

import (
	"context"
	"iter"
)

// rawRows calls visit with rows, until that returns false. It fails if the source cannot be read, or if visit has found
// an invalid value.
type rawRows func(visit func(*fields) bool) error

func decode[T any](rows rawRows, read func(*fields) T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		err := rows(func(f *fields) bool {
			row := read(f)
			return f.err == nil && yield(row, nil)
		})
		if err != nil {
			yield(*new(T), err)
		}
	}
}

// decoder has the iterators of Rows, for recordings and databases alike.
type decoder func(context.Context, Kind) rawRows

func (d decoder) PoetProofs(ctx context.Context) iter.Seq2[PoetProof, error] {
	return decode(d(ctx, PoetProofs), readPoetProof)
}

func (d decoder) ATXs(ctx context.Context) iter.Seq2[ATX, error] {
	return decode(d(ctx, ATXs), readATX)
}

func (d decoder) ActiveSets(ctx context.Context) iter.Seq2[ActiveSet, error] {
	return decode(d(ctx, ActiveSets), readActiveSet)
}

func (d decoder) Beacons(ctx context.Context) iter.Seq2[Beacon, error] {
	return decode(d(ctx, Beacons), readBeacon)
}

func (d decoder) Transactions(ctx context.Context) iter.Seq2[Transaction, error] {
	return decode(d(ctx, Transactions), readTransaction)
}

func (d decoder) Ballots(ctx context.Context) iter.Seq2[Ballot, error] {
	return decode(d(ctx, Ballots), readBallot)
}

func (d decoder) Blocks(ctx context.Context) iter.Seq2[Block, error] {
	return decode(d(ctx, Blocks), readBlock)
}

func (d decoder) Certificates(ctx context.Context) iter.Seq2[Certificate, error] {
	return decode(d(ctx, Certificates), readCertificate)
}

func (d decoder) Layers(ctx context.Context) iter.Seq2[Layer, error] {
	return decode(d(ctx, Layers), readLayer)
}

func (d decoder) Accounts(ctx context.Context) iter.Seq2[Account, error] {
	return decode(d(ctx, Accounts), readAccount)
}

func (d decoder) Rewards(ctx context.Context) iter.Seq2[Reward, error] {
	return decode(d(ctx, Rewards), readReward)
}

func (d decoder) Identities(ctx context.Context) iter.Seq2[Identity, error] {
	return decode(d(ctx, Identities), readIdentity)
}

func (d decoder) Marriages(ctx context.Context) iter.Seq2[Marriage, error] {
	return decode(d(ctx, Marriages), readMarriage)
}
