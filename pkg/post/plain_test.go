package post

import (
	"bytes"
	"crypto/aes"
	"encoding/binary"
	"math/big"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zeebo/blake3"
	"pgregory.net/rapid"
)

// plain verifies a task step by step, as in spec 02 §9, with only the label function of
// the package.
type plain struct {
	Params
	Task
}

func blake(parts ...[]byte) *blake3.Digest {
	h := blake3.New()
	_, _ = h.Write(slices.Concat(parts...))
	return h.Digest()
}

func le(v uint64, size int) []byte { return binary.LittleEndian.AppendUint64(nil, v)[:size] }

func (p *plain) verify() (Rule, int) {
	st, proof := &p.Statement, &p.Proof
	labels := uint64(st.NumUnits) * p.LabelsPerUnit
	bits := new(big.Int).SetUint64(labels).BitLen()
	powInput := slices.Concat(le(proof.Pow, 7), []byte{byte(proof.Nonce / 16)}, st.Challenge[:8], st.NodeID[:])
	hash, _ := hashPow{}.Hash(powInput)
	limit := new(big.Int).SetBytes(p.PowDifficulty[:])
	switch {
	case st.NumUnits < max(p.MinNumUnits, 1):
		return RuleNumUnitsTooSmall, 0
	case st.NumUnits > p.MaxNumUnits:
		return RuleNumUnitsTooLarge, 0
	case proof.Nonce >= 4096:
		return RuleNonceGroup, 0
	case new(big.Int).SetBytes(hash[:]).Cmp(limit.Div(limit, big.NewInt(int64(st.NumUnits)))) >= 0:
		return RulePow, 0
	case len(proof.Indices) != (bits*int(p.K2)+7)/8:
		return RuleIndicesLength, 0
	case labels <= uint64(p.K1):
		return RuleNumLabels, 0
	}
	good := new(big.Int).Lsh(big.NewInt(int64(p.K1)), 64)
	good.Div(good, new(big.Int).SetUint64(labels))
	for _, ordinal := range p.selected() {
		if rule := p.index(ordinal, bits, good.Uint64()); rule != "" {
			return rule, ordinal
		}
	}
	return "", 0
}

func (p *plain) index(ordinal, bits int, good uint64) Rule {
	index := uint64(0)
	for b := range bits {
		at := ordinal*bits + b
		index += uint64(p.Proof.Indices[at/8]>>(at%8)&1) << b
	}
	commitment := make([]byte, 32)
	_, _ = blake(p.Statement.NodeID[:], p.Statement.CommitmentATX[:]).Read(commitment)
	label := make([]byte, 32)
	_ = DeriveKey(slices.Concat(commitment, le(index, 8), make([]byte, 32)), nil, p.Scrypt, label)
	key := slices.Concat(p.Statement.Challenge[:], le(uint64(p.Proof.Nonce/16), 4), le(p.Proof.Pow, 8))
	top := encrypted(key, label[:16])[p.Proof.Nonce%16]
	rest := encrypted(append(key, le(uint64(p.Proof.Nonce), 4)...), label[:16])
	switch {
	case top > byte(good>>56):
		return RuleIndexMsb
	case top == byte(good>>56) && binary.LittleEndian.Uint64(rest)<<8>>8 >= good<<8>>8:
		return RuleIndexLsb
	}
	return ""
}

func encrypted(seed, label []byte) []byte {
	key, out := make([]byte, 16), make([]byte, 16)
	_, _ = blake(seed).Read(key)
	block, _ := aes.NewCipher(key)
	block.Encrypt(out, label)
	return out
}

func (p *plain) selected() (ordinals []int) {
	for i := range int(p.K2) {
		ordinals = append(ordinals, i)
	}
	switch s := p.Select; {
	case s.mode == selectOne:
		return slices.DeleteFunc(ordinals, func(i int) bool { return i != s.ordinal })
	case s.mode == selectAll || s.k3 == p.K2:
		return ordinals
	}
	stream := blake(p.Select.seed, p.Statement.NodeID[:], p.Statement.Challenge[:])
	for t := range ordinals {
		left := len(ordinals) - t
		x := 65535
		for x >= 65535-65535%left {
			var two [2]byte
			_, _ = stream.Read(two[:])
			x = int(two[0]) + 256*int(two[1])
		}
		ordinals[t], ordinals[t+x%left] = ordinals[t+x%left], ordinals[t]
	}
	return ordinals[:min(p.Select.k3, p.K2)]
}

// TestVerify_MatchesPlain varies the network parameters, which the vectors do not
// cover, and the errors of a proof.
func TestVerify_MatchesPlain(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		params := testParams()
		params.LabelsPerUnit = rapid.Uint64Range(64, 300).Draw(t, "labels per unit")
		params.K1 = rapid.Uint32Range(1, 19).Draw(t, "k1")
		params.K2 = rapid.Uint32Range(1, params.K1).Draw(t, "k2")
		params.Scrypt.N = 1 << rapid.IntRange(1, 4).Draw(t, "log n")
		st := Statement{NumUnits: rapid.Uint32Range(1, 5).Draw(t, "units")}
		copy(st.Challenge[:], rapid.SliceOfN(rapid.Byte(), 32, 32).Draw(t, "challenge"))
		task := proved(t, params, st)
		task.Select = rapid.SampledFrom([]Selection{
			All(), One(0), One(int(params.K2)), Subset(params.K2, nil),
			Subset(1, []byte("seed")), Subset(params.K2+1, []byte("more")),
		}).Draw(t, "mode")
		spoil(t, &params, &task)
		v, err := NewVerifier(params, hashPow{}, 1)
		require.NoError(t, err)
		want, ordinal := (&plain{params, task}).verify()
		got := v.Verify(&task)
		require.Equal(t, want, RuleOf(got), "%v", got)
		if bad, ok := InvalidIndex(got); ok {
			require.Equal(t, ordinal, bad)
		}
	})
}

func spoil(t *rapid.T, params *Params, task *Task) {
	switch rapid.IntRange(0, 8).Draw(t, "spoiled") {
	case 0:
		task.Proof.Indices = bytes.Clone(task.Proof.Indices)
		task.Proof.Indices[rapid.IntRange(0, len(task.Proof.Indices)-1).Draw(t, "at")] ^= rapid.Byte().Draw(t, "flip")
	case 1:
		task.Proof.Nonce = rapid.Uint32Range(0, 4100).Draw(t, "nonce")
	case 2:
		task.Proof.Pow += rapid.Uint64Range(1, 4).Draw(t, "pow") << rapid.SampledFrom([]int{0, 56}).Draw(t, "shift")
	case 3:
		task.Statement.NumUnits = rapid.Uint32Range(0, 101).Draw(t, "other units")
	case 4:
		params.K1 = rapid.Uint32Range(0, 400).Draw(t, "other k1")
	case 5:
		params.K2 += rapid.Uint32Range(0, 8).Draw(t, "more k2")
	case 6:
		params.LabelsPerUnit = rapid.Uint64Range(1, 1000).Draw(t, "other labels per unit")
	}
}
