package historyfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// recording is a directory of gzipped JSON lines.
type recording struct {
	rowfile.Decoder
	dir      string
	manifest *Manifest
	params   network.Params
	// unsorted files are sorted when they are read.
	unsorted map[history.Kind]bool
}

// openRecording reads the manifest of a directory, and validates every row of its files.
func openRecording(ctx context.Context, dir string) (history.Source, error) {
	m, err := ReadManifest(filepath.Join(dir, manifestFile))
	if err != nil {
		return nil, err
	}
	if m.Files == nil {
		return nil, &history.Error{
			Path: filepath.Join(dir, manifestFile),
			Err:  errors.New("files is missing: it lists each file's row count"),
		}
	}
	r := &recording{dir: dir, manifest: m, unsorted: make(map[history.Kind]bool)}
	if r.params, err = m.Params(); err != nil {
		return nil, &history.Error{Path: filepath.Join(dir, manifestFile), Err: err}
	}
	r.Decoder = r.rows
	err = cmp.Or(
		check(ctx, r, history.PoetProofs, rowfile.ReadPoetProof), check(ctx, r, history.ATXs, rowfile.ReadATX),
		check(ctx, r, history.ActiveSets, rowfile.ReadActiveSet), check(ctx, r, history.Beacons, rowfile.ReadBeacon),
		check(ctx, r, history.Transactions, rowfile.ReadTransaction),
		check(ctx, r, history.Ballots, rowfile.ReadBallot),
		check(ctx, r, history.Blocks, rowfile.ReadBlock), check(ctx, r, history.Certificates, rowfile.ReadCertificate),
		check(ctx, r, history.Layers, rowfile.ReadLayer), check(ctx, r, history.Accounts, rowfile.ReadAccount),
		check(ctx, r, history.Rewards, rowfile.ReadReward), check(ctx, r, history.Identities, rowfile.ReadIdentity),
		check(ctx, r, history.Marriages, rowfile.ReadMarriage),
	)
	if err != nil {
		return nil, err
	}
	return r, nil
}

func (r *recording) path(k history.Kind) string { return filepath.Join(r.dir, string(k)+".jsonl.gz") }

// check parses a whole file, compares its number of rows, and records whether it is sorted.
func check[T any](ctx context.Context, r *recording, k history.Kind, read func(*rowfile.Fields) T) error {
	expected, ok := r.manifest.Files[string(k)]
	if !ok {
		return &history.Error{Path: filepath.Join(r.dir, manifestFile), Err: fmt.Errorf("files.%s is missing", k)}
	}
	var last *rowfile.Fields
	n := 0
	of := gospacemesh.StateTables()[k]
	err := lines(ctx, r.path(k), func(f *rowfile.Fields) bool {
		read(f)
		if n > 0 && of.Compare(last, f) > 0 {
			r.unsorted[k] = true
		}
		last = f
		n++
		return f.Err == nil
	})
	if err == nil && n != expected {
		return &history.Error{Path: r.path(k), Line: n,
			Err: fmt.Errorf("%d rows, but the manifest has %d", n, expected)}
	}
	return err
}

// rows returns the rows of a file in sorted order.
func (r *recording) rows(ctx context.Context, k history.Kind) rowfile.RawRows {
	return func(visit func(*rowfile.Fields) bool) error {
		if !r.unsorted[k] {
			return lines(ctx, r.path(k), visit)
		}
		var all []*rowfile.Fields
		collect := func(f *rowfile.Fields) bool {
			all = append(all, f)
			return true
		}
		if err := lines(ctx, r.path(k), collect); err != nil {
			return err
		}
		slices.SortStableFunc(all, gospacemesh.StateTables()[k].Compare)
		for _, f := range all {
			if !visit(f) {
				return lineError(r.path(k), f)
			}
		}
		return nil
	}
}

func (r *recording) Name() string             { return r.dir }
func (r *recording) Params() network.Params   { return r.params }
func (r *recording) Count(k history.Kind) int { return r.manifest.Files[string(k)] }
func (r *recording) Close() error             { return nil }

// Object implements Source. It reads the whole file of the kind, since there is no index.
func (r *recording) Object(ctx context.Context, k wire.Hint, hash wire.Hash32) (body []byte, err error) {
	of, ok := gospacemesh.StateTables()[history.KindOf(k)]
	if !ok {
		return nil, nil
	}
	err = lines(ctx, r.path(history.KindOf(k)), func(f *rowfile.Fields) bool {
		// The further names are the same as in ReadIdentity.
		if wire.LeftAligned32(f.OptionalBytes(of.Key, "pubkey", "id")) == hash {
			body = f.OptionalBytes(of.Body, "blob")
		}
		return body == nil
	})
	return body, err
}
