package console

import (
	"fmt"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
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

// timelineEvents is how many coming events are listed.
const timelineEvents = 4

func newTimeline(n *network.Params, schedules []schedule.Schedule, now time.Time) *timeline {
	c := atx.CalendarOf(n)
	epoch := c.EpochAt(now)
	length := c.EpochStart(1).Sub(c.EpochStart(0))
	b := timelineBuilder{now: now, left: c.EpochStart(epoch).Add(-length / 20), length: length}
	first := epoch - min(epoch, 2)
	last := epoch + 2
	b.Now = b.x(now)
	b.Lanes = []lane{{Name: "Epoch", Class: "epoch"}}
	for e := first; e <= last; e++ {
		b.add(0, fmt.Sprintf("Epoch %d", e), fmt.Sprintf("Epoch %d begins", e), c.EpochStart(e), c.EpochStart(e+1))
	}
	for _, s := range schedules {
		c := s.Calendar(n)
		at := len(b.Lanes)
		of := ""
		if len(schedules) > 1 {
			of = " (" + s.Name + ")"
		}
		b.Lanes = append(b.Lanes, lane{Name: "PoET round" + of, Class: "round"},
			lane{Name: "Cycle gap" + of, Class: "gap"}, lane{Name: "Registration" + of, Class: "window"})
		for e := first; e <= last; e++ {
			publish, round := e+1, fmt.Sprintf("Round %d", e) // the round begins in e
			b.add(at, round, round+" begins"+of, c.RoundStart(publish), c.RoundEnds(publish))
			b.add(at+1, "Proving", "Cycle gap begins"+of, c.RoundEnds(publish), c.RoundStart(publish+1))
			b.add(at+2, "Open", "Registration opens"+of, c.WindowOpens(publish), c.RoundStart(publish))
		}
	}
	slices.SortStableFunc(b.Next, func(a, b *pb.Deadline) int { return a.Time.AsTime().Compare(b.Time.AsTime()) })
	b.Next = b.Next[:timelineEvents]
	return &b.timeline
}

// timelineBuilder places times. left is that of the left edge, and length that of an epoch.
type timelineBuilder struct {
	timeline
	now, left time.Time
	length    time.Duration
}

func (b *timelineBuilder) x(t time.Time) float64 {
	return math.Round(1e4*min(1, max(0, t.Sub(b.left).Seconds()/b.length.Seconds()/1.4))) / 100
}

func (b *timelineBuilder) add(lane int, label, event string, from, to time.Time) {
	if width := b.x(to) - b.x(from); width > 0 {
		// An hour of mainnet's two weeks must remain visible.
		width = max(width, 0.8)
		b.Lanes[lane].Spans = append(b.Lanes[lane].Spans, span{
			label, b.x(to) - width, width, !b.now.Before(from) && b.now.Before(to),
		})
	}
	if from.After(b.now) {
		b.Next = append(b.Next, &pb.Deadline{Name: event, Time: timestamppb.New(from)})
	}
}
