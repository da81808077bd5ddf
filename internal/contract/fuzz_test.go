package contract_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
)

// forms returns an empty message of each type with SCALE encoding.
func forms() []codec.Serializer {
	return []codec.Serializer{
		new(contract.SignRequest), new(contract.SignReply), new(contract.VRFRequest), new(contract.VRFReply), new(contract.IdentitiesReply),
		new(contract.ConsensusReply), new(contract.Tick), new(validation.Result), new(contract.FetchRequest), new(contract.FetchReply),
		new(contract.ExecuteRequest), new(contract.ExecuteReply), new(contract.RevertRequest), new(contract.RevertReply),
		new(contract.SelectRequest), new(contract.SelectReply), new(contract.LayerData), new(contract.ProcessRequest), new(contract.ProcessReply),
		new(contract.AcquireRequest), new(contract.AcquireReply), new(contract.HeartbeatRequest), new(contract.HeartbeatReply), new(contract.FinishRequest),
		new(contract.AnnounceRequest), new(contract.AnnounceReply), new(contract.SubmitRequest), new(contract.TaskReply),
		new(contract.PostInitInput), new(contract.PostProveInput), new(contract.PostProveResult), new(contract.K2PowInput), new(contract.K2PowResult), new(contract.PostCheckInput),
		new(contract.PostVerifyInput), new(contract.PostVerifyResult), new(contract.BallotChain), new(contract.StoredBallots),
	}
}

// FuzzForms decodes arbitrary bytes, and compares messages after a round trip.
func FuzzForms(f *testing.F) {
	for i, form := range forms() {
		b, err := codec.Encode(form)
		require.NoError(f, err)
		f.Add(uint8(i), b)
		f.Add(uint8(i), append(b, 0))
	}
	f.Fuzz(func(t *testing.T, kind uint8, b []byte) {
		all := forms()
		form, again := all[int(kind)%len(all)], forms()[int(kind)%len(all)]
		if codec.Decode(b, form) != nil {
			return
		}
		encoded, err := codec.Encode(form)
		require.NoError(t, err)
		require.NoError(t, codec.Decode(encoded, again))
		require.Equal(t, form, again)
	})
}

// Releases that apply one layer at a time reject longer messages.
func TestExecute_OlderReleases(t *testing.T) {
	require.Len(t, codec.MustEncode(&contract.ExecuteRequest{Layer: 9}), 4+20)
	require.Len(t, codec.MustEncode(&contract.ExecuteReply{Executed: 1}), 32+4+4)
}
