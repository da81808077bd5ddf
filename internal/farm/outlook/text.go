package outlook

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/internal/farm/forecast"
)

// Shortage describes the gaps with a negative margin.
type Shortage struct {
	// Devices counts those that have one. Detail and Advice describe the one that closes first, on its worst device.
	Devices        int
	Detail, Advice string
}

// Short returns the shortage among the gaps that match, for the result of Node.Forecast.
func Short(devices []*Device, match func(*Gap) bool) (out Shortage) {
	var device *Device
	var worst *Gap
	short := make(map[*Device]bool)
	for _, d := range devices {
		if d == nil { // its speed is not known yet
			continue
		}
		for i := range d.Gaps {
			g := &d.Gaps[i]
			if g.Margin >= 0 || !match(g) {
				continue
			}
			short[d] = true
			if worst == nil || g.isMoreUrgentThan(worst) {
				device = d
				worst = g
			}
		}
	}
	if worst == nil {
		return out
	}
	rate := humanize.Bytes(uint64(device.Rate))
	if !device.measured {
		rate = "an assumed " + rate
	}
	return Shortage{Devices: len(short), Advice: worst.Advice.Text(), Detail: fmt.Sprintf(
		"%s is %s short for its %s in the gap of schedule %s that closes %s, at %s/s and %d nonces",
		device.Name, Duration(-worst.Margin), english.Plural(worst.Proofs, "proof", ""), worst.Schedule,
		worst.Closes.UTC().Format(time.DateTime+" MST"), rate, worst.Nonces)}
}

// isMoreUrgentThan reports whether the gap closes before another, or at the same time with less margin.
func (g *Gap) isMoreUrgentThan(other *Gap) bool {
	return cmp.Or(g.Closes.Compare(other.Closes), cmp.Compare(g.Margin, other.Margin)) < 0
}

// Text returns the advice in sentences; it is empty for a gap that fits.
func (a Advice) Text() string {
	if a.Move == 0 {
		return ""
	}
	var ways []string
	if a.Nonces > 0 {
		ways = append(ways, fmt.Sprintf("let the storage worker choose its nonces, or set %d", a.Nonces))
	}
	move := "move " + english.Plural(a.Move, "identity", "") + " of the disk to "
	switch {
	case a.To == "":
		ways = append(ways, move+"another disk, or to a new PoET schedule with another phase")
	case a.CostsEpoch:
		ways = append(ways, move+"the earlier schedule "+a.To+", which costs them an epoch")
	default:
		ways = append(ways, move+"schedule "+a.To)
	}
	if cores := english.Plural(a.Cores, "more core", ""); a.Remote {
		ways = append(ways, "give the storage worker "+cores+", of its own or in k2pow workers")
	} else if a.Cores > 0 {
		ways = append(ways, "give the storage worker "+cores+" of its own")
	}
	text := strings.Join(ways, ". Or ") + "."
	return strings.ToUpper(text[:1]) + text[1:]
}

// Wear describes the bytes that a disk reads in a year.
func Wear(yearlyReads float64) string {
	relation := "within"
	if yearlyReads > forecast.RatedYearlyReads {
		relation = "more than"
	}
	return fmt.Sprintf("%s a year, %s the %s for which data center hard disks are rated", Terabytes(yearlyReads),
		relation, Terabytes(forecast.RatedYearlyReads))
}

// Terabytes returns a number of bytes in the unit of workload ratings.
func Terabytes(bytes float64) string { return humanize.Comma(int64(math.Round(bytes/1e12))) + " TB" }

// Duration returns a time as precisely as a forecast knows it.
func Duration(d time.Duration) string {
	switch abs := d.Abs(); {
	case abs >= 100*time.Hour:
		return fmt.Sprintf("%.1f days", d.Hours()/24)
	case abs >= time.Hour:
		return fmt.Sprintf("%.1f h", d.Hours())
	case abs >= 10*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	case abs >= 2*time.Minute:
		return fmt.Sprintf("%.1f min", d.Minutes())
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}
