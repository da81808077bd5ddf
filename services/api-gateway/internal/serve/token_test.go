package serve

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
)

func writeToken(t *testing.T, file, letter string) string {
	token := strings.Repeat(letter, MinToken)
	require.NoError(t, os.WriteFile(file, []byte(token), 0o600))
	return token
}

func TestToken_EndsItsStreamsWhenReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		token := &Token{File: filepath.Join(t.TempDir(), "token")}
		header := metadata.Pairs("authorization", "Bearer "+writeToken(t, token.File, "a"))
		follow := func() error {
			ctx, cancel := context.WithTimeout(metadata.NewIncomingContext(t.Context(), header), 90*time.Second)
			defer cancel()
			return token.endWhenReplaced(nil, &streamWithContext{ctx: ctx}, new(grpc.StreamServerInfo),
				func(_ any, stream grpc.ServerStream) error {
					<-stream.Context().Done()
					return nil
				})
		}
		require.NoError(t, follow())
		writeToken(t, token.File, "b")
		began := time.Now()
		require.Equal(t, codes.Unauthenticated, status.Code(follow()))
		require.Equal(t, tokenInterval, time.Since(began))
	})
}

func TestTokenFiles_KeepTheTokenWhileTheDiskHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "token")
		expected := writeToken(t, file, "a")
		var files TokenFiles
		_, err := files.Read(file)
		require.NoError(t, err)

		writeToken(t, file, "b")
		defer diskwatch.Call(file)()
		require.NoError(t, actor.Sleep(t.Context(), time.Minute))
		token, err := files.Read(file)
		require.NoError(t, err)
		require.Equal(t, expected, token)
	})
}
