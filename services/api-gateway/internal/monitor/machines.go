package monitor

import (
	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

// addMachines gives each disk the income of its identities in the current epoch, and sums up the disks of each storage
// worker.
func (v *FarmView) addMachines() {
	epoch := v.rows.earnings.epoch
	incomes := v.incomesByDisk()
	var machine *pb.StorageWorker
	for i, disk := range v.work.Disks { // they are sorted by place
		row := &v.rows.disks[i]
		if machine == nil || machine.Name != disk.StorageWorker {
			machine = &pb.StorageWorker{Name: disk.StorageWorker, Income: sumIncomes(epoch, nil)}
			machine.Running = v.IsWorkerRunning(row.Place.Worker)
			v.work.StorageWorkers = append(v.work.StorageWorkers, machine)
		}
		if disk.Identities > 0 {
			disk.Income = sumIncomes(epoch, incomes[diskKey{row.Name, row.Place}])
			machine.Income = sumIncomes(epoch, []*pb.Income{machine.Income, disk.Income})
		}
		v.addDueProofs(machine, row)
		machine.Disks++
		if disk.Error != "" && disk.Error != pb.DiskReplaced {
			machine.UnavailableDisks++
		}
		machine.Identities += disk.Identities
		machine.Bytes += disk.Bytes
		machine.FreeForData += disk.FreeForData
	}
}

// diskKey identifies a disk. Clones have the same name, and a missing disk has the same place as its replacement.
type diskKey struct {
	name  string
	place contract.Place
}

// incomesByDisk returns the incomes of the current epoch, by the disk that has the data of their identities.
func (v *FarmView) incomesByDisk() map[diskKey][]*pb.Income {
	incomes := make(map[diskKey][]*pb.Income)
	for i := range v.rows.details {
		details := &v.rows.details[i]
		income := pb.IncomeOf(v.Identity(details.Node).GetIncome(), uint32(v.rows.earnings.epoch))
		if income != nil {
			key := v.diskWithData(details)
			incomes[key] = append(incomes[key], income)
		}
	}
	return incomes
}

func (v *FarmView) diskWithData(details *activation.LocalDetails) diskKey {
	if disk := v.disks[details.Disk]; disk != nil && details.Place == "" { // an empty place stands for any
		return diskKey{details.Disk, disk.row.Place}
	}
	return diskKey{details.Disk, contract.ParsePlace(details.Place)}
}
