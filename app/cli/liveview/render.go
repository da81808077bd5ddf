package liveview

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dustin/go-humanize/english"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// barWidth is the width of progress bars, in characters.
const barWidth = 20

// minIdentityLines is the room that the identities keep, however many problems there are.
const minIdentityLines = 3

// Render returns the view of a node, which fits a size.
func Render(s *pb.Status, size Size) []string {
	top := head(s)
	foot := append(layerLines(s.Layers), "coinbase   "+s.Coinbase, "balance    "+rewards.Rounded(s.Balance))
	if e := s.Totals.GetEligibilities(); e.GetTotal() > 0 {
		foot = append(foot, "eligible   "+e.Text())
	}
	if !render.IsWell(s) {
		foot = append(foot, "")
	}
	rest := size.Without(len(top) + len(foot))
	findings := Findings(s.Problems, s.Notices, rest.Without(minIdentityLines))
	rest = rest.Without(size.Rows(findings...))

	identities := rest.Shorten(cutAll(identityLines(s, rest.Height), size.Width))
	return size.Shorten(slices.Concat(cutAll(top, size.Width), identities, cutAll(foot, size.Width), findings))
}

func cutAll(lines []string, width int) (fitted []string) {
	for _, line := range lines {
		fitted = append(fitted, cut(printable(line), width))
	}
	return fitted
}

func problemText(p *pb.Problem) string { return noted(p.Summary, p.Detail) }

// printable replaces control characters: notes can have texts of other machines.
func printable(line string) string {
	return strings.Join(strings.FieldsFunc(line, unicode.IsControl), " ")
}

// cut truncates a line to a width, so that it does not wrap.
func cut(line string, width int) string {
	if r := []rune(line); width > 0 && len(r) > width {
		return string(r[:width-1]) + "…"
	}
	return line
}

// started reports whether the network has begun; false for nil.
func started(s *pb.Status) bool { return s != nil && !s.Time.AsTime().Before(s.Clock.Genesis.AsTime()) }

func head(s *pb.Status) []string {
	age := s.Time.AsTime().Sub(s.Clock.Genesis.AsTime())
	layer := s.Clock.LayerDuration.AsDuration()
	if !started(s) {
		return []string{"genesis in " + remaining(-age) + ", at " + timeOfDay(s.Clock.Genesis, s.Time)}
	}
	line := func(name string, number uint32, length time.Duration) string {
		past := age % length
		return fmt.Sprintf("%s %-4d %s next in %s", name, number, bar(float64(past)/float64(length)),
			remaining(length-past))
	}
	return []string{line("epoch", s.Epoch, layer*time.Duration(s.Clock.LayersPerEpoch)), line("layer", s.Layer, layer)}
}

func bar(part float64) string {
	full := int(min(max(part, 0), 1)*barWidth + 0.5)
	return "[" + strings.Repeat("█", full) + strings.Repeat("·", barWidth-full) + "]"
}

// remaining formats a remaining time, rounded to seconds.
func remaining(d time.Duration) string { return max(d, 0).Round(time.Second).String() }

func timeOfDay(t, now *timestamppb.Timestamp) string {
	return terminal.TimeOfDay(t.AsTime(), now.AsTime())
}

// layerLines describes the last of some layers.
func layerLines(layers []*pb.Layer) []string {
	if len(layers) == 0 {
		return []string{"last layer none yet"}
	}
	l := layers[len(layers)-1]
	votes := fmt.Sprintf("last layer %d: %s, hare %s", l.Number, proposalsText(l), hareText(l))
	if l.Certified {
		votes += ", certified"
	}
	if l.StateRoot == "" {
		return []string{votes, "block      not applied yet"}
	}
	return []string{votes, fmt.Sprintf("block      %s, state root %.10s", appliedText(l), l.StateRoot)}
}

func proposalsText(l *pb.Layer) string { return english.Plural(int(l.Proposals), "proposal", "") }

func hareText(l *pb.Layer) string {
	switch {
	case !l.Decided:
		return "no output yet"
	case l.Output == "":
		return "empty output"
	}
	return fmt.Sprintf("output %.10s", l.Output)
}

func appliedText(l *pb.Layer) string {
	if l.Block == "" {
		return "applied empty"
	}
	return fmt.Sprintf("applied %.10s", l.Block)
}
