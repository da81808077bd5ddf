package layerclock

import (
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Clock converts between layers and times of a network.
type Clock struct {
	// Genesis is the start of layer 0.
	Genesis time.Time
	// LayerDuration is not 0.
	LayerDuration time.Duration
}

// LayerAt returns the layer at time t, exact to the nanosecond; 0 before genesis.
func (c Clock) LayerAt(t time.Time) wire.LayerID {
	since := t.Sub(c.Genesis)
	if since < 0 {
		return 0
	}
	return wire.LayerID(since / c.LayerDuration)
}

// Start returns the time at which a layer begins.
func (c Clock) Start(layer wire.LayerID) time.Time {
	whole := c.LayerDuration / time.Second
	rest := c.LayerDuration % time.Second
	// Seconds and nanoseconds are added separately, because a Duration would overflow at late
	// layers.
	seconds := int64(whole) * int64(layer)
	nanos := int64(rest) * int64(layer)
	start := c.Genesis.Unix() + seconds + nanos/int64(time.Second)
	return time.Unix(start, int64(c.Genesis.Nanosecond())+nanos%int64(time.Second)).In(c.Genesis.Location())
}

// Until returns the time from t to the start of a layer; negative if it has begun.
func (c Clock) Until(t time.Time, layer wire.LayerID) time.Duration { return c.Start(layer).Sub(t) }
