package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// measureLoad reports the speed of the snapshot loader. The generator runs in the same process, and takes some of the
// time.
func (r *run) measureLoad(context.Context) (string, error) {
	objects := r.history.Count(history.ATXs) + r.history.Count(history.Ballots)
	return fmt.Sprintf("%s: %s in %s", rateText(objects, r.plan.Loaded), countText(objects),
		durationText(r.plan.Loaded)), nil
}

func (r *run) number(ctx context.Context, name string, args ...any) (n float64, err error) {
	if err = r.db.QueryRow(ctx, statement(name), args...).Scan(&n); err != nil {
		err = fmt.Errorf("%s: %w", name, err)
	}
	return n, err
}

// measureDisk divides whole schemas, with their indexes and active sets.
func (r *run) measureDisk(ctx context.Context) (_ string, err error) {
	var sizes [3]float64
	for i, schema := range []string{"activation", "consensus", "state"} {
		if sizes[i], err = r.number(ctx, "schema_bytes", schema); err != nil {
			return "", err
		}
	}
	ballots := float64(r.history.Count(history.Ballots))
	atx := sizes[0] / float64(r.history.Count(history.ATXs)+r.plan.Offered)
	ballot := sizes[1] / ballots
	return fmt.Sprintf("%s (ATX %s, ballot %s), and %s for its reward, block and account; %s in all",
		bytesText(atx+ballot), bytesText(atx), bytesText(ballot), bytesText(sizes[2]/ballots),
		bytesText(sizes[0]+sizes[1]+sizes[2])), nil
}

// measureIntake times a sync of new ATXs, from the first request until all are accepted. The WAL is measured right
// after a Postgres checkpoint, and the CPU time includes the layers that pass meanwhile.
func (r *run) measureIntake(ctx context.Context) (string, error) {
	count, _ := r.plan.Size.intake()
	return r.intake(ctx, count, false)
}

func (r *run) measurePost(ctx context.Context) (string, error) {
	_, count := r.plan.Size.intake()
	return r.intake(ctx, count, true)
}

// intake has the node sync new ATXs. It begins right after a checkpoint of Postgres, when changes cost the most WAL:
// in mainnet's cycle gap about 100,000 ATXs arrive between two checkpoints.
func (r *run) intake(ctx context.Context, count int, withPost bool) (string, error) {
	r.endSession()
	in, err := r.history.Intake(ctx, r.plan.Offered, count, withPost)
	if err != nil {
		return "", err
	}
	s, err := r.session(ctx, func(p *network.Params) settings {
		return settings{
			"smeshing.smeshing-verifying-opts.smeshing-opts-verifying-disable": !withPost,
			"syncer.atx-sync.epoch-info-request-interval":                      p.LayerDuration / 2,
		}
	})
	if err != nil {
		return "", err
	}
	if _, err := s.awaitLayers(ctx, 0, 1); err != nil { // the work of the start is over
		return "", err
	}
	if _, err := r.db.Exec(ctx, statement("checkpoint")); err != nil {
		return "", err
	}
	wal, err := r.number(ctx, "wal_bytes")
	if err != nil {
		return "", err
	}
	if err := s.player.change(func(p *plan) { p.Offered += count }); err != nil {
		return "", err
	}
	s.peer.offer(in)
	first := s.currentLayer()
	text, err := s.awaitIntake(ctx, count)
	if err != nil {
		return "", err
	}
	written, err := r.number(ctx, "wal_bytes")
	if err != nil {
		return "", err
	}
	last := s.currentLayer()
	layers, err := s.awaitLayers(ctx, first, int(last-first)+1)
	change := ""
	if s.params.Epoch(first) != s.params.Epoch(last) {
		change = ", across the change of an epoch"
	}
	return fmt.Sprintf("%s; %s of WAL each; %d of %d layers missed%s", text, bytesText((written-wal)/float64(count)),
		missed(layers), len(layers), change), err
}

// awaitIntake describes the rate from the node's first request on, and the rate and the CPU time in the last third.
func (s *session) awaitIntake(ctx context.Context, count int) (string, error) {
	var early int
	earlyAt := time.Now()
	earlyUsed := readCPUTimes()
	err := s.await(ctx, "the ATXs", func() (bool, error) {
		m := s.services.metrics(ctx)
		if m.sum("activation_objects_total", `object="atx"`, `result="reject"`) > 0 {
			return false, errors.New("the node rejected an ATX")
		}
		accepted := int(m.sum("activation_objects_total", `object="atx"`, `result="accept"`))
		if accepted > early && accepted <= count*2/3 {
			early = accepted
			earlyAt = time.Now()
			earlyUsed = readCPUTimes()
		}
		return accepted >= count, nil
	})
	if err != nil {
		return "", err
	}
	began, _ := s.peer.requests(wire.Hash32{})
	all := rateText(count, time.Since(began))
	last := rateText(count-early, min(time.Since(earlyAt), time.Since(began)))
	each := readCPUTimes().since(earlyUsed)
	for pid := range each {
		each[pid] /= time.Duration(count - early)
	}
	_, peak := s.memory.since(began)
	return fmt.Sprintf("%s for %s ATXs, with %s of memory; in the last third %s and %s of CPU each (%s)", all,
		countText(count), bytesText(peak.all), last, durationText(each.sum()), s.splitText(each)), nil
}
