package rewardcmd

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/internal/platform/literal"
)

// point is the value of --from or --to: a day, a time, an epoch or a layer. It returns the first and the last layer
// that begin within it. If no layer does, the last is the one before the first. It is nil if the flag is not set.
type point func(*pb.Clock) (first, last int64)

var errPoint = errors.New("expected a day such as 2027-01-31, a time such as 2027-01-31T12:00:00Z, " +
	"epoch:NUMBER or layer:NUMBER")

func (p *point) parse(text string) error {
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		*p = period(day, day.AddDate(0, 0, 1))
		return nil
	}
	switch instant, err := literal.Time(text); {
	case err == nil:
		*p = period(instant, instant.Add(time.Nanosecond))
		return nil
	case errors.Is(err, literal.ErrAmbiguous):
		return err
	}
	unit, digits, _ := strings.Cut(text, ":")
	number, err := strconv.ParseInt(digits, 10, 32)
	isKnownUnit := unit == "layer" || unit == "epoch"
	if err != nil || number < 0 || !isKnownUnit {
		return errPoint
	}
	*p = func(clock *pb.Clock) (first, last int64) {
		if unit == "layer" {
			return number, number
		}
		layers := int64(clock.LayersPerEpoch)
		return number * layers, (number+1)*layers - 1
	}
	return nil
}

// period returns the point that begins at start, and ends before end.
func period(start, end time.Time) point {
	return func(clock *pb.Clock) (first, last int64) {
		return firstLayerFrom(start, clock), firstLayerFrom(end, clock) - 1
	}
}

// firstLayerFrom returns the first layer that begins at a time or later.
func firstLayerFrom(t time.Time, clock *pb.Clock) int64 {
	age := t.Sub(clock.Genesis.AsTime())
	if age <= 0 {
		return 0
	}
	return int64((age-1)/clock.LayerDuration.AsDuration()) + 1
}

// layersBetween returns the layers of a request for the rewards from one point to another.
func layersBetween(from, to point, clock *pb.Clock) (fromLayer uint32, toLayer *uint32, _ error) {
	// Layer 0 has no rewards, so it can stand for all times before the genesis.
	asLayer := func(number int64) uint32 { return uint32(min(max(number, 0), math.MaxUint32)) }
	var first int64
	if from != nil {
		first, _ = from(clock)
	}
	fromLayer = asLayer(first)
	if from != nil { // layer 0 would also accept a history that begins with a checkpoint
		fromLayer = max(fromLayer, 1)
	}
	if to == nil {
		return fromLayer, nil, nil
	}
	firstOfEnd, last := to(clock)
	if first > max(firstOfEnd, last) {
		return 0, nil, command.Usagef("--from is after --to")
	}
	if last <= 0 {
		return 0, new(uint32(0)), nil
	}
	return fromLayer, new(asLayer(last)), nil
}
