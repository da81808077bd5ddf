package smeshing

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// The places of schedules in phases.all.
const byDefault, early, late = 0, 1, 2

// begin starts identities that wait for the first windows of their schedules.
func (p *phases) begin(schedules ...int) {
	p.restart(newDB(p.t))
	for i, s := range schedules {
		p.choose(i, p.all[s].Name)
		p.awaitWindow(i, p.all[s], 1)
	}
}

func TestSchedules_PublishInConsecutiveEpochs(t *testing.T) {
	needs.Time(t)
	p := newPhases(t, 3)
	p.begin(early, byDefault, late)
	p.runUntil("atxs", 9)
	require.Equal(t, []string{"1:3 2:3 3:3", "1:4 2:4 3:4", "1:9 2:9 3:9"},
		[]string{p.history(0), p.history(1), p.history(2)})
	var heights []int64
	require.NoError(t, p.db.QueryRow(t.Context(), `SELECT array_agg(base_height ORDER BY tick_count) FROM atxs
		WHERE publish_epoch = 3`).Scan(&heights))
	require.Equal(t, []int64{9, 9, 18}, heights, "each builds on the highest ATX at its time, also of an older epoch")
	p.verify()
}

func TestSchedules_LaterPhaseSearchesAgain(t *testing.T) {
	needs.Time(t)
	p := newPhases(t, 3)
	p.begin(early, byDefault, late)
	p.runUntil("atxs", 2)
	_, err := p.db.Exec(t.Context(), "UPDATE atxs SET base_height = 100 WHERE tick_count = 4")
	require.NoError(t, err)
	p.runUntil("challenges WHERE publish_epoch = 2", 3)
	require.NotZero(t, p.count(t, `challenges AS c JOIN atxs AS a ON a.id = c.positioning
		WHERE a.base_height = 100 AND a.node_id <> c.node_id`))
}

func TestSchedules_ChangeFollowsThePendingATX(t *testing.T) {
	needs.Time(t)
	p := newPhases(t, 2)
	p.begin(byDefault, byDefault)
	p.runUntil("registrations", 2)
	p.choose(0, "late")
	p.choose(1, "early")
	p.runUntil("atxs", 5)
	require.Equal(t, []string{"1:4 2:9 3:9", "1:4 3:3"}, []string{p.history(0), p.history(1)})
	p.verify()
}

func TestSchedules_SettingsChangeDuringARound(t *testing.T) {
	needs.Time(t)
	for name, c := range map[string]struct {
		change  func(p *phases)
		history string
	}{
		"renamed": {func(p *phases) { p.set.All[early].Name = "first" }, "1:3 2:3"},
		"removed": {func(p *phases) { p.set.All = p.all[:1] }, "1:3 2:4"},
		"another phase": {func(p *phases) {
			p.set.All = []schedule.Schedule{p.all[byDefault], p.all[late]}
			p.set.All[1].Name = "early"
		}, "1:3 2:9"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPhases(t, 1)
			p.begin(early)
			p.runUntil("registrations", 1)
			c.change(p)
			p.restart(p.db)
			p.runUntil("atxs", 2)
			require.Equal(t, c.history, p.history(0))
			p.verify()
		})
	}
}

// The early PoET may have the challenge. A higher ATX has appeared since, but the late PoET gets the same challenge.
func TestSchedules_LaterPhaseSavesAMissedRegistration(t *testing.T) {
	needs.Time(t)
	p := newPhases(t, 2)
	p.begin(early, byDefault)
	p.runUntil("registrations", 2)
	p.silent.Store(true)
	p.runUntil("steps WHERE message LIKE 'no PoET has accepted%'", 1)
	p.stop()
	p.silent.Store(false)
	// As after a restore, only the backup knows the challenge.
	_, err := p.db.Exec(t.Context(), `DELETE FROM identity_schedules WHERE option = 'early';
		DELETE FROM challenges WHERE publish_epoch = 2`)
	require.NoError(t, err)
	p.clock.Set(p.all[early].Calendar(&p.network).RoundStart(2).Add(time.Second))
	p.restart(p.db)
	await(t, "the challenge expires", func() bool { return p.count(t, "steps WHERE message LIKE '%expired'") == 1 })
	await(t, "it is dropped", func() bool { return p.count(t, "challenges") == 1 })
	p.choose(0, "late")
	p.restart(p.db)
	p.runUntil("atxs", 4)
	require.Equal(t, "1:3 2:9", p.history(0))
	p.verify()
}

