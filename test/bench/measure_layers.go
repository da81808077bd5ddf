package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// measureStart returns the time from starting the processes until consensus leads, is synced and has processed the past
// layers. Postgres is already running.
func (s *session) measureStart(context.Context) (string, error) {
	return durationText(s.following.Sub(s.started)), nil
}

// measureFirstLayers observes the first layers that begin after the start, in which the node also lists the ATXs of its
// peers and prepares its epoch.
func (s *session) measureFirstLayers(ctx context.Context) (string, error) {
	const count = 2
	layers, err := s.awaitLayers(ctx, s.params.Clock().LayerAt(s.following)+1, count)
	if err != nil {
		return "", err
	}
	proposed := 0
	for _, l := range layers {
		proposed += len(s.peer.arrivals(l.id))
	}
	used := readCPUTimes().since(layers[0].cpuTime)
	return fmt.Sprintf("%d of %d layers missed, %d local proposals; %s of CPU (%s)", missed(layers), count, proposed,
		durationText(used.sum()), s.splitText(used)), nil
}

// measureProposal adds what the node prepares before its first layer, but not the wait for that layer.
func (s *session) measureProposal(ctx context.Context) (string, error) {
	var delay time.Duration
	err := s.await(ctx, "a proposal", func() (bool, error) {
		for _, l := range s.player.played() {
			if arrivals := s.peer.arrivals(l.id); len(arrivals) > 0 {
				delay = max(0, min(arrivals[0].at.Sub(l.start), arrivals[0].at.Sub(s.following)))
				return true, nil
			}
		}
		return false, nil
	})
	before := seconds(s.consensus.metrics(ctx).sum("consensus_duty_seconds_sum", `duty="eligibilities"`))
	return fmt.Sprintf("%s (%s before its layer, %s in it)", durationText(before+delay), durationText(before),
		durationText(delay)), err
}

func (s *session) measurePreparing(ctx context.Context) (string, error) {
	_, err := s.awaitLayers(ctx, s.params.Clock().LayerAt(s.following)+1, 1)
	m := s.consensus.metrics(ctx)
	return fmt.Sprintf("%s; %s", workText(m, nil, "prepare_set"), workText(m, nil, "build_oracle")), err
}

// workText returns the mean duration of some work of consensus since earlier metrics.
func workText(now, before metrics, work string) string {
	return meanText(now, before, "consensus_work_seconds", `work="`+work+`"`)
}

func meanText(now, before metrics, histogram string, labels ...string) string {
	since := func(series string) float64 { return now.sum(series, labels...) - before.sum(series, labels...) }
	if count := since(histogram + "_count"); count > 0 {
		return durationText(seconds(since(histogram+"_sum") / count))
	}
	return "not needed"
}

// measureLayers returns the median of three layers, each from its start to the start of the next one.
func (s *session) measureLayers(ctx context.Context) (string, error) {
	const count = 3
	first := max(s.currentLayer(), s.params.Clock().LayerAt(s.following)+1) + 1
	if _, err := s.awaitLayers(ctx, first, count+1); err != nil {
		return "", err
	}
	layers := slices.DeleteFunc(s.player.played(), func(l layer) bool { return l.id < first })
	var times []cpuTimes
	proposals := 0
	for i := range count {
		times = append(times, layers[i+1].cpuTime.since(layers[i].cpuTime))
		proposals += layers[i].proposals
	}
	slices.SortFunc(times, func(a, b cpuTimes) int { return cmp.Compare(a.sum(), b.sum()) })
	m := s.consensus.metrics(ctx)
	return fmt.Sprintf("%s of CPU (%s), at most %s, with %s proposals; %d of %d layers missed; "+
		"verified %.0f layers later", durationText(times[count/2].sum()), s.splitText(times[count/2]),
		durationText(times[count-1].sum()), countText(proposals/count), missed(layers[:count]), count,
		m.sum("consensus_processed_layer")-m.sum("consensus_verified_layer")), nil
}

// splitText returns the shares of the processes in some CPU time.
func (s *session) splitText(times cpuTimes) (text string) {
	rest := times.sum()
	for _, p := range s.programs {
		if used, ok := times[p.PID()]; ok {
			text = text + p.Name + " " + durationText(used) + ", "
			rest -= used
		}
	}
	return text + "Postgres " + durationText(rest)
}

