package liveview

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func second(n int) *timestamppb.Timestamp {
	return timestamppb.New(time.Unix(1_900_000_000+int64(n), 0))
}

// at returns a status some seconds after genesis.
func at(seconds int, identities ...*pb.IdentityStep) *pb.Status {
	layer := uint32(max(seconds, 0) / 6)
	return &pb.Status{
		Time: second(seconds), Layer: layer, Epoch: layer / 10, Coinbase: "standalone1me",
		Clock:      &pb.Clock{Genesis: second(0), LayerDuration: durationpb.New(6 * time.Second), LayersPerEpoch: 10},
		Identities: identities, Totals: &pb.Totals{Identities: uint32(len(identities))},
	}
}

func identity(i int, state string) *pb.IdentityStep {
	return &pb.IdentityStep{
		Id: fmt.Sprintf("%02x%062d", i, 0), Name: string('a'+rune(i)) + ".key", State: pb.IdentityStateOf(state),
	}
}

func TestRender_BeforeGenesis(t *testing.T) {
	text := strings.Join(Render(at(-7), Size{80, 24}), "\n")
	require.Contains(t, text, "genesis in 7s")
	require.Contains(t, text, "identities starting")
	require.Contains(t, text, "last layer none yet")
}

func TestRender_FewIdentities(t *testing.T) {
	waiting, stuck := identity(1, "waiting_for_poet"), identity(2, "registering")
	waiting.StepDone, waiting.Until = new(0.5), second(169)
	stuck.Note = "no PoET\x1bavailable"
	s := at(139, waiting, stuck)
	s.Balance = 1_500_000_000
	s.Totals.Eligibilities = &pb.Eligibilities{
		Total: 5, Rewarded: 3, Lost: 2, Losses: []*pb.Loss{{Reason: "hare_failed", Count: 2}},
	}
	s.Layers = []*pb.Layer{
		{Number: 22, Proposals: 3, Decided: true, Output: "ab", Certified: true, Block: "ab", StateRoot: "cd"},
	}
	s.Problems = []*pb.Problem{{Summary: "Not synced", Detail: "0 peers"}}
	require.Equal(t, []string{
		"epoch 2    [██████··············] next in 41s",
		"layer 23   [███·················] next in 5s",
		"b 01000000  [██████████··········] waiting for PoET, 30s left",
		"c 02000000  registering (no PoET available)",
		"last layer 22: 3 proposals, hare output ab, certified",
		"block      applied ab, state root cd",
		"coinbase   standalone1me",
		"balance    1.500 SMH",
		"eligible   3 rewarded, 0 pending, 2 lost (2 hare failed)",
		"",
		"warning  Not synced",
		"         0 peers",
	}, Render(s, Size{100, 30}))
}

func TestRender_SummarizesManyIdentities(t *testing.T) {
	s := at(10)
	s.Totals = &pb.Totals{Identities: 100, States: []*pb.StateCount{
		{State: pb.IdentityState_initializing, Identities: 40, StepDone: new(0.5), Until: second(70)},
		{State: pb.IdentityState_published, Identities: 60, PublishEpoch: 3},
	}}
	lines := []string{
		"40 [██████████··········] initializing, 1m0s left for the slowest", "60 published in epoch 3",
	}
	require.Subset(t, Render(s, Size{100, 24}), []string{"100 identities", "      " + lines[0], "      " + lines[1]})
	require.Equal(t, []string{"epoch 0", "identities: " + lines[0], "identities: " + lines[1]}, Lines(at(-1), s))
	require.Empty(t, Lines(s, s))
}

func TestRender_FitsTerminal(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		identities := make([]*pb.IdentityStep, rapid.IntRange(0, 32).Draw(t, "identities"))
		for i := range identities {
			identities[i] = identity(i, "proving")
			identities[i].Note = rapid.StringN(0, 50, 50).Draw(t, "note")
		}
		width, height := rapid.IntRange(1, 200).Draw(t, "width"), rapid.IntRange(1, 60).Draw(t, "height")
		lines := Render(at(rapid.IntRange(-100, 1e6).Draw(t, "now"), identities...), Size{width, height})
		require.LessOrEqual(t, len(lines), height)
		for _, l := range lines {
			require.LessOrEqual(t, utf8.RuneCountInString(l), width)
			require.NotContains(t, l, "\n")
		}
	})
}

