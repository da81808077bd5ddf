package actions

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// maxFilled is how many identities one action creates for a disk.
const maxFilled = 1000

// AddDisk implements ActionService. It begins with a dry run at the worker, so that a refusal is not audited.
func (s *Server) AddDisk(ctx context.Context, r *pb.AddDiskRequest) (*pb.Change, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	place, err := placeForDisk(snapshot, r)
	if err != nil {
		return nil, err
	}
	addition := contract.DiskRequest{Place: place.String(), DryRun: true}
	preview, err := request(ctx, s.Node, contract.ConfigureDisk(), addition)
	if err != nil {
		return nil, statusOf(err).Err()
	}
	disk := &preview.Status
	change := &pb.Change{Effects: []string{
		fmt.Sprintf("%s on the device %s has %s free of %s.", disk.Path, disk.Device, humanize.IBytes(disk.Free),
			humanize.IBytes(disk.Size)),
		"Existing PoST data on it will be found, and new data may be placed there.",
	}}
	addDoubt(change, &preview)
	addition.DryRun = false
	description := fmt.Sprintf("Add disk %.512q at %.512q", r.Disk, disk.Path)
	return s.apply(ctx, r, change, plan{
		description: description, terms: disk.FileSystem, do: send(s, contract.ConfigureDisk(), addition),
	})
}

// addDoubt makes a change ask before it uses a file system that may have another purpose.
func addDoubt(change *pb.Change, preview *contract.DiskResult) {
	if preview.Doubt == "" {
		return
	}
	change.NeedsConfirmation = true
	change.Effects = append(change.Effects, fmt.Sprintf("PoST data may take all free space on %s, although %s. "+
		"No other file is changed.", preview.Status.Path, preview.Doubt))
}

// placeForDisk returns the place of a disk that may not exist yet. Its worker must run.
func placeForDisk(snapshot *monitor.Snapshot, r *pb.AddDiskRequest) (contract.Place, error) {
	place := contract.ParsePlace(r.Disk)
	if !strings.Contains(r.Disk, ":") {
		place = contract.Place{Worker: contract.SoleProcess, Disk: r.Disk}
	}
	switch {
	case snapshot.IsWorkerRunning(place.Worker):
		return place, nil
	case place.Worker == contract.SoleProcess:
		return place, invalid(`disk is %.80q, expected WORKER:NAME; see "smeshery worker list"`, r.Disk)
	default:
		return place, refused(`no storage worker is running with the name %.80q; see "smeshery worker list"`,
			place.Worker)
	}
}

// FillDisk implements ActionService.
func (s *Server) FillDisk(ctx context.Context, r *pb.FillDiskRequest) (*pb.Change, error) {
	if r.Units == 0 {
		return nil, invalid("units is missing: specify the size of each identity")
	}
	coinbase, err := s.parseCoinbase(r.Coinbase)
	if err != nil {
		return nil, err
	}
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	disk, err := findRealDisk(snapshot, r.Disk, monitor.IsMounted)
	if err != nil {
		return nil, err
	}
	capacity, err := capacityOf(snapshot, disk, r)
	if err != nil {
		return nil, err
	}
	count, err := countToFill(r, capacity)
	if err != nil {
		return nil, err
	}
	addition := &pb.AddIdentitiesRequest{
		Count: count, Prefix: cmp.Or(r.Prefix, prefixFor(r.Disk)), Units: r.Units, Coinbase: r.Coinbase,
		Placement: disk.Place.String(), Schedule: r.Schedule,
	}
	names, err := s.namesOf(ctx, addition, maxFilled)
	if err != nil {
		return nil, err
	}

	filled := uint64(count) * s.bytesOf(r.Units)
	duration, err := s.Monitor.DescribeComputing(ctx, snapshot, disk.Place.Worker, filled)
	if err != nil {
		return nil, err
	}
	change := &pb.Change{NeedsConfirmation: true, Effects: []string{
		describeKeys(names, r.Units),
		fmt.Sprintf("%s will be computed, leaving space for %s.",
			humanize.IBytes(filled), english.Plural(int(capacity.BySpace-count), "more such identity", "")),
		duration,
	}}
	if capacity.Identities < capacity.BySpace {
		change.Effects = append(change.Effects, fmt.Sprintf("According to the forecast, "+
			"the disk can prove %s in time. With more than that, some may earn only every other epoch.",
			english.Plural(int(capacity.Identities), "new identity", "")))
	}
	p := s.planAddition(addition, names, coinbase)
	p.page = pageOfDisk(snapshot, disk)
	return s.apply(ctx, r, change, p)
}

