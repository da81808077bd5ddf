package pagecache_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/domain/read/pagecache"
)

// numbers is a page of the list of multiples of its filter. Each version begins later
// than the one before.
func numbers(filter int, version int64, after *int, skip int64) (page []int) {
	next := int(version) * filter
	if after != nil {
		next = *after + filter
	}
	for range 10 {
		page = append(page, next+int(skip)*filter)
		next += filter
	}
	return page
}

func TestRead_MatchesUncachedPages(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cursors := pagecache.New[int, int]()
		version := int64(1)
		for range rapid.IntRange(1, 400).Draw(t, "pages") {
			version += rapid.Int64Range(-1, 1).Draw(t, "change") * rapid.Int64Range(0, 1).Draw(t, "changes")
			filter, offset := rapid.IntRange(1, 400).Draw(t, "filter"), rapid.Int64Range(0, 2000).Draw(t, "offset")
			got, err := pagecache.Read(cursors, filter, version, offset, func(v *int) int { return *v },
				func(after *int, skip int64) ([]int, error) {
					require.GreaterOrEqual(t, skip, int64(0))
					page := numbers(filter, version, after, skip)
					return page, nil
				})
			require.NoError(t, err)
			expected := numbers(filter, version, nil, offset)
			require.Equal(t, expected, got)
		}
	})
}

// Clients that page concurrently skip nothing after their first page.
func TestRead_SkipsNothingTwice(t *testing.T) {
	cursors := pagecache.New[int, int]()
	for page := range int64(100) {
		for client := range int64(20) {
			start := client * 5000
			_, err := pagecache.Read(cursors, 1, 7, start+page*10, func(v *int) int { return *v },
				func(after *int, skip int64) ([]int, error) {
					if page > 0 {
						require.Zero(t, skip)
					}
					found := numbers(1, 7, after, skip)
					return found, nil
				})
			require.NoError(t, err)
		}
	}
}

func TestRead_WithoutACache(t *testing.T) {
	var cursors *pagecache.Cursors[int, int]
	got, err := pagecache.Read(cursors, 3, 1, 30, func(v *int) int { return *v },
		func(after *int, skip int64) ([]int, error) {
			require.Nil(t, after)
			return []int{int(skip)}, nil
		})
	require.NoError(t, err)
	require.Equal(t, []int{30}, got)
}
