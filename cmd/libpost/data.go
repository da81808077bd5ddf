package main

// #define POST_TYPES_ONLY
// #include <stdlib.h>
// #include "post.h"
import "C"

import (
	"context"
	"errors"
	"math"
	"runtime"
	"unicode/utf8"
	"unsafe"

	"github.com/spacemeshos/post/shared"

	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
)

// directory returns false for NULL and names that are not UTF-8.
func directory(name *C.char) (postdata.Dir, bool) {
	path := C.GoString(name)
	return postdata.At(path), name != nil && utf8.ValidString(path)
}

//export verify_pos
func verify_pos(
	name *C.char, from, to *C.uint32_t, fraction C.double, scrypt C.ScryptParams,
) (result C.VerifyPosResult) {
	failed := C.VerifyPosResult{tag: C.VerifyPosResult_Failed}
	defer recovered("verify_pos", &result, failed)
	dir, ok := directory(name)
	if !ok || math.IsNaN(float64(fraction)) {
		return C.VerifyPosResult{tag: C.VerifyPosResult_InvalidArgument}
	}
	err := postdata.Check(context.Background(), dir, postdata.CheckConfig{
		Scrypt: cost(scrypt), From: file(from), To: file(to),
		Percent: float64(fraction), Threads: runtime.GOMAXPROCS(0),
	})
	if err == nil {
		return C.VerifyPosResult{tag: C.VerifyPosResult_Ok}
	}
	report(levelError, "verify_pos: %v", err)
	altered, ok := errors.AsType[*postdata.AlteredError](err)
	if !ok || altered.Missing {
		return failed
	}
	result.tag = C.VerifyPosResult_Invalid
	body := (*C.VerifyPosResult_Invalid_Body)(unsafe.Pointer(&result.anon0))
	body.offset = C.uint64_t(altered.Offset)
	index, err := shared.ParseFileIndex(altered.File)
	if err != nil {
		return failed
	}
	body.file = C.uintptr_t(index)
	return result
}

func file(number *C.uint32_t) *uint64 {
	if number == nil {
		return nil
	}
	k := uint64(*number)
	return &k
}

//export generate_proof
func generate_proof(
	name *C.char, challenge *C.uchar, cfg C.ProofConfig, nonces, threads C.uintptr_t, flags C.RandomXFlag,
) (result *C.Proof) {
	defer recovered("generate_proof", &result, nil)
	dir, ok := directory(name)
	invalid := !ok || challenge == nil || nonces == 0
	if invalid {
		report(levelError, "generate_proof: invalid argument")
		return nil
	}
	if threads == 0 {
		threads = C.uintptr_t(runtime.GOMAXPROCS(0))
	}
	proof, err := prove(dir, array32(challenge), &cfg, uint64(nonces), int(threads), flags)
	if err != nil {
		report(levelError, "generate_proof: %v", err)
		return nil
	}
	result = (*C.Proof)(C.malloc(C.sizeof_Proof))
	size := C.size_t(len(proof.Indices))
	*result = C.Proof{
		nonce: C.uint32_t(proof.Nonce), pow: C.uint64_t(proof.Pow),
		indices: C.ArrayU8{ptr: (*C.uint8_t)(C.CBytes(proof.Indices)), len: size, cap: size},
	}
	return result
}

func prove(
	dir postdata.Dir, challenge [32]byte, cfg *C.ProofConfig, nonces uint64, threads int, flags C.RandomXFlag,
) (*post.Proof, error) {
	meta, err := postdata.LoadMetadata(dir)
	if err != nil {
		return nil, err
	}
	network := params(cfg, &C.InitConfig{labels_per_unit: C.uint64_t(meta.LabelsPerUnit)})
	if network.Scrypt, err = postdata.FindCost(dir, meta); err != nil {
		return nil, err
	}
	pow := randomx.NewLazy(powConfig(flags, threads), 0)
	defer pow.Close()
	start := uint32(math.MaxUint32)
	proof, _, err := postdata.Prove(context.Background(), dir, challenge, postdata.ProveConfig{
		Params: network, Nonces: uint32(min(nonces, math.MaxUint32)), Threads: threads, Solver: pow, Pow: pow,
		Progress: func(p postdata.Pass, _ uint64) {
			if p.Start != start {
				start = p.Start
				report(levelInfo, "proving %s with nonces %d to %d", dir, p.Start, p.End-1)
			}
		},
		SaveFailed: func(err error) { report(levelError, "generate_proof: save the work: %v", err) },
	})
	return proof, err
}

//export free_proof
func free_proof(proof *C.Proof) {
	if proof != nil {
		C.free(unsafe.Pointer(proof.indices.ptr))
		C.free(unsafe.Pointer(proof))
	}
}
