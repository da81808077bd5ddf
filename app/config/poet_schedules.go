package config

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/farm/schedule"
)

const (
	schedulesPath = "smeshery.poet-schedules"
	// maxSchedules bounds the named schedules. Each has its own searches, connections and lanes in the console.
	maxSchedules = 32
)

// PoetSchedule is a named group of PoETs with the times of their rounds. Its keys are the same as in the default
// schedule.
type PoetSchedule struct {
	Name        string        `mapstructure:"name"`
	PhaseShift  time.Duration `mapstructure:"phase-shift"`
	CycleGap    time.Duration `mapstructure:"cycle-gap"`
	GracePeriod time.Duration `mapstructure:"grace-period"`
	PoetServers Poets         `mapstructure:"poet-servers"`
}

// MarshalJSON encodes it as files have it.
func (s PoetSchedule) MarshalJSON() ([]byte, error) {
	return json.Marshal(map[string]any{
		"name": s.Name, "phase-shift": s.PhaseShift.String(), "cycle-gap": s.CycleGap.String(),
		"grace-period": s.GracePeriod.String(), "poet-servers": s.PoetServers,
	})
}

// PoetSchedules is a list of schedules; its flag is JSON.
type PoetSchedules []PoetSchedule

// UnmarshalText parses the flag.
func (p *PoetSchedules) UnmarshalText(text []byte) error {
	if err := decodeList(text, p); err != nil {
		return fmt.Errorf("parsing PoET schedules: %w", err)
	}
	return nil
}

// completeSchedules gives a schedule without a grace period the grace period of the default one, if it fits.
func (c *Config) completeSchedules() {
	for i := range c.Smeshery.PoetSchedules {
		s := &c.Smeshery.PoetSchedules[i]
		s.GracePeriod = cmp.Or(s.GracePeriod, min(c.Poet.GracePeriod, s.CycleGap/2))
	}
}

// Schedules returns the PoET schedules of the node.
func (c *Config) Schedules() schedule.Set {
	set := schedule.Set{
		All:    []schedule.Schedule{{Name: schedule.Default, PoetParams: c.poetParams(), PoETs: c.PoetURLs()}},
		Option: c.Smeshery.PoetSchedule,
	}
	for _, s := range c.Smeshery.PoetSchedules {
		named := schedule.Schedule{Name: s.Name, PoetParams: c.poetParams()}
		named.PhaseShift = s.PhaseShift
		named.CycleGap = s.CycleGap
		named.GracePeriod = s.GracePeriod
		// The search must leave time to register, also in a shorter grace period. Mainnet leaves a sixth.
		named.PositioningATXSelectionTimeout = min(named.PositioningATXSelectionTimeout, s.GracePeriod*5/6)
		for _, p := range s.PoetServers {
			named.PoETs = append(named.PoETs, p.Address)
		}
		set.All = append(set.All, named)
	}
	return set
}

// schedules checks the names, the times and the PoETs of the schedules beside the default one.
func (c *checker) schedules() {
	set := c.Schedules()
	if n := len(c.Smeshery.PoetSchedules); n > maxSchedules {
		c.add(schedulesPath, "%d schedules, expected at most %d", n, maxSchedules)
	}
	if err := set.Check(cmp.Or(set.Option, schedule.Default)); err != nil {
		c.add("smeshery.poet-schedule", "%v", err)
	}
	names := make(map[string]bool)
	owners := make(map[string]string)
	for _, address := range set.All[0].PoETs {
		owners[strings.TrimSuffix(address, "/")] = schedule.Default
	}
	for i, s := range set.All[1:] {
		switch {
		case !schedule.ValidName(s.Name):
			c.add(schedulesPath, "the name of schedule %d is %q, expected up to 40 lower-case letters, digits and -",
				i+1, s.Name)
		case s.Name == schedule.Default, s.Name == schedule.Auto:
			c.add(schedulesPath, "the name %s is reserved: %s is the poet section with main.poet-servers, "+
				"and %s lets the node choose", s.Name, schedule.Default, schedule.Auto)
		case names[s.Name]:
			c.add(schedulesPath, "two schedules have the name %s", s.Name)
		}
		names[s.Name] = true
		c.scheduleTimes(s)
		c.schedulePoets(s, owners)
	}
}

// scheduleTimes checks the durations of a schedule. One below a millisecond is most likely a number without its unit.
func (c *checker) scheduleTimes(s schedule.Schedule) {
	within := func(key string, d, limit time.Duration, limitName string) bool {
		ok := d >= time.Millisecond && d < limit
		if !ok {
			c.add(schedulesPath, "schedule %s: %s is %v, expected a duration with a unit, more than 0 and less "+
				"than %s, %v", s.Name, key, d, limitName, limit)
		}
		return ok
	}
	within("phase-shift", s.PhaseShift, c.epoch(), "an epoch")
	if within("cycle-gap", s.CycleGap, c.epoch(), "an epoch") {
		within("grace-period", s.GracePeriod, s.CycleGap, "the cycle gap")
	}
}

// schedulePoets adds the schedule's PoETs to owners, which has the name of a schedule for each address.
func (c *checker) schedulePoets(s schedule.Schedule, owners map[string]string) {
	if len(s.PoETs) == 0 {
		c.add(schedulesPath, "schedule %s: poet-servers is empty, so its identities cannot register", s.Name)
	}
	for _, address := range s.PoETs {
		key := strings.TrimSuffix(address, "/")
		if owner, taken := owners[key]; !isHTTPURL(address) {
			c.add(schedulesPath, "schedule %s: an address is %q, expected a URL such as https://poet.example",
				s.Name, address)
		} else if taken {
			c.add(schedulesPath, "schedule %s: %s is already in schedule %s, and a PoET has only one phase",
				s.Name, address, owner)
		}
		owners[key] = s.Name
	}
}

func isHTTPURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
}
