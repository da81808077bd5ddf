package console

import (
	"fmt"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// timeline shows the current epoch with the start of the next. Positions are in percent.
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
	Current  bool
}

// timelineEvents is how many coming events are listed.
const timelineEvents = 4

// newTimeline draws a lane for the epochs and three lanes for each schedule, and lists the next events.
func newTimeline(n *network.Params, schedules []schedule.Schedule, now time.Time) *timeline {
	calendar := atx.CalendarOf(n)
	current := calendar.EpochAt(now)
	epochLength := calendar.EpochStart(1).Sub(calendar.EpochStart(0))
	b := timelineBuilder{
		now:    now,
		left:   calendar.EpochStart(current).Add(-epochLength / 20),
		length: epochLength,
		first:  current - min(current, 2),
		last:   current + 2,
	}
	b.Now = b.x(now)
	b.addEpochs(calendar)
	for _, s := range schedules {
		suffix := ""
		if len(schedules) > 1 {
			suffix = " (" + s.Name + ")"
		}
		b.addSchedule(s.Calendar(n), suffix)
	}
	slices.SortStableFunc(b.Next, func(x, y *pb.Deadline) int { return x.Time.AsTime().Compare(y.Time.AsTime()) })
	b.Next = b.Next[:timelineEvents]
	return &b.timeline
}

// timelineBuilder places times. left is the time at the left edge, and length is the length of an epoch.
type timelineBuilder struct {
	timeline
	now, left time.Time
	length    time.Duration
	// The spans of the epochs from first to last may reach into the picture.
	first, last wire.EpochID
}

// addLane returns the index of the new lane.
func (b *timelineBuilder) addLane(name, class string) int {
	b.Lanes = append(b.Lanes, lane{Name: name, Class: class})
	return len(b.Lanes) - 1
}

func (b *timelineBuilder) addEpochs(c atx.Calendar) {
	epochs := b.addLane("Epoch", "epoch")
	for epoch := b.first; epoch <= b.last; epoch++ {
		name := fmt.Sprintf("Epoch %d", epoch)
		b.add(epochs, name, name+" begins", c.EpochStart(epoch), c.EpochStart(epoch+1))
	}
}

func (b *timelineBuilder) addSchedule(c atx.Calendar, suffix string) {
	rounds := b.addLane("PoET round"+suffix, "round")
	gaps := b.addLane("Cycle gap"+suffix, "gap")
	windows := b.addLane("Registration"+suffix, "window")
	for epoch := b.first; epoch <= b.last; epoch++ {
		name := fmt.Sprintf("Round %d", epoch) // a round has the number of the epoch in which it begins
		publish := epoch + 1
		b.add(rounds, name, name+" begins"+suffix, c.RoundStart(publish), c.RoundEnds(publish))
		b.add(gaps, "Proving", "Cycle gap begins"+suffix, c.RoundEnds(publish), c.RoundStart(publish+1))
		b.add(windows, "Open", "Registration opens"+suffix, c.WindowOpens(publish), c.RoundStart(publish))
	}
}

// x returns the position of a time in percent of the picture, which is 1.4 epochs wide.
func (b *timelineBuilder) x(t time.Time) float64 {
	return math.Round(1e4*min(1, max(0, t.Sub(b.left).Seconds()/b.length.Seconds()/1.4))) / 100
}

// add draws a span if it is in the picture, and lists its start as an event if that is in the future.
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
