package seedtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/poet"
	"github.com/smeshery/smeshery/services/state"
)

// Schemas returns the schemas that the API reads.
func Schemas() []store.Schema {
	return []store.Schema{activation.Schema(), consensus.Schema(), state.Schema(), poet.Schema()}
}

// Database creates a database with the rows of the seed, and returns its URL for the superuser. It is dropped
// after the test.
func (s *Seed) Database(t testing.TB) string {
	t.Helper()
	url := storetest.URL(t, Schemas()...)
	s.Fill(t, url)
	return url
}

// Fill writes the rows into migrated schemas.
func (s *Seed) Fill(t testing.TB, url string) {
	t.Helper()
	l := loader{TB: t, seed: s}
	for _, part := range []struct {
		schema string
		load   func()
	}{
		{"state", l.state}, {"consensus", l.consensus}, {"activation", l.activation},
	} {
		l.db = storetest.Open(t, url, part.schema)
		part.load()
		l.db.Close()
	}
}

// Reader returns a read-only pool, as the API gateway has.
func Reader(t testing.TB, url string) *store.DB {
	t.Helper()
	db, err := store.Open(t.Context(), store.Config{URL: storetest.Services(t, url), ReadOnly: true, MaxConns: 16})
	require.NoError(t, err)
	t.Cleanup(db.Close)
	return db
}

// loader writes rows with the pool of a schema's writer.
type loader struct {
	testing.TB
	seed *Seed
	db   *store.DB
}

func (l *loader) exec(sql string, args ...any) {
	l.Helper()
	_, err := l.db.Exec(l.Context(), sql, args...)
	require.NoError(l, err, sql)
}

func (l *loader) address(text string) []byte {
	l.Helper()
	a := l.seed.Address(l, text)
	return a[:]
}

// optional returns nil, which is NULL, for an empty value.
func optional(b []byte) any {
	if len(b) == 0 {
		return nil
	}
	return b
}

func (l *loader) state() {
	net := l.seed.Network()
	id := net.Genesis.ID()
	require.Equal(l, []byte(l.seed.GenesisID), id[:])
	genesis, err := vm.GenesisAccounts(&net)
	require.NoError(l, err)
	var sum []byte
	for i := range genesis {
		sum = append(sum, codec.MustEncode(&genesis[i])...)
	}
	total := wire.Sum(sum)
	l.exec("INSERT INTO genesis (genesis_id, accounts_sum, effective_layer) VALUES ($1, $2, $3)",
		id[:], total[:], int64(net.FirstEffectiveGenesis()))
	for _, y := range l.seed.Layers {
		if y.Applied != nil {
			l.exec("INSERT INTO layers (layer, applied_block, state_root) VALUES ($1, $2, $3)", int64(y.Layer),
				[]byte(y.Applied), optional(y.StateHash))
		}
	}
	for _, a := range l.seed.Accounts {
		var template []byte
		if a.Template != "" {
			template = l.address(a.Template)
		}
		l.exec("INSERT INTO accounts (address, layer, balance, next_nonce, template, state) VALUES ($1, $2, $3, $4, "+
			"$5, $6)",
			l.address(a.Address), int64(a.Layer), int64(a.Balance), int64(a.Nonce), optional(template),
			append([]byte{}, a.State...))
	}
	for _, r := range l.seed.Rewards {
		l.exec("INSERT INTO rewards (node_id, layer, coinbase, total_reward, layer_reward) VALUES ($1, $2, $3, $4, $5)",
			[]byte(r.Smesher), int64(r.Layer), l.address(r.Coinbase), int64(r.Total), int64(r.Share))
	}
	l.blocks()
	l.transactions()
}

func (l *loader) blocks() {
	for i, b := range l.seed.Blocks {
		l.exec("INSERT INTO blocks (id, seq, layer, height, blob) VALUES ($1, $2, $3, $4, $5)",
			[]byte(b.ID), int64(i+1), int64(b.Layer), int64(b.Height), []byte(b.Encoded))
		for _, id := range b.Txs {
			l.exec("INSERT INTO block_transactions (id, layer, block) VALUES ($1, $2, $3)", []byte(id), int64(b.Layer),
				[]byte(b.ID))
		}
	}
}

// latest has the newest versions of the seed's accounts.
type latest map[wire.Address]wire.Account

func (r latest) Account(a wire.Address) (wire.Account, error) {
	if account, ok := r[a]; ok {
		return account, nil
	}
	return wire.Account{Address: a}, nil
}

