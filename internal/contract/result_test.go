package contract

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestResult_MissingObjectsArePacked(t *testing.T) {
	sent := validation.Result{Action: validation.Ignore, Missing: []validation.Missing{{Hint: wire.HintPoet}}}
	for i := range MaxMissing + 1 {
		sent.Missing = append(sent.Missing, validation.Missing{Hint: wire.HintATX, Hash: wire.Hash32{byte(i)}})
	}
	b, err := encodeResult(&sent)
	require.NoError(t, err)
	sent.Missing = sent.Missing[:MaxMissing] // the next validation reports further ones
	require.Less(t, len(b), 32*len(sent.Missing)+64)
	var got validation.Result
	require.NoError(t, decodeResult(b, &got))
	require.True(t, sent.Action == got.Action && slices.Equal(sent.Missing, got.Missing))
}

func TestResult_TextsAreTruncated(t *testing.T) {
	long := strings.Repeat("€", maxDetail)
	b, err := encodeResult(&validation.Result{Action: validation.Reject, Rule: long, Detail: long})
	require.NoError(t, err)
	var got validation.Result
	require.NoError(t, decodeResult(b, &got))
	require.Equal(t, validation.Result{
		Action: validation.Reject, Rule: long[:maxRule-1] + "?", Detail: long[:maxDetail-1] + "?",
	}, got)
}
