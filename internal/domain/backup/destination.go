package backup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"filippo.io/age"

	"github.com/smeshery/smeshery/internal/platform/blobstore"
)

const (
	archiveExtension = ".age"
	indexExtension   = ".json"
	maxArchiveBytes  = 1 << 30
	maxIndexBytes    = 64 << 20
	// kept is how many backups stay although they are superseded.
	kept = 48
)

// Errors of a destination.
var (
	ErrNoBackup = errors.New("no backup found")
	ErrReadBack = errors.New("the data read back from the destination differs from what was written")
	ErrUnlisted = errors.New("the destination does not list the new backup, so a restore would not find it")
)

var indexName = regexp.MustCompile(`^(backup-(\d{8,18})-\w+-\w+)\.json$`)

// archiveAddress splits the address of one archive into its directory, its name, and the parameters of its bucket.
var archiveAddress = regexp.MustCompile(`^([^?]*[/\\])?([^/\\?]+\.age)(\?.*)?$`)

// Address returns the address of one archive in a destination, as Load accepts it.
func Address(destination, file string) string {
	directory, _, _ := strings.Cut(destination, "?")
	parameters := strings.TrimPrefix(destination, directory)
	return strings.TrimSuffix(directory, "/") + "/" + file + parameters
}

// Destination has the backups of one node.
type Destination struct{ blobstore.Store }

// stored is a backup in a destination. Its name has no extension.
type stored struct {
	number uint64
	name   string
}

// list returns the complete backups, the newest first.
func (d Destination) list(ctx context.Context) (all []stored, _ error) {
	files, err := d.List(ctx)
	if err != nil {
		return nil, fmt.Errorf("list backups: %w", err)
	}
	for _, file := range files {
		if match := indexName.FindStringSubmatch(file); match != nil {
			number, _ := strconv.ParseUint(match[2], 10, 64) // it has at most 18 digits
			all = append(all, stored{number: number, name: match[1]})
		}
	}
	slices.SortFunc(all, func(a, b stored) int {
		return cmp.Or(cmp.Compare(b.number, a.number), cmp.Compare(b.name, a.name))
	})
	return all, nil
}

func (d Destination) index(ctx context.Context, of stored) (index *Index, _ error) {
	file := of.name + indexExtension
	content, err := d.Read(ctx, file, maxIndexBytes)
	if err == nil {
		index, err = decodeIndex(content)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	return index, nil
}

// Head is the newest backup of a destination. Without any backup, it has no keys.
type Head struct {
	Index
	number uint64
}

// Head reads the index of the newest backup.
func (d Destination) Head(ctx context.Context) (*Head, error) {
	all, err := d.list(ctx)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return new(Head), nil
	}
	index, err := d.index(ctx, all[0])
	if errors.Is(err, ErrInvalid) {
		return nil, fmt.Errorf("%w; delete that file if the node has all its keys", err)
	}
	if err != nil {
		return nil, err
	}
	return &Head{Index: *index, number: all[0].number}, nil
}

// Append writes the backup that follows a head, reads it back, and returns the name of its archive. A writer that was
// paused has an old head, so its backup does not count as newer than the later backups of other writers.
func (d Destination) Append(ctx context.Context, head *Head, archive *Archive, to Recipients) (string, error) {
	encrypted, err := archive.encrypt(to)
	if err != nil {
		return "", err
	}
	index, err := json.Marshal(indexOf(archive, to))
	if err != nil {
		return "", err
	}
	// The random part keeps replicas from overwriting each other's files.
	created := archive.Created.UTC().Format("20060102T150405Z")
	name := fmt.Sprintf("backup-%08d-%s-%.6s", head.number+1, created, rand.Text())
	err = d.writeVerified(ctx, name+archiveExtension, encrypted, maxArchiveBytes)
	if err == nil {
		err = d.writeVerified(ctx, name+indexExtension, index, maxIndexBytes)
	}
	if err == nil {
		err = d.checkListed(ctx, name)
	}
	if err != nil {
		_ = d.remove(ctx, name) // the first error is the cause
		return "", err
	}
	return name + archiveExtension, nil
}

func (d Destination) writeVerified(ctx context.Context, file string, content []byte, limit int64) error {
	if err := d.Write(ctx, file, content); err != nil {
		return fmt.Errorf("write %s: %w", file, err)
	}
	found, err := d.Read(ctx, file, limit)
	if err != nil {
		return fmt.Errorf("read %s back: %w", file, err)
	}
	if !bytes.Equal(found, content) {
		return fmt.Errorf("%s: %w", file, ErrReadBack)
	}
	return nil
}

// checkListed looks for a backup as a restore does. It need not be the newest, because other replicas write too.
func (d Destination) checkListed(ctx context.Context, name string) error {
	all, err := d.list(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(all, func(s stored) bool { return s.name == name }) {
		return fmt.Errorf("%s: %w", name, ErrUnlisted)
	}
	return nil
}

// remove deletes the index first, so that no index vouches for a missing archive.
func (d Destination) remove(ctx context.Context, name string) error {
	if err := d.Delete(ctx, name+indexExtension); err != nil {
		return err
	}
	return d.Delete(ctx, name+archiveExtension)
}

// Prune deletes each old backup that the next remaining one supersedes. So the last backup of every key stays.
func (d Destination) Prune(ctx context.Context) error {
	all, err := d.list(ctx)
	if err != nil || len(all) <= kept {
		return err
	}
	var newer *Index
	for _, old := range all[kept-1:] {
		index, err := d.index(ctx, old)
		if errors.Is(err, ErrInvalid) { // its archive may have any key
			continue
		}
		if err != nil {
			return err
		}
		if newer == nil || !newer.supersedes(index) {
			newer = index
		} else if err := d.remove(ctx, old.name); err != nil {
			return fmt.Errorf("delete %s: %w", old.name, err)
		}
	}
	return nil
}

// Load decrypts one archive, or the newest archive of a destination. It never falls back to an older one, which
// may have an identity that has moved to another node since.
func Load(ctx context.Context, source string, keys []age.Identity) (*Archive, error) {
	store, file, err := locate(ctx, source)
	if err != nil {
		return nil, err
	}
	encrypted, err := store.Read(ctx, file, maxArchiveBytes)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	archive, err := decrypt(encrypted, keys)
	if err != nil {
		return nil, fmt.Errorf("decrypt %s: %w", file, err)
	}
	return archive, nil
}

func locate(ctx context.Context, source string) (_ blobstore.Store, file string, _ error) {
	if match := archiveAddress.FindStringSubmatch(source); match != nil {
		store, err := blobstore.Open(cmp.Or(match[1], ".") + match[3])
		return store, match[2], err
	}
	store, err := blobstore.Open(source)
	if err != nil {
		return nil, "", err
	}
	all, err := Destination{store}.list(ctx)
	if err != nil {
		return nil, "", err
	}
	if len(all) == 0 {
		return nil, "", fmt.Errorf("%w in %s", ErrNoBackup, source)
	}
	return store, all[0].name + archiveExtension, nil
}
