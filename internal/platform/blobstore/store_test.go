package blobstore

import (
	"context"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/fakes3"
)

func open(t *testing.T, address string) Store {
	store, err := Open(address)
	require.NoError(t, err)
	return store
}

func TestStore_KeepsFiles(t *testing.T) {
	server := httptest.NewServer(fakes3.New())
	defer server.Close()
	setKeys(t)
	ctx := t.Context()
	require.NoError(t, open(t, "s3://backups/farm2?endpoint="+server.URL).Write(ctx, "foreign", []byte("x")))
	bucket := "s3://backups/farm?endpoint=" + server.URL
	for address, isLocal := range map[string]bool{t.TempDir(): true, bucket: false} {
		store := open(t, address)
		require.NoError(t, store.Write(ctx, "a", []byte("four")))
		names, err := store.List(ctx)
		require.NoError(t, err)
		require.Equal(t, []string{"a"}, names)
		content, err := store.Read(ctx, "a", 4)
		require.NoError(t, err)
		require.Equal(t, "four", string(content))
		_, err = store.Read(ctx, "a", 3)
		require.ErrorIs(t, err, ErrTooLarge)
		shared, err := store.SharesFileSystem(ctx, t.TempDir())
		require.NoError(t, err)
		require.Equal(t, isLocal, shared)

		require.NoError(t, store.Delete(ctx, "a"))
		require.NoError(t, store.Delete(ctx, "a"))
		_, err = store.Read(ctx, "a", 4)
		require.Error(t, err)
	}
}

func TestBucket_UsesRotatedCredentials(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.Header.Get("Authorization"), "Credential=new/") {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "credentials")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", file)
	for _, variable := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_PROFILE"} {
		t.Setenv(variable, "")
	}
	store := open(t, "s3://backups?region=here&endpoint="+server.URL)
	writeAs := func(user string) error {
		profile := "[default]\naws_secret_access_key=x\naws_access_key_id=" + user
		require.NoError(t, os.WriteFile(file, []byte(profile), 0o600))
		return store.Write(t.Context(), "a", []byte("x"))
	}
	require.Error(t, writeAs("old"))
	require.NoError(t, writeAs("new"))
}

func TestDirectory_IsNeverCreated(t *testing.T) {
	store := open(t, filepath.Join(t.TempDir(), "unmounted"))
	require.ErrorIs(t, store.Write(t.Context(), "a", nil), fs.ErrNotExist)
	_, err := store.List(t.Context())
	require.ErrorIs(t, err, fs.ErrNotExist)
}

func TestDirectory_AbandonsACallThatHangs(t *testing.T) {
	dir := open(t, t.TempDir()).(*directory)
	ctx, cancel := context.WithCancel(t.Context())
	release := make(chan struct{})
	_, err := call(ctx, dir, func() (any, error) {
		cancel()
		<-release
		return nil, nil
	})
	require.ErrorIs(t, err, context.Canceled)
	require.ErrorIs(t, dir.Write(ctx, "a", nil), context.Canceled)
	close(release)
	names, err := dir.List(t.Context())
	require.NoError(t, err)
	require.Empty(t, names, "no second call begins while one hangs")
}

func TestOpen_RefusesAddressWithoutQuotingSecrets(t *testing.T) {
	for _, address := range []string{
		"https://host/bucket", "s3://", "s3://user:hidden@bucket", "s3://bucket?password=hidden",
		"s3://bucket?endpoint=host", "s3://bucket?endpoint=https://user:hidden@host", "s3://b?endpoint=https://host/b",
	} {
		_, err := Open(address)
		require.ErrorIs(t, err, ErrAddress, address)
		require.NotContains(t, err.Error(), "hidden")
	}
}