func TestRender_KeepsTheWorstProblemIn80By24(t *testing.T) {
	for _, count := range []int{1, 3, 8, 40} {
		s := at(139)
		for i := range 20 {
			s.Identities = append(s.Identities, identity(i, "proving"))
			s.Totals.Identities++
			s.Totals.States = append(s.Totals.States, &pb.StateCount{State: pb.IdentityState(i % 17), Identities: 1})
		}
		for i := range count {
			s.Problems = append(s.Problems, &pb.Problem{
				Summary: fmt.Sprint("Cause ", i), Resolution: strings.Repeat("Do this. ", 15), Cost: "It costs 3 SMH.",
				Consequences: []*pb.Problem{{Summary: "Symptom"}},
			})
		}
		size := Size{Width: 80, Height: 23}
		lines := Render(s, size)
		require.LessOrEqual(t, len(lines), size.Height)
		require.Equal(t, len(lines), size.Rows(lines...), "no line is continued")
		text := strings.Join(lines, "\n")
		require.Contains(t, text, "20 identities")
		require.Contains(t, text, "Cause 0")
		if count <= 3 {
			require.Regexp(t, `Cause 0\nto do +Do this(?s:.*)cost +It costs 3 SMH.\nleads to +- Symptom`, text)
		}
		require.Regexp(t, fmt.Sprintf(`Cause %d|and \d+ more lines?$`, count-1), text)
	}
}

func TestRender_AllIsWellOnlyWithoutProblemsAndNotices(t *testing.T) {
	well, starting := at(3), at(2)
	starting.Notices = []*pb.Problem{{Summary: "Services are starting"}}
	require.Contains(t, Render(well, Size{80, 23}), "all is well")
	require.NotContains(t, Render(starting, Size{80, 23}), "all is well")
	require.Contains(t, Render(starting, Size{80, 23}), "notice    Services are starting")
	require.Equal(t, []string{"notice: Services are starting"}, Lines(at(1), starting))
	require.Equal(t, []string{"all is well"}, Lines(starting, well))
}

func TestSize_CountsContinuedLines(t *testing.T) {
	size := Size{Width: 30, Height: 4}
	long := strings.Repeat("█", 61)
	require.Equal(t, 5, size.Rows("", long[:30*len("█")], long))
	require.Equal(t, []string{long, "… and 2 more lines"}, size.Shorten([]string{long, "a", "b"}))
	require.Equal(t, []string{"a", "… and 2 more lines"}, size.Shorten([]string{"a", long, "b"}))
}

func TestLines_ReportChanges(t *testing.T) {
	before, published := at(119, identity(0, "proving")), identity(0, "published")
	require.Equal(t, []string{"epoch 1", "identity a 00000000: proving"}, Lines(nil, before))

	published.PublishEpoch = 1
	now := at(121, published)
	now.Layers = []*pb.Layer{{Number: 20, Decided: true, Proposals: 2}}
	require.Equal(t, []string{"epoch 2", "identity a 00000000: published in epoch 1"}, Lines(before, now))

	later := at(127, published)
	later.Layers, later.Balance = []*pb.Layer{
		{Number: 20, Decided: true, Proposals: 2, StateRoot: "00"}, {Number: 21},
	}, 5
	require.Equal(t, []string{
		"layer 20: 2 proposals, hare empty output, applied empty, state 00, balance 0.000000005 SMH",
	}, Lines(now, later))
	require.Empty(t, Lines(later, later))
}

func TestLines_ReportAProblemOnce(t *testing.T) {
	first, second := at(2), at(3)
	first.Problems = []*pb.Problem{{Alert: "LayersBehind", Summary: "No block for 9 layers"}}
	second.Problems = []*pb.Problem{{Alert: "LayersBehind", Summary: "No block for 10 layers"}}
	require.Equal(t, []string{"No block for 9 layers"}, Lines(at(1), first))
	require.Empty(t, Lines(first, second))
}
