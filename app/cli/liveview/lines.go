package liveview

import (
	"fmt"
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// maxChanges is the most identities whose changes are listed individually.
const maxChanges = 8

// Lines describes the changes between two statuses, one per line. before is nil for the first status.
func Lines(before, now *pb.Status) (out []string) {
	isNewEpoch := !started(before) || before.Epoch != now.Epoch
	if started(now) && isNewEpoch {
		out = append(out, fmt.Sprintf("epoch %d", now.Epoch))
	}
	steps := changedIdentities(before, now)
	if len(steps) > maxChanges || len(now.Identities) == 0 {
		steps = changedStates(before, now)
	}
	out = slices.Concat(out, steps, settledLayers(before, now), changedFindings(before, now))
	for i := range out {
		out[i] = printable(out[i])
	}
	return out
}

// changedFindings describes each problem and each notice once, and reports when the last of them has ended.
func changedFindings(before, now *pb.Status) (out []string) {
	for _, p := range newAmong(before.GetProblems(), now.Problems) {
		out = append(out, problemText(p))
		if p.Resolution != "" {
			out = append(out, "  to do: "+p.Resolution)
		}
		if p.Cost != "" {
			out = append(out, "  cost: "+p.Cost)
		}
		for _, consequence := range p.Consequences {
			out = append(out, "  causes: "+consequence.Summary)
		}
	}
	for _, notice := range newAmong(before.GetNotices(), now.Notices) {
		out = append(out, "notice: "+problemText(notice))
	}
	if !render.IsWell(before) && render.IsWell(now) {
		out = append(out, render.AllIsWell)
	}
	return out
}

func newAmong(before, now []*pb.Problem) []*pb.Problem {
	return slices.DeleteFunc(slices.Clone(now), func(p *pb.Problem) bool {
		// The texts of a problem have durations and counts, which change while it lasts.
		isSame := func(old *pb.Problem) bool { return old.Alert == p.Alert && old.Meaning == p.Meaning }
		return slices.ContainsFunc(before, isSame)
	})
}

func changedIdentities(before, now *pb.Status) (out []string) {
	for _, i := range now.Identities {
		if slices.ContainsFunc(before.GetIdentities(), func(old *pb.IdentityStep) bool {
			return old.Id == i.Id && old.State == i.State && old.PublishEpoch == i.PublishEpoch && old.Note == i.Note
		}) {
			continue
		}
		line := "identity " + label(i) + ": " + stateText(i.State, i.PublishEpoch)
		if i.Until.AsTime().After(now.Time.AsTime()) {
			line += ", until " + timeOfDay(i.Until, now.Time)
		}
		out = append(out, noted(line, i.Note))
	}
	return out
}

func changedStates(before, now *pb.Status) (out []string) {
	for _, c := range now.Totals.GetStates() {
		if !slices.ContainsFunc(before.GetTotals().GetStates(), func(old *pb.StateCount) bool {
			return old.State == c.State && old.Identities == c.Identities && old.Note == c.Note
		}) {
			out = append(out, fmt.Sprintf("identities: %d %s", c.Identities, stepLine(now.Time.AsTime(), c)))
		}
	}
	return out
}

// settled reports whether no further changes of a layer are expected.
func settled(s *pb.Status, l *pb.Layer) bool {
	return l.StateRoot != "" && (l.Certified || s.Layer > l.Number)
}

// settledLayers describes each layer once, when it is settled.
func settledLayers(before, now *pb.Status) (out []string) {
	for _, l := range now.Layers {
		reported := func(old *pb.Layer) bool { return old.Number == l.Number && settled(before, old) }
		if !settled(now, l) || slices.ContainsFunc(before.GetLayers(), reported) {
			continue
		}
		line := fmt.Sprintf("layer %d: %s, hare %s", l.Number, proposalsText(l), hareText(l))
		if l.Certified {
			line += ", certified"
		}
		out = append(out, fmt.Sprintf("%s, %s, state %.10s", line, appliedText(l), l.StateRoot))
	}
	if len(out) > 0 && now.Coinbase != "" { // it is not known while activation starts
		out[len(out)-1] += ", balance " + rewards.Rounded(now.Balance)
	}
	return out
}
