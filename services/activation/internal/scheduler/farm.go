package scheduler

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// serveFarm handles the requests of operators about disks and storage workers.
func (s *Scheduler) serveFarm(ctx context.Context) error {
	conn := s.deps.Bus
	queue := bus.Queue{Length: 64}
	waitingForWorkers := bus.Queue{Length: 64, Workers: 8}
	invitations := bus.Queue{Length: 256, Workers: 64} // concurrent ones share their merges of the list
	_, drainErr := bus.Serve(ctx, conn, contract.DrainDisk(), queue, withoutReply(s.tasks.Drain))
	_, moveErr := bus.Serve(ctx, conn, contract.MoveData(), queue, withoutReply(s.tasks.Move))
	_, pruneErr := bus.Serve(ctx, conn, contract.PruneData(), queue, withoutReply(s.tasks.Prune))
	_, forgetErr := bus.Serve(ctx, conn, contract.ForgetDisk(), queue, withoutReply(s.tasks.ForgetDisk))
	_, configureErr := bus.Serve(ctx, conn, contract.ConfigureDisk(), waitingForWorkers, s.tasks.ConfigureDisk)
	_, inviteErr := bus.Serve(ctx, conn, contract.InviteWorker(), invitations, s.storage.Invite)
	_, revokeErr := bus.Serve(ctx, conn, contract.RevokeWorker(), queue, withoutReply(s.revokeWorker))
	_, admitErr := bus.Serve(ctx, conn, contract.AdmitWorker(), queue, withoutReply(s.storage.Admit))
	_, listErr := bus.Serve(ctx, conn, contract.ListEnrollments(), queue, s.storage.List)
	return errors.Join(drainErr, moveErr, pruneErr, forgetErr, configureErr, inviteErr, revokeErr, admitErr, listErr)
}

func withoutReply[Req any](handle func(context.Context, Req) error) bus.Handler[Req, contract.None] {
	return func(ctx context.Context, r Req) (contract.None, error) { return contract.None{}, handle(ctx, r) }
}

func (s *Scheduler) revokeWorker(ctx context.Context, r contract.WorkerName) error {
	if err := s.storage.Revoke(ctx, r.Name); err != nil {
		return err
	}
	k2pow := enrollment.Worker{Server: r.Name, Role: contract.K2PowRole}
	return errors.Join(s.tasks.ForgetWorker(ctx, r.Name), s.tasks.ForgetWorker(ctx, k2pow.Name()))
}
