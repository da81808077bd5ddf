package pagecache_test

import (
	"slices"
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

// behind returns ascending numbers after a key; some of them repeat.
func behind(rows []int, after *int, skip, limit int64) []int {
	if after != nil {
		first, _ := slices.BinarySearch(rows, *after+1)
		rows = rows[first:]
	}
	rows = rows[min(skip, int64(len(rows))):]
	return rows[:min(limit, int64(len(rows)))]
}

func repeating(t *rapid.T) []int {
	rows := rapid.SliceOfN(rapid.IntRange(0, 40), 1, 100).Draw(t, "rows")
	slices.Sort(rows)
	return rows
}

func TestReadRuns_MatchesUncachedPages(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rows, cursors := repeating(t), pagecache.New[int, int]()
		for range rapid.IntRange(1, 50).Draw(t, "pages") {
			offset, limit := rapid.Int64Range(0, 110).Draw(t, "offset"), rapid.Int64Range(1, 10).Draw(t, "limit")
			got, err := pagecache.ReadRuns(cursors, 1, 1, offset, func(v *int) int { return *v },
				func(after *int, skip int64) ([]int, error) {
					return behind(rows, after, skip, limit), nil
				})
			require.NoError(t, err)
			require.Equal(t, behind(rows, nil, offset, limit), got)
		}
	})
}

// A caller that reads one row more than it returns, and continues, skips only the repeats
// of the key at which the page begins.
func TestReadRuns_SkipsOnlyRepeats(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rows, cursors := repeating(t), pagecache.New[int, int]()
		limit := rapid.Int64Range(1, 10).Draw(t, "limit")
		for offset := int64(0); offset < int64(len(rows)); offset += limit {
			_, err := pagecache.ReadRuns(cursors, 1, 1, offset, func(v *int) int { return *v },
				func(after *int, skip int64) ([]int, error) {
					require.Equal(t, rows[offset], behind(rows, after, 0, 1)[0])
					return behind(rows, after, skip, limit+1), nil
				})
			require.NoError(t, err)
		}
	})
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