// measureChange observes the last layer of the current epoch, and the next ones until hare has its new active set.
func (s *session) measureChange(ctx context.Context) (string, error) {
	last := s.params.FirstLayer(s.run.history.Current()+1) - 1
	if s.params.Clock().LayerAt(s.following) >= last {
		return "", errors.New("this history is past its epoch's change, which can be measured once; generate a new one")
	}
	before := s.consensus.metrics(ctx)
	layers, err := s.awaitLayers(ctx, last, int(s.params.EligibilityConfidence)+2)
	if err != nil {
		return "", err
	}
	proposed := 0
	for _, l := range layers {
		proposed += len(s.peer.arrivals(l.id))
	}
	_, peak := s.memory.since(layers[0].start)
	m := s.consensus.metrics(ctx)
	return fmt.Sprintf("%d of %d layers missed, %d local proposals; active set %s, oracle %s; %s of memory",
		missed(layers), len(layers), proposed, workText(m, before, "prepare_set"), workText(m, before, "build_oracle"),
		bytesText(peak.all)), nil
}

// measureMemory returns the median during a layer, and the peak since the start.
func (s *session) measureMemory(ctx context.Context) (string, error) {
	layers, err := s.awaitLayers(ctx, s.currentLayer(), 2)
	if err != nil {
		return "", err
	}
	steady, _ := s.memory.since(layers[0].start)
	_, peak := s.memory.since(s.started)
	return fmt.Sprintf("%s steady (consensus %s, Postgres %s), %s at the peak (in layer %d)", bytesText(steady.all),
		bytesText(pss(s.consensus.PID())), bytesText(steady.postgres), bytesText(peak.all),
		s.params.Clock().LayerAt(peak.at)), nil
}

// measureFailover kills the leader when it has made a block. In the middle of hare that would cost the layer in any
// case, because no process knows which messages were sent.
func (s *session) measureFailover(ctx context.Context) (string, error) {
	standby, err := s.startServices(ctx, "standby", contract.ConsensusService)
	if err != nil {
		return "", err
	}
	if err := s.await(ctx, "the standby", func() (bool, error) { return standby.ready(ctx), nil }); err != nil {
		return "", err
	}
	layers, err := s.awaitLayers(ctx, s.currentLayer()+1, 2) // it has had a layer to read what it needs
	if err != nil {
		return "", err
	}
	if err := s.awaitApplied(ctx, layers[1].id); err != nil {
		return "", err
	}
	memory := pss(standby.PID())
	killed := time.Now()
	if err := s.consensus.kill(); err != nil {
		return "", err
	}
	s.consensus = standby
	if err := s.awaitFollowing(ctx); err != nil {
		return "", err
	}
	took := time.Since(killed)
	next := layers[1].id + 1
	layers, err = s.awaitLayers(ctx, next, max(int(s.currentLayer()+2-next), 2))
	return fmt.Sprintf("%d of %d layers missed; it leads after %s; it had %s of memory", missed(layers), len(layers),
		durationText(took), bytesText(memory)), err
}

// awaitApplied waits until a layer is in the state, or has ended.
func (s *session) awaitApplied(ctx context.Context, id wire.LayerID) error {
	return s.await(ctx, "the block to be applied", func() (bool, error) {
		return s.currentLayer() > id || s.consensus.metrics(ctx).sum("consensus_in_state_layer") >= float64(id), nil
	})
}

// measureRound places the PoET's round so that the identities register at once, and that it lasts one layer.
func (r *run) measureRound(ctx context.Context) (string, error) {
	var closes time.Time
	s, err := r.session(ctx, func(p *network.Params) settings {
		window := max(4*p.LayerDuration, 30*time.Second)
		epoch := p.LayerDuration * time.Duration(p.LayersPerEpoch)
		closes = time.Now().Add(window)
		return settings{
			"poet.phase-shift": closes.Sub(p.Genesis.Time) % epoch, "poet.grace-period": window,
			"poet.cycle-gap": epoch - p.LayerDuration,
		}
	})
	if err != nil {
		return "", err
	}
	err = s.await(ctx, "the PoET's proof to be used", func() (bool, error) {
		registered, sent, _ := s.poet.status()
		if registered == 0 && time.Now().After(closes) {
			return false, errors.New("no identity has registered")
		}
		proving := s.services.metrics(ctx).sum("activation_identity_steps", `step="proving"`) > 0
		if proving && sent.IsZero() {
			return false, errors.New("the identities have the proof of an earlier run; generate a new history")
		}
		return proving, nil
	})
	if err != nil {
		return "", err
	}
	registered, sent, size := s.poet.status()
	took := time.Since(sent)
	_, peak := s.memory.since(sent)
	return fmt.Sprintf("%s; %s for %s members (%s), of which %s are local, with %s of memory",
		meanText(s.services.metrics(ctx), nil, "activation_positioning_seconds"), durationText(took),
		countText(s.poet.members), bytesText(float64(size)), countText(registered), bytesText(peak.all)), nil
}
