package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// libraries is a directory with what `make libpost` builds.
var libraries string

func TestMain(m *testing.M) {
	m.Run()
	_ = os.RemoveAll(libraries)
}

// build fills libraries, and returns the output of the compiler.
var build = sync.OnceValues(func() (out []byte, err error) {
	libraries, err = os.MkdirTemp("", "libpost")
	if err != nil {
		return nil, err
	}
	return exec.Command("../../scripts/libpost", libraries).CombinedOutput()
})

func requireLibraries(t *testing.T) {
	t.Helper()
	needs.Time(t)
	out, err := build()
	require.NoError(t, err, "%s", out)
}

// compile returns a program of testdata that is linked with library.
func compile(t *testing.T, source string, library ...string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "program")
	args := []string{
		"-std=c11", "-D_DEFAULT_SOURCE", "-Wall", "-Wextra", "-Werror", "-I", libraries, "-o",
		program, filepath.Join("testdata", source),
	}
	out, err := exec.Command("cc", append(args, library...)...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return program
}

func sharedLibrary() []string {
	return []string{"-L" + libraries, "-Wl,-rpath," + libraries, "-lpost", "-lpthread"}
}

func TestLibpost_Functions(t *testing.T) {
	requireLibraries(t)
	for name, library := range map[string][]string{
		"shared": sharedLibrary(), "static": {filepath.Join(libraries, "libpost.a"), "-lpthread", "-ldl", "-lm"},
	} {
		t.Run(name, func(t *testing.T) {
			program := compile(t, "calls.c", library...)
			opts := postdata.Options{
				Dir: postdata.At(t.TempDir()), NodeID: wire.NodeID{1}, CommitmentATX: wire.ATXID{2}, NumUnits: 2,
				MaxFileSize: 4096, BatchSize: 100, Engine: cpu.New(1),
				Params: post.Params{
					MinNumUnits: 1, MaxNumUnits: 2, LabelsPerUnit: 256, K1: 12, Scrypt: post.Scrypt{N: 2, R: 1, P: 1},
				},
			}
			session, err := postdata.Open(opts)
			require.NoError(t, err)
			require.NoError(t, session.Run(t.Context()))
			commitment := fmt.Sprintf("%x", post.Commitment(opts.NodeID, opts.CommitmentATX))
			out, err := exec.Command(program, opts.Dir.String(), commitment).CombinedOutput()
			require.NoError(t, err, "%s", out)
			require.Equal(t, "passed\n", string(out))
		})
	}
}

// proofFields are the fields of a case, which a check may replace.
type proofFields struct {
	NodeID        vectors.Hex    `json:"node_id"`
	CommitmentATX vectors.Hex    `json:"commitment_atx_id"`
	N             uint64         `json:"scrypt_n"`
	LabelsPerUnit vectors.Uint64 `json:"labels_per_unit"`
	NumUnits      uint32         `json:"num_units"`
	MinNumUnits   uint32         `json:"min_num_units"`
	MaxNumUnits   uint32         `json:"max_num_units"`
	Challenge     vectors.Hex
	K1, K2        uint32
	PowDifficulty vectors.Hex `json:"pow_difficulty"`
	Nonce         uint32
	Pow           vectors.Uint64
	Indices       vectors.Hex
}

// proofCheck is a call of libpost and its result.
type proofCheck struct {
	Verify struct {
		Mode      string
		Index, K3 int
		Seed      vectors.Hex
	}
	Result struct {
		ABI     string
		IndexID int `json:"index_id"`
	}
}

func TestLibpost_ProofVectors(t *testing.T) {
	requireLibraries(t)
	command := exec.CommandContext(t.Context(), compile(t, "verify.c", sharedLibrary()...))
	calls, err := command.StdinPipe()
	require.NoError(t, err)
	output, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	results := bufio.NewReader(output)
	tags := map[string]int{"Ok": 0, "Invalid": 1, "InvalidIndex": 2}
	vectors.Run(t, "post/proofs", func(t *testing.T, raw json.RawMessage) {
		var c struct {
			Proof  json.RawMessage
			Checks []json.RawMessage
		}
		require.NoError(t, json.Unmarshal(raw, &c))
		seen := make(map[string]int)
		for _, changes := range c.Checks {
			var f proofFields
			var check proofCheck
			for _, from := range [][]byte{raw, c.Proof, changes} {
				require.NoError(t, json.Unmarshal(from, &f))
			}
			require.NoError(t, json.Unmarshal(changes, &check))
			require.Contains(t, tags, check.Result.ABI)
			kind := check.Verify.Mode + check.Result.ABI
			seen[kind]++
			if seen[kind] > 2 {
				continue // pkg/post runs all checks; each takes a RandomX hash
			}
			call(t, calls, &f, &check)
			result, err := results.ReadString('\n')
			require.NoError(t, err)
			require.Equal(t, fmt.Sprintf("%d %d\n", tags[check.Result.ABI], check.Result.IndexID), result,
				"%s", changes)
		}
	})
	require.NoError(t, calls.Close())
	require.NoError(t, command.Wait())
}

// call writes a line for verify.c.
func call(t *testing.T, to io.Writer, f *proofFields, check *proofCheck) {
	t.Helper()
	var line bytes.Buffer
	fmt.Fprintf(&line, "%d %d .%s %d %d %d %d .%s .%s .%s %d %d %d .%s %s %d .%s\n", f.K1, f.K2, f.PowDifficulty,
		f.MinNumUnits, f.MaxNumUnits, f.LabelsPerUnit, f.N, f.NodeID, f.CommitmentATX, f.Challenge,
		f.NumUnits, f.Nonce, f.Pow, f.Indices, check.Verify.Mode, check.Verify.Index+check.Verify.K3, check.Verify.Seed)
	_, err := to.Write(line.Bytes())
	require.NoError(t, err)
}
