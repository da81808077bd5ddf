package transfer

import (
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

func (s *source) failure() error {
	if err := s.cutOff.Load(); err != nil {
		return *err
	}
	return nil
}

func TestProbe_ReturnsTheErrorOfAWorkerWithANewKey(t *testing.T) {
	s := newSource(t, 1, 1024)
	s.described.Key = "the key before it joined again"
	condition, err := Probe(t.Context(), &s.described)
	require.NoError(t, err)
	require.Zero(t, condition)

	s.cutOff.Store(new(errclass.New(errclass.DNS, strings.Repeat("x", 10*maxCondition))))
	condition, err = Probe(t.Context(), &s.described)
	require.NoError(t, err)
	require.Equal(t, Condition{Error: strings.Repeat("x", maxCondition), Class: errclass.DNS}, condition)
	require.Zero(t, s.requests.Load(), "it must not need the node's permission")
}

func TestProbe_TakesNoOtherWorkerForTheSilentOne(t *testing.T) {
	s := newSource(t, 1, 1024)
	s.described.Worker, s.described.Key = "rack2", "the key of rack2"
	_, err := Probe(t.Context(), &s.described)
	require.ErrorIs(t, err, errOtherProcess)
}

func TestProbe_FindsThatNothingListens(t *testing.T) {
	closed, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, closed.Close())
	_, err = Probe(t.Context(), &contract.LabelServer{Addresses: []string{closed.Addr().String()}})
	require.Equal(t, errclass.Refused, errclass.Of(err))
}