func TestSchedules_ChoiceSurvives(t *testing.T) {
	needs.Time(t)
	for name, accident := range map[string]func(p *phases){
		"a restore": func(p *phases) {
			p.awaitBackup(0, "late")
			p.stop()
			_, err := p.db.Exec(p.t.Context(),
				"DELETE FROM identity_schedules; DELETE FROM registrations; DELETE FROM challenges")
			require.NoError(p.t, err)
			p.restart(p.db)
		},
		"an export": func(p *phases) {
			p.stop()
			other := newDB(p.t)
			p.move(p.t, p.db, other)
			p.restart(other)
		},
		"a challenge of go-spacemesh": func(p *phases) {
			p.stop()
			require.NoError(p.t, p.newWorker(p.keys[0].NodeID(), 0, nil).backup.update(
				func(b *backup) { *b = backup{} }))
			_, err := p.db.Exec(p.t.Context(), "UPDATE identity_schedules SET last_challenge = DEFAULT, assigned = ''")
			require.NoError(p.t, err)
			p.restart(p.db)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPhases(t, 1)
			p.begin(early)
			p.runUntil("registrations", 1)
			p.restart(p.db)
			p.awaitRows(t, "steps WHERE step = 'waiting_for_poet'") // so the backup has the registration
			p.choose(0, "late")
			accident(p)
			p.runUntil("atxs", 2)
			require.Equal(t, "1:3 2:9", p.history(0))
			p.verify()
		})
	}
}

func TestSchedules_AutoDividesNewIdentities(t *testing.T) {
	needs.Time(t)
	p := newPhases(t, 4)
	p.set = schedule.Set{All: p.all[:late], Option: schedule.Auto}
	p.restart(newDB(t))
	p.runUntil("atxs", 8)
	require.ElementsMatch(t, []string{"1:3 2:3", "1:3 2:3", "1:4 2:4", "1:4 2:4"},
		[]string{p.history(0), p.history(1), p.history(2), p.history(3)})
	p.verify()
}

// Options and settings change, replies and rows are lost, and the clock jumps, in any order.
func TestSchedules_NeverTwoChallengesForAnEpoch(t *testing.T) {
	needs.Time(t)
	for seed := range uint64(2) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p, random := newPhases(t, 3), rand.New(rand.NewPCG(seed, 58))
			p.begin(early, byDefault, late)
			p.runUntil("atxs", 3)
			for step := range 27 {
				next, phase := p.nextEvent()
				p.disturb(random, phase)
				// Another ATX becomes the highest, so that a challenge which is built again would differ.
				_, err := p.db.Exec(t.Context(), `UPDATE atxs SET base_height = $1
					WHERE seq = (SELECT max(seq) - $2 FROM atxs)`, 100*step, random.IntN(3))
				require.NoError(t, err)
				p.clock.Set(next.Add(time.Minute + time.Duration(random.Int64N(int64(30*time.Minute)))))
				p.settle()
			}
			p.verify()
		})
	}
}

// disturb prefers the phase whose event is next, as an operator does who tries to save an epoch.
func (p *phases) disturb(random *rand.Rand, phase time.Duration) {
	options := []string{"", schedule.Auto, schedule.Default, "early", "late", "renamed"}
	p.silent.Store(random.IntN(3) > 0)
	switch random.IntN(6) {
	case 0, 1: // the PoETs get other names, and one may be removed
		p.set.All = slices.Clone(p.all)
		random.Shuffle(len(p.all), func(a, b int) { p.set.All[a], p.set.All[b] = p.set.All[b], p.set.All[a] })
		for i, name := range []string{schedule.Default, "early", options[4+random.IntN(2)]} {
			p.set.All[i].Name = name
		}
		p.set.All, p.set.Option = p.set.All[:2+random.IntN(2)], options[random.IntN(2)]
		p.restart(p.db)
	case 2:
		p.stop()
		_, err := p.db.Exec(p.t.Context(), `DELETE FROM identity_schedules; DELETE FROM registrations;
			DELETE FROM niposts; DELETE FROM challenges`)
		require.NoError(p.t, err)
		p.restart(p.db)
	}
	next := slices.IndexFunc(p.set.All, func(s schedule.Schedule) bool { return s.PhaseShift == phase })
	for i := range p.keys {
		option := options[random.IntN(len(options))]
		if next >= 0 && random.IntN(3) > 0 {
			option = p.set.All[next].Name
		}
		p.choose(i, option)
	}
}

// nextEvent returns the next start of a window, a round or a gap, and its phase.
func (p *phases) nextEvent() (next time.Time, phase time.Duration) {
	now := p.clock.Now()
	for _, s := range p.all {
		c := s.Calendar(&p.network)
		for publish := max(c.EpochAt(now), 1); publish <= c.EpochAt(now)+2; publish++ {
			for _, at := range []time.Time{c.WindowOpens(publish), c.RoundStart(publish), c.RoundEnds(publish)} {
				if at.After(now) && (next.IsZero() || at.Before(next)) {
					next, phase = at, s.PhaseShift
				}
			}
		}
	}
	return next, phase
}

// settle gives the identities some time for their steps. The property must hold wherever they are afterwards.
func (p *phases) settle() {
	polls := 0
	await(p.t, "some polls", func() bool {
		p.clock.Set(p.clock.Now().Add(20 * time.Second))
		steps, err := read.Steps(p.t.Context(), p.db)
		busy := slices.ContainsFunc(steps, func(s read.IdentityStep) bool {
			return s.Step == read.StepPublished || s.Step == read.StepProve || !s.Until.After(p.clock.Now()) ||
				s.Step == read.StepRegister && s.Message == ""
		})
		polls++
		return polls == 30 || err == nil && len(steps) == len(p.keys) && !busy
	})
}
