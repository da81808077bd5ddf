package node

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestProgress_Speed(t *testing.T) {
	at := func(second, done int64) Progress { return Progress{Done: done, At: time.Unix(second, 0)} }
	require.Equal(t, at(1, 100), at(9, 900).after(at(1, 100)), "too early")
	require.EqualValues(t, 100, at(41, 4100).after(at(1, 100)).PerSecond)
	require.Equal(t, at(41, 9000), at(41, 9000).after(at(1, 0)), "resumed")
	require.Equal(t, Progress{Done: 200}, Progress{Done: 200}.after(at(1, 100)), "its worker is gone")
}