// capacityOf returns what GetCapacity would offer an IdentitySet on the disk.
func capacityOf(snapshot *monitor.Snapshot, disk *farm.Disk, r *pb.FillDiskRequest) (*pb.DiskCapacity, error) {
	place := disk.Place.String()
	capacity, err := snapshot.Capacity(&pb.GetCapacityRequest{Units: r.Units, Schedule: r.Schedule, Placement: place})
	if err != nil {
		return nil, err
	}
	for _, offered := range capacity.Disks {
		if offered.Place == place {
			return offered, nil
		}
	}
	return nil, refused("%.512s is unavailable, is read-only, or is being drained", r.Disk)
}

// countToFill lets an explicit count exceed the forecast, as the replicas of an IdentitySet without fill may.
func countToFill(r *pb.FillDiskRequest, capacity *pb.DiskCapacity) (uint32, error) {
	count := cmp.Or(r.Count, capacity.Identities)
	switch {
	case capacity.BySpace == 0:
		return 0, refused("%.512s has no free space for an identity of %s, or has PoST data whose key is missing",
			r.Disk, english.Plural(int(r.Units), "unit", ""))
	case count > capacity.BySpace:
		return 0, refused("%.512s can take at most %s of %s now",
			r.Disk, english.Plural(int(capacity.BySpace), "more identity", ""),
			english.Plural(int(r.Units), "unit", ""))
	case count == 0:
		return 0, refused("%.512s has free space, but could not prove another identity within the cycle gap; "+
			"choose another PoET schedule, or accept late proofs by specifying a count", r.Disk)
	}
	return count, nil
}

// prefixFor names identities after their disk, if that gives a valid name.
func prefixFor(disk string) string {
	if prefix := strings.NewReplacer(":", "-", ".", "-").Replace(disk); validPrefix.MatchString(prefix) {
		return prefix
	}
	return "identity"
}

// confirmLossOfRivals adds to a change that identities no longer wait for some bytes of labels.
func confirmLossOfRivals(change *pb.Change, bytes uint64) {
	if bytes == 0 {
		return
	}
	change.NeedsConfirmation = true
	change.Effects = append(change.Effects, fmt.Sprintf("%s of labels there may become permanently useless, "+
		"because their identities would then make their first proofs with smaller data.", humanize.IBytes(bytes)))
}

// ForgetDisk implements ActionService.
func (s *Server) ForgetDisk(ctx context.Context, r *pb.ForgetDiskRequest) (*pb.Change, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	disk, err := snapshot.FindDisk(r.Disk, monitor.IsMissing)
	if err != nil {
		return nil, err
	}
	if snapshot.IsInUse(disk) {
		return nil, refused(`%s data on %.512s; move them first with "smeshery disk drain %s"`,
			english.Plural(int(disk.Identities), "identity has its", "identities have their"), r.Disk,
			shell.Quote(disk.Place.String()))
	}
	if snapshot.IsServed(disk) {
		return nil, refused("%.512s is still mounted, so its worker would announce it again; unmount it first, "+
			"or remove it from the worker's --disk", r.Disk)
	}
	datasets, err := s.Monitor.Datasets(ctx, []*farm.Disk{disk})
	if err != nil {
		return nil, err
	}
	change := &pb.Change{Effects: []string{
		fmt.Sprintf("The node will no longer list %.512s, unless its worker announces it again. "+
			"No files on it are changed.", snapshot.NameOf(disk)),
	}}
	if snapshot.MayHaveOnlyCopies(disk, datasets) {
		change.NeedsConfirmation = true
		change.Effects = append(change.Effects,
			"Do not wipe it: the node has not verified that other disks have all its labels and keys.")
	}
	confirmLossOfRivals(change, snapshot.RivalBytesOn(disk))
	forget := send(s, contract.ForgetDisk(), contract.ForgetRequest{Disk: disk.Name, Place: disk.Place.String()})
	return s.apply(ctx, r, change, plan{
		description: fmt.Sprintf("Forget disk %.512q", snapshot.NameOf(disk)),
		terms:       []any{disk.Name, change.Effects}, do: forget,
	})
}
