package console

import (
	"fmt"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/atx"
)

// timeline shows the present epoch with the start of the next. Positions are in percent.
type timeline struct {
	Lanes []lane
	Now   float64
	// Next are the coming events, which also describe the picture in words.
	Next []*pb.Deadline
}

type lane struct {
	Name, Class string
	Spans       []span
}

type span struct {
	Label    string
	X, Width float64
	Present  bool
}

func newTimeline(c atx.Calendar, now time.Time) *timeline {
	epoch, length := c.EpochAt(now), c.EpochStart(1).Sub(c.EpochStart(0))
	left := c.EpochStart(epoch).Add(-length / 20)
	x := func(t time.Time) float64 {
		return math.Round(1e4*min(1, max(0, t.Sub(left).Seconds()/length.Seconds()/1.4))) / 100
	}
	t := &timeline{Now: x(now), Lanes: []lane{
		{Name: "Epoch", Class: "epoch"}, {Name: "PoET round", Class: "round"},
		{Name: "Cycle gap", Class: "gap"}, {Name: "Registration", Class: "window"},
	}}
	add := func(i int, label, event string, from, to time.Time) {
		if width := x(to) - x(from); width > 0 {
			// An hour of mainnet's two weeks must remain visible.
			width = max(width, 0.8)
			t.Lanes[i].Spans = append(t.Lanes[i].Spans, span{
				label, x(to) - width, width, !now.Before(from) && now.Before(to),
			})
		}
		if from.After(now) {
			t.Next = append(t.Next, &pb.Deadline{Name: event, Time: timestamppb.New(from)})
		}
	}
	for e := epoch - min(epoch, 2); e <= epoch+2; e++ {
		publish := e + 1 // of the round that begins in e
		add(0, fmt.Sprintf("Epoch %d", e), fmt.Sprintf("Epoch %d begins", e), c.EpochStart(e), c.EpochStart(e+1))
		add(1, fmt.Sprintf("Round %d", e), fmt.Sprintf("Round %d begins", e), c.RoundStart(publish),
			c.RoundEnds(publish))
		add(2, "Proving", "Cycle gap begins", c.RoundEnds(publish), c.RoundStart(publish+1))
		add(3, "Open", "Registration opens", c.WindowOpens(publish), c.RoundStart(publish))
	}
	slices.SortStableFunc(t.Next, func(a, b *pb.Deadline) int { return a.Time.AsTime().Compare(b.Time.AsTime()) })
	t.Next = t.Next[:len(t.Lanes)]
	return t
}
