package syncing

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/syncing/survey"
)

var errInterrupted = errors.New("the node has missed gossip meanwhile")

// surveyor is the actor that drives one survey. Package survey makes the decisions, and the surveyor does the I/O.
type surveyor struct {
	*Syncer
	machine *survey.Survey
	began   time.Time
	// gapsBefore is the number of gaps when the survey began.
	gapsBefore int
	// expectsWitness is set if peers have listed the ATXs already, and the node receives the ballots of the network.
	expectsWitness bool
	// mailbox has no buffer, so that it keeps no answer of a task that was stopped.
	mailbox chan survey.Message
	// epochs and fetched are for the tasks.
	epochs  *surveyedEpochs
	fetched atomic.Bool
}

// followGaps runs a survey after the start and after each interruption, until ctx ends. It begins when the node
// validates gossip, which brings the ATXs that are published after the lists. If no witness has taken part, the survey
// is repeated for as long as there can be one.
func (s *Syncer) followGaps(ctx context.Context) {
	for pause := time.Duration(0); actor.Sleep(ctx, pause) == nil; {
		pause = s.pollPause()
		v := s.dueSurvey()
		if v == nil || len(s.deps.Peers.Connected()) == 0 {
			continue
		}
		if err := v.run(ctx); err != nil && ctx.Err() == nil {
			s.deps.Log.Info("listing the current epoch failed; retrying", telemetry.KeyErr, err)
			pause = s.cfg.Interval
		}
	}
}

// dueSurvey returns the actor of a new survey, or nil if none is due.
func (s *Syncer) dueSurvey() *surveyor {
	s.mu.Lock()
	defer s.mu.Unlock()
	status := s.status()
	receivesGossip := status.Listening && status.ATXSynced && !status.ClockDoubted
	mayFindWitness := s.evidence() == contract.EvidenceAwaited
	isListed := s.coverage >= coverageListed
	isUseful := !isListed || mayFindWitness
	if !receivesGossip || !isUseful {
		return nil
	}
	cfg := survey.Config{
		Goal: survey.AnyPeer, Gaps: s.gaps, Layer: s.cfg.Network.LayerDuration, Retry: s.cfg.Interval,
		Width: s.atxWidth(), MaxLists: maxAsked, FirstEpoch: s.firstEpoch(),
	}
	if isListed {
		cfg.Goal = survey.OnlyWitnesses
	}
	now := time.Now()
	return &surveyor{
		Syncer: s, machine: survey.New(cfg, now, s.currentEpoch()), began: now, gapsBefore: s.gaps,
		expectsWitness: isListed && s.turnout.inNetwork, mailbox: make(chan survey.Message),
	}
}

// run drives the survey to its end.
func (v *surveyor) run(ctx context.Context) error {
	// While an epoch counts as pruned, no new survey is due. So that must not outlast this one.
	defer v.update(func() { v.retract(coveragePruned) })
	tasks := newTaskSet(ctx)
	defer func() { tasks.stop() }() // apply replaces the set
	var message survey.Message = survey.Tick{}
	for {
		for _, effect := range v.machine.Step(v.view(), message) {
			if err := v.apply(ctx, tasks, effect); err != nil {
				return err
			}
		}
		if v.machine.State().IsFinal() {
			return v.finish(ctx)
		}
		select {
		case <-tasks.done:
			return context.Canceled
		case message = <-v.mailbox:
		case <-time.After(v.pollPause()):
			message = survey.Tick{}
		}
	}
}

func (v *surveyor) finish(ctx context.Context) error {
	switch v.machine.State() {
	case survey.Interrupted:
		return errInterrupted
	case survey.Fruitless:
		return actor.Sleep(ctx, v.cfg.Interval) // before all peers are asked again
	default:
		return nil
	}
}

func (v *surveyor) view() survey.View {
	overdue, _ := v.deps.Peers.Backlog()
	view := survey.View{
		Now: time.Now(), Epoch: v.currentEpoch(), Connected: v.deps.Peers.Connected(),
		Busy: v.fetched.Swap(false) || overdue > 0,
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	view.Gaps = v.gaps
	return view
}

func (v *surveyor) apply(ctx context.Context, tasks *taskSet, effect survey.Effect) error {
	switch e := effect.(type) {
	case survey.Ask:
		if v.epochs == nil || v.epochs.Lists != e.Lists {
			v.epochs = &surveyedEpochs{Lists: e.Lists}
		}
		task := &surveyTask{Syncer: v.Syncer, Ask: e, epochs: v.epochs, fetched: &v.fetched}
		tasks.spawn(func(ctx context.Context) { task.run(ctx, v.mailbox) })
	case survey.StopTasks:
		tasks.stop()
		*tasks = *newTaskSet(ctx)
	case survey.ReportListed:
		return v.reportListed(ctx, e)
	case survey.LoadEpochs:
		epochs, err := v.witnessedEpochs(ctx)
		if err != nil {
			return err
		}
		tasks.spawn(func(ctx context.Context) { send(ctx, v.mailbox, survey.WitnessedEpochs(epochs)) })
	case survey.RecordEpoch:
		v.update(func() { v.retract(coveragePruned) })
		return v.deps.Witnesses.RecordEpochs(ctx, e.Epoch, e.Epoch)
	case survey.ReportPruned:
		v.reportPruned(e.Epoch)
	case survey.ReportWitnessed:
		v.update(func() { v.raiseCoverage(coverageWitnessed) })
	}
	return nil
}

// raiseCoverage does nothing after a gap, which may have come since the last step. The caller holds the lock.
func (v *surveyor) raiseCoverage(to coverage) {
	if v.gaps == v.gapsBefore {
		v.coverage = max(v.coverage, to)
	}
}

func (v *surveyor) reportListed(ctx context.Context, report survey.ReportListed) error {
	// The lists may have brought the ATXs of identities that should have voted.
	if err := v.updateTurnout(ctx); err != nil {
		return err
	}
	v.update(func() {
		v.raiseCoverage(coverageListed)
		v.lacksWitness = v.expectsWitness && !report.ByWitness
	})
	if v.machine.State() != survey.Fruitless {
		v.deps.Log.Info("current epoch listed", "peers", report.Finished, "unfinished", report.Unfinished,
			"witness", report.ByWitness, telemetry.KeyTook, time.Since(v.began))
	}
	return nil
}

// reportPruned puts into the status that the evidence cannot exist.
func (v *surveyor) reportPruned(publish wire.EpochID) {
	isNew := false
	v.update(func() {
		isNew = v.coverage != coveragePruned
		v.raiseCoverage(coveragePruned)
	})
	if isNew {
		v.deps.Log.Warn("no witness has this epoch; restored identities wait for one", telemetry.KeyEpoch, publish)
	}
}
