package main

// #define POST_TYPES_ONLY
// #include "post.h"
import "C"

import (
	"math"
	"runtime"
	"sync"
	"unsafe"

	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
)

// verifier verifies proofs with one RandomX cache or dataset.
type verifier struct {
	pow *randomx.Hasher

	mu   sync.Mutex
	last *post.Verifier // programs use the parameters of one network
}

var verifiers objects[*verifier]

//export recommended_pow_flags
func recommended_pow_flags() (flags C.RandomXFlag) {
	defer recovered("recommended_pow_flags", &flags, 0)
	best, err := randomx.RecommendedFlags()
	if err != nil {
		report(levelError, "recommended_pow_flags: %v", err)
	}
	return C.RandomXFlag(best)
}

// powConfig configures a hasher for as many threads.
func powConfig(flags C.RandomXFlag, threads int) randomx.Config {
	chosen := randomx.Flags(flags)
	cfg := randomx.Config{Key: []byte(post.PowKey), VMs: threads, InitCores: threads, Flags: &chosen}
	if chosen&randomx.FlagFullMem != 0 {
		cfg.Mode = randomx.Fast
	}
	return cfg
}

//export new_verifier
func new_verifier(flags C.RandomXFlag, out **C.Verifier) (result C.NewVerifierResult) {
	defer recovered("new_verifier", &result, C.NewVerifierResult_Failed)
	if out == nil {
		return C.NewVerifierResult_InvalidArgument
	}
	var pow *randomx.Hasher
	err := randomx.Check()
	if err == nil {
		pow, err = randomx.New(powConfig(flags, runtime.GOMAXPROCS(0)))
	}
	if err != nil {
		report(levelError, "new_verifier: %v", err)
		return C.NewVerifierResult_Failed
	}
	*out = (*C.Verifier)(verifiers.add(&verifier{pow: pow}))
	return C.NewVerifierResult_Ok
}

//export free_verifier
func free_verifier(address *C.Verifier) {
	defer recovered("free_verifier", new(int), 0)
	if v, ok := verifiers.remove(unsafe.Pointer(address)); ok {
		v.pow.Close()
	}
}

//export verify_proof
func verify_proof(
	address *C.Verifier, proof C.Proof, metadata *C.ProofMetadata, cfg C.ProofConfig, init C.InitConfig,
) C.VerifyResult {
	return verify(address, &proof, metadata, &cfg, &init, post.All)
}

//export verify_proof_index
func verify_proof_index(
	address *C.Verifier, proof C.Proof, metadata *C.ProofMetadata, cfg C.ProofConfig, init C.InitConfig,
	index C.uintptr_t,
) C.VerifyResult {
	return verify(address, &proof, metadata, &cfg, &init, func() post.Selection {
		return post.One(int(min(index, math.MaxInt)))
	})
}

//export verify_proof_subset
func verify_proof_subset(
	address *C.Verifier, proof C.Proof, metadata *C.ProofMetadata, cfg C.ProofConfig, init C.InitConfig,
	k3 C.uintptr_t, seed *C.uint8_t, length C.uintptr_t,
) C.VerifyResult {
	return verify(address, &proof, metadata, &cfg, &init, func() post.Selection {
		return post.Subset(uint32(min(k3, math.MaxUint32)), unsafe.Slice((*byte)(seed), length))
	})
}

// verify verifies the indices of a proof that selection returns, which may panic.
func verify(
	address *C.Verifier, proof *C.Proof, metadata *C.ProofMetadata, cfg *C.ProofConfig, init *C.InitConfig,
	selection func() post.Selection,
) (result C.VerifyResult) {
	invalid := C.VerifyResult{tag: C.VerifyResult_InvalidArgument}
	defer recovered("verify_proof", &result, invalid)
	v, ok := verifiers.get(unsafe.Pointer(address))
	if !ok || metadata == nil {
		return invalid
	}
	network, err := v.of(params(cfg, init))
	if err == nil {
		err = network.Verify(&post.Task{
			Proof: post.Proof{
				Nonce: uint32(proof.nonce),
				Pow:   uint64(proof.pow), Indices: unsafe.Slice((*byte)(proof.indices.ptr), proof.indices.len),
			},
			Statement: post.Statement{
				NodeID: array32(&metadata.node_id[0]), CommitmentATX: array32(&metadata.commitment_atx_id[0]),
				Challenge: array32(&metadata.challenge[0]), NumUnits: uint32(metadata.num_units),
			},
			Select: selection(),
		})
	}
	return resultOf(err)
}

// resultOf returns the result of a verification. Internal errors do not mean that the proof is invalid.
func resultOf(err error) (result C.VerifyResult) {
	if err == nil {
		return C.VerifyResult{tag: C.VerifyResult_Ok}
	}
	if ordinal, ok := post.InvalidIndex(err); ok {
		result.tag = C.VerifyResult_InvalidIndex
		(*C.VerifyResult_InvalidIndex_Body)(unsafe.Pointer(&result.anon0)).index_id = C.uintptr_t(ordinal)
		return result
	}
	if post.RuleOf(err) != "" {
		return C.VerifyResult{tag: C.VerifyResult_Invalid}
	}
	report(levelError, "verify_proof: %v", err)
	return C.VerifyResult{tag: C.VerifyResult_InvalidArgument}
}

func params(cfg *C.ProofConfig, init *C.InitConfig) post.Params {
	return post.Params{
		MinNumUnits: uint32(init.min_num_units),
		MaxNumUnits: uint32(init.max_num_units), LabelsPerUnit: uint64(init.labels_per_unit),
		K1: uint32(cfg.k1), K2: uint32(cfg.k2),
		PowDifficulty: array32(&cfg.pow_difficulty[0]), Scrypt: cost(init.scrypt),
	}
}

func cost(s C.ScryptParams) post.Scrypt {
	return post.Scrypt{N: uint64(s.n), R: uint64(s.r), P: uint64(s.p)}
}

// of returns a verifier for the parameters. It keeps the last one with its memory.
func (v *verifier) of(p post.Params) (*post.Verifier, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.last != nil && v.last.Params() == p {
		return v.last, nil
	}
	created, err := post.NewVerifier(p, v.pow, runtime.GOMAXPROCS(0))
	if err == nil {
		v.last = created
	}
	return created, err
}
