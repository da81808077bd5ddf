package postdata

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The bounds of a search. A disk may also have any number of files that are no PoST data.
const (
	searchDepth       = 8
	searchDirectories = 1 << 15
	// searchEntries is for each directory.
	searchEntries = 1 << 16
)

// unsearched are patterns of directories that have only copies or remains of files.
var unsearched = []string{"lost+found", ".snapshot*", ".zfs", ".Trash*", "$RECYCLE.BIN", "System Volume Information"}

// Search finds the directories of a disk that may have PoST data. It reads names only, and follows no links.
type Search struct {
	// Root is the disk's path. Skip are paths below it that are not entered.
	Root string
	Skip []string
	// Timeout is for each system call. A directory that hangs is skipped.
	Timeout time.Duration
}

// Candidates are the result of a Search.
type Candidates struct {
	// Dirs have metadata or labels. They are sorted by depth, then by name.
	Dirs []Dir
	// Named are the identities that have an entry in the root; see Find.
	Named []wire.NodeID
	// KeyFile is the path of a file that is named like a private key; empty if there is none.
	KeyFile string
	// OtherFile is the path of a file that is no PoST data; empty if there is none.
	OtherFile string
	// Missed is the first reason why the search may have missed data.
	Missed error
}

// listing is what a search needs of a directory.
type listing struct {
	data, truncated bool
	key, other      string
	dirs            []string
	named           []wire.NodeID
}

// Run searches level by level, so that a large tree of other files does not hide the data beside it. It fails only if
// the root cannot be read, or ctx ends.
func (s *Search) Run(ctx context.Context) (found Candidates, _ error) {
	queue := []Dir{{root: s.Root, owned: true}}
	for i := 0; i < len(queue) && ctx.Err() == nil; i++ {
		dir := queue[i]
		l, err := diskwatch.Run(ctx, dir.String(), s.Timeout, func(context.Context) (listing, error) {
			return listNames(dir.String())
		})
		switch {
		case i == 0 && err != nil:
			return found, err
		case i == 0:
			found.Named = l.named
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			found.noteMissed(err)
		}
		found.addFiles(dir, &l)
		queue = s.descend(queue, dir, l.dirs, &found)
	}
	return found, context.Cause(ctx)
}

func (c *Candidates) addFiles(dir Dir, l *listing) {
	if l.truncated {
		c.noteMissed(fmt.Errorf("%s has more than %d entries", dir, searchEntries))
	}
	if l.key != "" && c.KeyFile == "" {
		c.KeyFile = filepath.Join(dir.String(), l.key)
	}
	if l.other != "" && c.OtherFile == "" {
		c.OtherFile = filepath.Join(dir.String(), l.other)
	}
	if l.data {
		c.Dirs = append(c.Dirs, dir)
	}
}

// descend adds subdirectories to the queue.
func (s *Search) descend(queue []Dir, parent Dir, names []string, found *Candidates) []Dir {
	if len(names) > 0 && len(parent.steps()) == searchDepth {
		found.noteMissed(fmt.Errorf("%s has directories more than %d levels deep", parent, searchDepth))
		return queue
	}
	for _, name := range names {
		dir := Dir{root: s.Root, below: filepath.Join(parent.below, name), owned: true}
		if len(queue) == searchDirectories {
			found.noteMissed(fmt.Errorf("%s has more than %d directories", s.Root, searchDirectories))
			break
		}
		if !slices.Contains(s.Skip, dir.String()) {
			queue = append(queue, dir)
		}
	}
	return queue
}

func (c *Candidates) noteMissed(err error) {
	if c.Missed == nil {
		c.Missed = err
	}
}

// listNames classifies the entries of a directory by their names.
//
// It does not use os.Root, which reads the inode of each entry: that is a seek, and another disk may be mounted
// there. If the path is replaced by a link meanwhile, only names are read through it.
func listNames(path string) (l listing, _ error) {
	dir, err := openDir(path)
	if err != nil {
		return l, err
	}
	defer func() {
		defer diskwatch.Call(path)()
		_ = dir.Close()
	}()
	seen := 0
	for err == nil && !l.truncated {
		var entries []fs.DirEntry
		done := diskwatch.Call(path)
		entries, err = dir.ReadDir(256)
		done()
		for _, e := range entries {
			l.add(e)
		}
		seen += len(entries)
		l.truncated = seen > searchEntries
	}
	slices.Sort(l.dirs)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return l, err
}

func openDir(path string) (*os.File, error) {
	defer diskwatch.Call(path)()
	return os.Open(path + string(filepath.Separator)) // with the separator, a pipe is an error and does not block
}

// add notes whether an entry is named for an identity, may be a key, is PoST data, or is a directory to search.
func (l *listing) add(e fs.DirEntry) {
	name := e.Name()
	if raw, err := hex.DecodeString(name); err == nil && len(raw) == len(wire.NodeID{}) {
		l.named = append(l.named, wire.NodeID(raw))
	}
	namedLikeKey := name == "key.bin" || name == "wallet.json" || filepath.Ext(name) == ".key"
	if namedLikeKey && !e.IsDir() {
		l.key = max(l.key, name) // the same one in each search, whatever the order of the entries
	}
	if !e.IsDir() && !strings.HasPrefix(name, "postdata_") {
		l.other = max(l.other, name)
	}
	visibleName := strings.TrimSuffix(name, hiddenSuffix)
	isLabelFile := strings.HasPrefix(name, "postdata_") && filepath.Ext(visibleName) == ".bin"
	if isLabelFile || name == post.MetadataFile {
		l.data = true
	}
	if e.IsDir() && !isUnsearched(name) {
		l.dirs = append(l.dirs, name)
	}
}

func isUnsearched(name string) bool {
	return slices.ContainsFunc(unsearched, func(pattern string) bool {
		matches, _ := filepath.Match(pattern, name) // the patterns are valid
		return matches
	})
}
