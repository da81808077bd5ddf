package postgres_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/confinetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestStart_WhereHugePagesAreForbidden(t *testing.T) {
	needs.Time(t)
	confinetest.Run(t, nil, func() {
		confinetest.ForbidHugePages(t)
		s := start(t, t.TempDir())
		require.Equal(t, "off", query[string](t, s.URL(s.Database()), "", "SHOW huge_pages"))
	})
}