func (l *loader) latest() latest {
	out := make(latest)
	for _, a := range l.seed.Accounts {
		account := wire.Account{
			Layer: wire.LayerID(a.Layer), Address: l.seed.Address(l, a.Address),
			NextNonce: a.Nonce, Balance: uint64(a.Balance), State: a.State,
		}
		if a.Template != "" {
			template := l.seed.Address(l, a.Template)
			account.TemplateAddress = &template
		}
		out[account.Address] = account
	}
	return out
}

func (l *loader) transactions() {
	net := l.seed.Network()
	id := net.Genesis.ID()
	machine := vm.New(vm.ParamsOf(&net), signing.NewVerifier(id[:]))
	accounts := l.latest()
	for i, tx := range l.seed.Transactions {
		if !tx.HasHeader {
			l.exec("INSERT INTO transactions (id, raw, received) VALUES ($1, $2, $3)", []byte(tx.ID), []byte(tx.Raw),
				int64(i+1))
			continue
		}
		var parsed vm.Transaction
		require.NoError(l, machine.Parse(&parsed, tx.Raw, accounts))
		header := codec.MustEncode(&parsed.Header)
		l.exec("INSERT INTO transactions (id, raw, received, header, principal, nonce) VALUES ($1, $2, $3, $4, $5, $6)",
			[]byte(tx.ID), []byte(tx.Raw), int64(i+1), header, parsed.Header.Principal[:], int64(parsed.Header.Nonce))
		if tx.Result == nil {
			continue
		}
		result := wire.TransactionResult{
			Status: tx.Result.Status, Message: tx.Result.Message,
			Gas: uint64(tx.Result.Gas), Fee: uint64(tx.Result.Fee),
			Block: wire.BlockID(tx.Result.Block), Layer: wire.LayerID(tx.Result.Layer),
		}
		touched := make([][]byte, len(tx.Result.Addresses))
		for j, a := range tx.Result.Addresses {
			touched[j] = l.address(a)
			result.Addresses = append(result.Addresses, wire.Address(touched[j]))
		}
		l.exec("INSERT INTO results (id, layer, block, header, result, addresses) VALUES ($1, $2, $3, $4, $5, $6)",
			[]byte(tx.ID), int64(tx.Result.Layer), []byte(tx.Result.Block), header, codec.MustEncode(&result), touched)
	}
}

func (l *loader) consensus() {
	l.exec("INSERT INTO network (genesis_id) VALUES ($1)", []byte(l.seed.GenesisID))
	for _, y := range l.seed.Layers {
		l.exec("INSERT INTO layers (layer, processed, aggregated_hash) VALUES ($1, $2, $3)", int64(y.Layer),
			y.Processed, optional(y.Aggregated))
	}
	// The seed's node, go-spacemesh, calls each processed layer verified.
	l.exec("INSERT INTO finality (final_layer) SELECT coalesce(max(layer), 0) FROM layers WHERE processed")
	for _, b := range l.seed.Blocks {
		if b.Valid != nil {
			l.exec("INSERT INTO block_validity (block, layer, valid) VALUES ($1, $2, $3)", []byte(b.ID),
				int64(b.Layer), *b.Valid)
		}
	}
	// A ballot of the latest layer. Its content is not used.
	l.exec("INSERT INTO ballots (id, atx, layer, first, blob) VALUES ($1, $2, $3, false, '')",
		make([]byte, 20), make([]byte, 32), int64(l.seed.LatestLayer))
}

func (l *loader) activation() {
	for i, a := range l.seed.ATXs {
		var previous []byte
		if wire.Hash32(a.Previous) != (wire.Hash32{}) {
			previous = a.Previous
		}
		l.exec(`INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence,
				vrf_nonce, effective_units, units, commitment, received, previous, validity, version)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $11, $12, $13, $14, 0, 1)`,
			int64(i+1), []byte(a.ID), int64(a.PublishEpoch), []byte(a.Smesher), l.address(a.Coinbase), int64(a.Weight),
			int64(a.BaseHeight), int64(a.Ticks), int64(a.Sequence), int64(a.VRFNonce), int64(a.Units),
			optional(a.Commitment), int64(a.Received), optional(previous))
	}
	for i, m := range l.seed.Malfeasance {
		l.exec("INSERT INTO malicious (seq, node_id, received, proof) VALUES ($1, $2, $3, $4)",
			int64(i+1), []byte(m.Smesher), m.Received*1e9, []byte(m.Proof))
	}
}
