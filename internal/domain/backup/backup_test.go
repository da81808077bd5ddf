package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/blobstore"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
)

func archiveOf(seeds ...byte) *Archive {
	archive := &Archive{Version: Version, Created: time.Unix(1_700_000_000, 0).UTC()}
	for _, seed := range seeds {
		key := signing.NewKey([32]byte{seed})
		doc := records.New(new(network.Fastnet()), key.NodeID(), archive.Created)
		doc.Stale = true
		identity := Identity{Name: fmt.Sprint(seed, ".key"), Key: &Key{key}, Records: *doc}
		archive.Identities = append(archive.Identities, identity)
	}
	return archive
}

func newKey(t *testing.T) ([]age.Identity, Recipients) {
	key, err := age.GenerateX25519Identity()
	require.NoError(t, err)
	return []age.Identity{key}, Recipients{key.Recipient().String()}
}

func appendTo(t *testing.T, d Destination, archive *Archive, to Recipients) string {
	head, err := d.Head(t.Context())
	require.NoError(t, err)
	file, err := d.Append(t.Context(), head, archive, to)
	require.NoError(t, err)
	return file
}

// memory is a store that loses the last bytes of each file.
type memory struct {
	blobstore.Store
	files map[string][]byte
	loses int
}

func (m memory) List(context.Context) ([]string, error) {
	return slices.Collect(maps.Keys(m.files)), nil
}

func (m memory) Read(_ context.Context, name string, _ int64) ([]byte, error) {
	return m.files[name], nil
}

func (m memory) Write(_ context.Context, name string, content []byte) error {
	m.files[name] = content[:len(content)-m.loses]
	return nil
}

func (m memory) Delete(_ context.Context, name string) error {
	delete(m.files, name)
	return nil
}

func TestLoad_ReadsTheNewestWhateverTheClockSaid(t *testing.T) {
	dir := t.TempDir()
	store, err := blobstore.Open(dir)
	require.NoError(t, err)
	keys, recipients := newKey(t)
	_, err = Load(t.Context(), dir, keys)
	require.ErrorIs(t, err, ErrNoBackup)

	early := archiveOf(1)
	early.Created = early.Created.AddDate(10, 0, 0)
	first := appendTo(t, Destination{store}, early, recipients)
	last := appendTo(t, Destination{store}, archiveOf(1, 2), recipients)
	for source, expected := range map[string]*Archive{dir: archiveOf(1, 2), filepath.Join(dir, first): early} {
		loaded, err := Load(t.Context(), source, keys)
		require.NoError(t, err)
		require.Equal(t, expected, loaded)
	}
	otherKeys, _ := newKey(t)
	_, err = Load(t.Context(), dir, otherKeys)
	require.ErrorAs(t, err, new(*age.NoIdentityMatchError))

	require.NoError(t, os.Truncate(filepath.Join(dir, last), 500))
	_, err = Load(t.Context(), dir, keys)
	require.ErrorContains(t, err, last)
}

func TestAppend_WritesNoPlainKey(t *testing.T) {
	store := memory{files: make(map[string][]byte)}
	_, recipients := newKey(t)
	archive := archiveOf(1)
	appendTo(t, Destination{store}, archive, recipients)
	seed := keyfile.Format(archive.Identities[0].Key.Key)[:64]
	require.Len(t, store.files, 2)
	for _, content := range store.files {
		require.NotContains(t, string(content), string(seed))
	}
}

func TestAppend_NoticesADestinationThatLies(t *testing.T) {
	store := memory{files: make(map[string][]byte), loses: 1}
	_, recipients := newKey(t)
	_, err := Destination{store}.Append(t.Context(), new(Head), archiveOf(1), recipients)
	require.ErrorIs(t, err, ErrReadBack)
	require.Empty(t, store.files)
}

// staleListing is a store that lists no new file.
type staleListing struct{ memory }

