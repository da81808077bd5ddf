package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// recording is a directory of gzipped JSON lines.
type recording struct {
	decoder
	dir      string
	manifest *Manifest
	params   network.Params
	// unsorted files are sorted when they are read.
	unsorted map[Kind]bool
}

func openRecording(ctx context.Context, dir string) (Source, error) {
	m, err := ReadManifest(filepath.Join(dir, manifestFile))
	if err != nil {
		return nil, err
	}
	if m.Files == nil {
		return nil, &Error{
			Path: filepath.Join(dir, manifestFile),
			Err:  errors.New("files is missing: it has the number of rows of each file"),
		}
	}
	r := &recording{dir: dir, manifest: m, unsorted: make(map[Kind]bool)}
	if r.params, err = m.Params(); err != nil {
		return nil, &Error{Path: filepath.Join(dir, manifestFile), Err: err}
	}
	r.decoder = r.rows
	err = cmp.Or(
		check(ctx, r, PoetProofs, readPoetProof), check(ctx, r, ATXs, readATX),
		check(ctx, r, ActiveSets, readActiveSet), check(ctx, r, Beacons, readBeacon),
		check(ctx, r, Transactions, readTransaction), check(ctx, r, Ballots, readBallot),
		check(ctx, r, Blocks, readBlock), check(ctx, r, Certificates, readCertificate),
		check(ctx, r, Layers, readLayer), check(ctx, r, Accounts, readAccount),
		check(ctx, r, Rewards, readReward), check(ctx, r, Identities, readIdentity),
		check(ctx, r, Marriages, readMarriage),
	)
	if err != nil {
		return nil, err
	}
	return r, nil
}

func (r *recording) path(k Kind) string { return filepath.Join(r.dir, string(k)+".jsonl.gz") }

// check parses a whole file, compares its number of rows, and records whether it is sorted.
func check[T any](ctx context.Context, r *recording, k Kind, read func(*fields) T) error {
	expected, ok := r.manifest.Files[string(k)]
	if !ok {
		return &Error{Path: filepath.Join(r.dir, manifestFile), Err: fmt.Errorf("files.%s is missing", k)}
	}
	var last *fields
	n := 0
	of := goSpacemeshTables()[k]
	err := lines(ctx, r.path(k), func(f *fields) bool {
		read(f)
		if n > 0 && of.compare(last, f) > 0 {
			r.unsorted[k] = true
		}
		last = f
		n = n + 1
		return f.err == nil
	})
	if err == nil && n != expected {
		return &Error{r.path(k), n, fmt.Errorf("%d rows, but the manifest has %d", n, expected)}
	}
	return err
}

// rows returns those of a file in sorted order.
func (r *recording) rows(ctx context.Context, k Kind) rawRows {
	return func(visit func(*fields) bool) error {
		if !r.unsorted[k] {
			return lines(ctx, r.path(k), visit)
		}
		var all []*fields
		if err := lines(ctx, r.path(k), func(f *fields) bool { all = append(all, f); return true }); err != nil {
			return err
		}
		slices.SortStableFunc(all, goSpacemeshTables()[k].compare)
		for _, f := range all {
			if !visit(f) {
				return f.errorIn(r.path(k))
			}
		}
		return nil
	}
}

// compare orders two lines by the numbers that a database sorts by, with null first.
func (t table) compare(a, b *fields) int {
	number := func(f *fields, name string) int64 {
		if _, isID := f.values[name].(string); isID || !f.has(name) {
			return math.MinInt64
		}
		return int64(f.u64(name))
	}
	return slices.CompareFunc(t.order, t.order, func(name, _ string) int {
		return cmp.Compare(number(a, name), number(b, name))
	})
}

func (r *recording) Name() string           { return r.dir }
func (r *recording) Params() network.Params { return r.params }
func (r *recording) Count(k Kind) int       { return r.manifest.Files[string(k)] }
func (r *recording) Close() error           { return nil }

// Object implements Source. It reads the whole file of the kind, since there is no index.
func (r *recording) Object(ctx context.Context, k wire.Hint, hash wire.Hash32) (body []byte, err error) {
	of, ok := goSpacemeshTables()[KindOf(k)]
	if !ok {
		return nil, nil
	}
	err = lines(ctx, r.path(KindOf(k)), func(f *fields) bool {
		// The further names are those of readIdentity.
		if wire.LeftAligned32(f.optionalBytes(of.key, "pubkey", "id")) == hash {
			body = f.optionalBytes(of.body, "blob")
		}
		return body == nil
	})
	return body, err
}
