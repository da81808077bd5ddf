package main

// #define POST_TYPES_ONLY
// #include "post.h"
import "C"

import (
	"fmt"
	"math"
	"runtime"
	"sync"
	"unsafe"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/opencl"
	"github.com/smeshery/smeshery/pkg/post"
)

// initializer computes labels of one commitment.
type initializer struct {
	mu     sync.Mutex
	engine post.Engine
	close  func()
	job    post.LabelJob
}

var initializers objects[*initializer]

// open returns the engine of a provider, and how to release it. A GPU computes a label first, so that
// one that does not work is not used.
func open(provider uint32, n uint64) (post.Engine, func(), error) {
	if _, err := post.NewLabeler(post.Scrypt{N: n, R: 1, P: 1}); err != nil {
		return nil, nil, err
	}
	if provider == C.CPU_PROVIDER_ID {
		return cpu.New(runtime.GOMAXPROCS(0)), func() {}, nil
	}
	for _, d := range gpus() {
		if d.ID != provider {
			continue
		}
		e, err := opencl.New(d, opencl.Options{})
		if err != nil {
			return nil, nil, err
		}
		_, err = e.Labels(post.LabelJob{N: n}, make([]byte, post.LabelSize))
		return e, e.Close, err
	}
	return nil, nil, fmt.Errorf("there is no provider %d", provider)
}

//export new_initializer
func new_initializer(provider C.uint32_t, n C.uintptr_t, commitment, difficulty *C.uint8_t) (address *C.Initializer) {
	defer recovered("new_initializer", &address, nil)
	if commitment == nil {
		return nil
	}
	engine, closeEngine, err := open(uint32(provider), uint64(n))
	if err != nil {
		report(levelError, "new_initializer: %v", err)
		return nil
	}
	i := &initializer{
		engine: engine, close: closeEngine, job: post.LabelJob{N: uint64(n), Commitment: array32(commitment)},
	}
	if difficulty != nil {
		limit := array32(difficulty)
		i.job.Difficulty = &limit
	}
	return (*C.Initializer)(initializers.add(i))
}

func array32(from *C.uint8_t) [32]byte { return *(*[32]byte)(unsafe.Pointer(from)) }

//export initialize
func initialize(
	address *C.Initializer, start, end C.uint64_t, out *C.uint8_t, nonce *C.uint64_t,
) (result C.InitializeResult) {
	defer recovered("initialize", &result, C.InitializeResult_Error)
	i, ok := initializers.get(unsafe.Pointer(address))
	switch {
	case !ok || out == nil:
		return C.InitializeResult_InvalidArgument
	case end < start || end == math.MaxUint64 || end-start >= math.MaxInt/post.LabelSize:
		return C.InitializeResult_InvalidLabelsRange
	}
	found, err := i.labels(uint64(start), unsafe.Slice((*byte)(out), (end-start+1)*post.LabelSize))
	switch {
	case err != nil:
		report(levelError, "initialize: %v", err)
		return C.InitializeResult_Error
	case nonce == nil:
		return C.InitializeResult_Ok
	case !found.Found:
		return C.InitializeResult_OkNonceNotFound
	}
	*nonce = C.uint64_t(found.Nonce)
	return C.InitializeResult_Ok
}

func (i *initializer) labels(start uint64, out []byte) (post.NonceSearch, error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	job := i.job
	job.Start = start
	return i.engine.Labels(job, out)
}

//export free_initializer
func free_initializer(address *C.Initializer) {
	defer recovered("free_initializer", new(int), 0)
	if i, ok := initializers.remove(unsafe.Pointer(address)); ok {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.close()
	}
}
