package keyfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/platform/textfile/textfiletest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestKeyFile_Vectors(t *testing.T) {
	type keyCase struct {
		Content   string      `json:"content"`
		Accepted  bool        `json:"accepted"`
		PublicKey vectors.Hex `json:"public_key"`
		Seed      vectors.Hex `json:"seed"`
	}
	vectors.Run(t, "crypto/key_file", func(t *testing.T, c keyCase) {
		key, err := Parse([]byte(c.Content))
		if !c.Accepted {
			require.Error(t, err)
			return
		}
		require.NoError(t, err)
		require.Equal(t, wire.NodeID(c.PublicKey), key.NodeID())
		require.Equal(t, c.Seed.Array32(), key.Seed())
	})
}

func TestLoad_DirectoryRules(t *testing.T) {
	dir := filepath.Join(t.TempDir(), Dir)
	_, err := Load(dir)
	require.ErrorIs(t, err, ErrNoKeys)

	created := []Identity{{Name: LocalName, Key: signing.NewKey([32]byte{9})}}
	require.NoError(t, Store(dir, created[0]))
	again, err := Load(dir)
	require.NoError(t, err)
	require.Equal(t, created, again)
	info, err := os.Stat(filepath.Join(dir, LocalName))
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), info.Mode().Perm())

	require.ErrorIs(t, Store(dir, created[0]), os.ErrExist)
	require.NoError(t, os.Mkdir(filepath.Join(dir, "sub.key"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "notes.txt"), nil, 0o600))
	_, err = Load(dir)
	require.NoError(t, err, "directories and other files are ignored")

	require.NoError(t, Store(dir, Identity{"b.key", signing.NewKey([32]byte{2})}))
	require.NoError(t, Store(dir, Identity{"a.key", signing.NewKey([32]byte{1})}))
	found, err := Load(dir)
	require.NoError(t, err)
	require.Equal(t, []string{"a.key", "b.key", LocalName}, []string{found[0].Name, found[1].Name, found[2].Name})

	require.NoError(t, Store(dir, Identity{"c.key", signing.NewKey([32]byte{1})}))
	_, err = Load(dir)
	require.ErrorIs(t, err, ErrDuplicate)
}

func TestLoad_RejectsExposedKeys(t *testing.T) {
	dir := filepath.Join(t.TempDir(), Dir)
	require.NoError(t, Store(dir, Identity{Name: LocalName, Key: signing.NewKey([32]byte{1})}))
	path := filepath.Join(dir, LocalName)
	for _, mode := range []os.FileMode{0o640, 0o604, 0o620} {
		require.NoError(t, os.Chmod(path, mode))
		_, err := Load(dir)
		require.ErrorIs(t, err, ErrExposed)
		require.ErrorContains(t, err, "chmod 600 "+path)
	}
	require.NoError(t, os.Chmod(path, 0o600))
	_, err := Load(dir)
	require.NoError(t, err)
}

func TestPatterns(t *testing.T) {
	p := Patterns{LocalName, "rack7-*.key"}
	require.NoError(t, p.Check())
	for name, want := range map[string]bool{
		"local.key": true, "rack7-a.key": true, "a.key": false, "rack8-a.key": false, "": false,
	} {
		require.Equal(t, want, p.Match(name), name)
	}
	require.False(t, Patterns{}.Match(LocalName))
	require.ErrorContains(t, Patterns{"*", "[a"}.Check(), `"[a"`)
}

func FuzzParse(f *testing.F) {
	f.Add(Format(signing.NewKey([32]byte{1})))
	f.Fuzz(func(t *testing.T, content []byte) {
		if key, err := Parse(content); err == nil {
			require.Len(t, content, Size)
			again, err := Parse(Format(key))
			require.NoError(t, err)
			require.Equal(t, key, again)
		}
	})
}

func TestStore_OnAFullDisk(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 1)
	dir := filepath.Join(disk.Dir, Dir)
	kept := Identity{Name: "a.key", Key: signing.NewKey([32]byte{1})}
	require.NoError(t, Store(dir, kept))
	disk.Fill()
	lost := Identity{Name: "b.key", Key: signing.NewKey([32]byte{2})}
	require.ErrorIs(t, Store(dir, lost), unix.ENOSPC)
	found, err := Load(dir) // a file without a key would make all keys unusable
	require.NoError(t, err)
	require.Equal(t, []Identity{kept}, found)
	disk.Free()
	require.NoError(t, Store(dir, lost))
}

// A copy to a full disk can leave an empty key file.
func TestLoad_NamesAnEmptyFile(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a.key"), nil, 0o600))
	_, err := Load(dir)
	require.ErrorContains(t, err, "a.key is empty")
}

func TestLoad_AfterAnEditor(t *testing.T) {
	dir, key := t.TempDir(), signing.NewKey([32]byte{1})
	require.NoError(t, os.Symlink("user@host.1", filepath.Join(dir, ".#a.key")))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "._a.key"), nil, 0o644))
	for _, ending := range []string{"", "\n", "\r\n", "\r\n\r\n"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "a.key"), append(Format(key), ending...), 0o600))
		found, err := Load(dir)
		require.NoError(t, err, "%q", ending)
		require.Equal(t, []Identity{{"a.key", key}}, found)
	}
	textfiletest.Each(t, "a.key", string(Format(key))+" \n", func(t *testing.T, path string) {
		found, err := Load(filepath.Dir(path))
		require.NoError(t, err)
		require.Equal(t, []Identity{{"a.key", key}}, found)
	})
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a.key"), append(Format(key), "\nmore\n"...), 0o600))
	_, err := Load(dir)
	require.ErrorIs(t, err, ErrLength)
}
