package vectors

import (
	"bytes"
	"compress/gzip"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// Environment variables for other directories than testdata.
const (
	DirEnv           = "VECTORS_DIR"
	RecordingsDirEnv = "RECORDINGS_DIR"
)

// File is a vector file: a description and a list of cases.
type File struct {
	Description string            `json:"description"`
	Source      any               `json:"source"`
	Cases       []json.RawMessage `json:"cases"`
}

// Dir returns the directory of the vectors.
func Dir() string { return dirOr(DirEnv, "vectors") }

// RecordingsDir returns the directory of the recorded networks.
func RecordingsDir() string { return dirOr(RecordingsDirEnv, "recordings") }

// GoSpacemeshDir returns the directory with the files that go-spacemesh has written.
func GoSpacemeshDir() string { return ownDir("go-spacemesh") }

// dirOr returns the directory in an environment variable, or by default the one in testdata. Relative
// paths start at the root of the repository, because tests run in the directories of their packages.
func dirOr(env, name string) string {
	dir := os.Getenv(env)
	switch {
	case dir == "":
		return ownDir(name)
	case !filepath.IsAbs(dir):
		return filepath.Join(root(), dir)
	}
	return dir
}

func ownDir(name string) string { return filepath.Join(root(), "testdata", name) }

// root returns the root of the repository: the directory above the working directory with go.work. With
// -trimpath the compiler does not record it.
func root() string {
	dir, err := os.Getwd()
	for err == nil && dir != filepath.Dir(dir) {
		if _, missing := os.Stat(filepath.Join(dir, "go.work")); missing == nil {
			return dir
		}
		dir = filepath.Dir(dir)
	}
	return "."
}

// Read returns the bytes of <area>/<file>.json, from the plain or the gzipped file. Files that do not
// exist in another directory are read from testdata.
func Read(name string) ([]byte, error) {
	dir := Dir()
	raw, err := readFrom(dir, name)
	if !errors.Is(err, fs.ErrNotExist) {
		return raw, err
	}
	if _, missing := os.Stat(dir); missing != nil {
		return nil, missing
	}
	return readFrom(ownDir("vectors"), name)
}

func readFrom(dir, name string) ([]byte, error) {
	path := filepath.Join(dir, filepath.FromSlash(name)+".json")
	raw, err := os.ReadFile(path)
	if err == nil || !errors.Is(err, fs.ErrNotExist) {
		return raw, err
	}
	packed, err := os.ReadFile(path + ".gz")
	if err != nil {
		return nil, err
	}
	zip, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("%s.gz: %w", path, err)
	}
	return io.ReadAll(zip)
}

// Load decodes a vector file into out, for files with other fields than File has.
func Load(t testing.TB, name string, out any) {
	t.Helper()
	raw, err := Read(name)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(raw, out); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

// Run runs each case of <area>/<file> as a subtest, below one with the name of the file. T is the type of
// a case. A file without cases fails.
func Run[T any](t *testing.T, name string, check func(t *testing.T, c T)) {
	t.Helper()
	t.Run(name+".json", func(t *testing.T) {
		var file File
		Load(t, name, &file)
		if len(file.Cases) == 0 {
			t.Fatalf("%s has no cases", name)
		}
		for i, raw := range file.Cases {
			var label struct {
				Name string `json:"name"`
			}
			var c T
			if err := json.Unmarshal(raw, &label); err != nil {
				t.Fatalf("case %d: %v", i, err)
			}
			t.Run(fmt.Sprintf("%d/%s", i, label.Name), func(t *testing.T) {
				if err := json.Unmarshal(raw, &c); err != nil {
					t.Fatalf("decode case: %v", err)
				}
				check(t, c)
			})
		}
	})
}

// Hex is a byte string in lower-case hex.
type Hex []byte

// UnmarshalJSON reads hex; null leaves the value nil.
func (h *Hex) UnmarshalJSON(raw []byte) error {
	var s *string
	if err := json.Unmarshal(raw, &s); err != nil || s == nil {
		return err
	}
	b, err := hex.DecodeString(*s)
	if err != nil {
		return err
	}
	*h = b
	return nil
}

func (h Hex) String() string { return hex.EncodeToString(h) }

// Array32 returns the value as an array. It panics unless there are 32 bytes.
func (h Hex) Array32() [32]byte { return [32]byte(h) }

// Uint64 is an integer, as a decimal string or as a number.
type Uint64 uint64

// UnmarshalJSON reads both forms.
func (u *Uint64) UnmarshalJSON(raw []byte) error {
	raw = bytes.Trim(raw, `"`)
	_, err := fmt.Sscanf(string(raw), "%d", (*uint64)(u))
	return err
}