func (staleListing) List(context.Context) ([]string, error) { return nil, nil }

func TestAppend_FailsIfARestoreWouldNotFindTheBackup(t *testing.T) {
	_, recipients := newKey(t)
	planted, err := json.Marshal(indexOf(archiveOf(1), recipients))
	require.NoError(t, err)
	for name, destination := range map[string]Destination{
		"stale listing": {staleListing{memory{files: make(map[string][]byte)}}},
		"last number":   {memory{files: map[string][]byte{"backup-999999999999999999-a-b.json": planted}}},
	} {
		head, err := destination.Head(t.Context())
		require.NoError(t, err, name)
		_, err = destination.Append(t.Context(), head, archiveOf(1), recipients)
		require.ErrorIs(t, err, ErrUnlisted, name)
	}
}

func TestPrune_KeepsTheLastBackupOfEachKeyAndRecipient(t *testing.T) {
	store := memory{files: map[string][]byte{"notes.json": nil}}
	destination := Destination{store}
	backUp := func(times int, archive *Archive, to Recipients) (last string) {
		for range times {
			last = appendTo(t, destination, archive, to)
			require.NoError(t, destination.Prune(t.Context()))
		}
		return last
	}
	_, former := newKey(t)
	_, current := newKey(t)
	ofFormerRecipient := backUp(3, archiveOf(1, 2), former)
	ofRemovedKey := backUp(3, archiveOf(1, 2), current)
	const damaged = "backup-00000006-a-b.json"
	backUp(1, archiveOf(1), current)
	store.files[damaged] = nil
	backUp(kept+3, archiveOf(1), current)
	for _, file := range []string{"notes.json", damaged, ofFormerRecipient, ofRemovedKey} {
		require.Contains(t, store.files, file)
	}
	require.Len(t, store.files, 2+2*(kept+2))
}

func TestRecipients_RefuseAPrivateKeyWithoutQuotingIt(t *testing.T) {
	keys, _ := newKey(t)
	require.EqualError(t, Recipients{fmt.Sprint(keys[0])}.Check(), "recipient 1: "+ErrRecipient.Error())
	require.Equal(t, ErrRecipient, Recipients{}.Check())
}

func TestDecode_RefusesHostileArchives(t *testing.T) {
	for name, change := range map[string]func(*Archive){
		"version":       func(a *Archive) { a.Version++ },
		"path":          func(a *Archive) { a.Identities[0].Name = "../a.key" },
		"same name":     func(a *Archive) { a.Identities[0].Name = a.Identities[1].Name },
		"no key":        func(a *Archive) { a.Identities[0].Key = nil },
		"other records": func(a *Archive) { a.Identities[0].Records = a.Identities[1].Records },
		"export":        func(a *Archive) { a.Identities[0].Records.Stale = false },
		"unknown slot":  func(a *Archive) { a.Identities[0].Records.Signed = []records.Slot{{Kind: "new"}} },
	} {
		archive := archiveOf(1, 2)
		change(archive)
		plain, err := json.Marshal(archive)
		require.NoError(t, err)
		_, err = decode(bytes.NewReader(plain))
		require.ErrorIs(t, err, ErrInvalid, name)
	}
}

func FuzzDecode(f *testing.F) {
	for _, seed := range []any{archiveOf(1, 2), indexOf(archiveOf(1), Recipients{"age1"})} {
		plain, err := json.Marshal(seed)
		require.NoError(f, err)
		f.Add(plain)
	}
	f.Fuzz(func(t *testing.T, plain []byte) {
		if index, err := decodeIndex(plain); err == nil {
			require.True(t, index.supersedes(index))
		}
		if archive, err := decode(bytes.NewReader(plain)); err == nil {
			require.Len(t, indexOf(archive, nil).Keys, len(archive.Identities))
			for _, identity := range archive.Identities {
				require.NotEqual(t, signing.Active, identity.Records.Record().State())
			}
		}
	})
}
