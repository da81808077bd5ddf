package store_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
)

func TestStatements_ByName(t *testing.T) {
	all, err := store.LoadStatements(fstest.MapFS{
		"sql/a.sql": file("-- About a.\n\n-- name: one\n-- Why.\nSELECT 1\n\n-- name: two\r\nSELECT 2\r\n"),
		"sql/b.sql": file("-- name: three\nSELECT 3"),
	})
	require.NoError(t, err)
	require.Equal(t, store.Statements{"one": "-- Why.\nSELECT 1", "two": "SELECT 2", "three": "SELECT 3"}, all)
	require.Panics(t, func() { all.Named("four") })
}

func TestStatements_Refused(t *testing.T) {
	for text, message := range map[string]string{
		"-- name: one\nSELECT 1\n-- name: one\nSELECT 2": `sql/a.sql: statement "one" is defined twice`,
		"-- name: one\n\n-- name: two\nSELECT 2":         `sql/a.sql: statement "one" is empty`,
	} {
		_, err := store.LoadStatements(fstest.MapFS{"sql/a.sql": file(text)})
		require.EqualError(t, err, message)
	}
}
