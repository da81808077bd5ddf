package monitor

import (
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
)

// addMachines gives each disk the income of its identities in the present epoch, and sums up the disks of each storage
// worker.
func (v *FarmView) addMachines() {
	epoch := v.rows.earnings.epoch
	incomesAt := make(map[contract.Place][]*pb.Income)
	for _, identity := range v.identities {
		at := contract.Place{Worker: identity.GetStorage().GetStorageWorker(), Disk: identity.GetStorage().GetDisk()}
		isPresent := func(income *pb.Income) bool { return income.Epoch == uint32(epoch) }
		if i := slices.IndexFunc(identity.Income, isPresent); i >= 0 {
			incomesAt[at] = append(incomesAt[at], identity.Income[i])
		}
	}

	var machine *pb.StorageWorker
	for i, disk := range v.work.Disks { // they are sorted by place
		if machine == nil || machine.Name != disk.StorageWorker {
			machine = &pb.StorageWorker{Name: disk.StorageWorker, Income: sumIncomes(epoch, nil)}
			machine.Running = v.IsWorkerRunning(v.rows.disks[i].Place.Worker)
			v.work.StorageWorkers = append(v.work.StorageWorkers, machine)
		}
		if at := (contract.Place{Worker: disk.StorageWorker, Disk: disk.Name}); disk.Identities > 0 {
			disk.Income = sumIncomes(epoch, incomesAt[at])
			machine.Income = sumIncomes(epoch, []*pb.Income{machine.Income, disk.Income})
			delete(incomesAt, at) // a missing disk and its replacement have one place
		}
		machine.Disks++
		machine.Identities += disk.Identities
		machine.Bytes += disk.Bytes
		machine.Room += disk.Room
	}
}
