package console

import (
	"context"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/literal"
)

const answerNo, answerYes = "no", "yes"

var (
	diskField       = field{Name: "disk", Label: "Disk", Help: "WORKER:DISK, such as rack7:d3."}
	disksField      = field{Name: "disk", Label: "Disk", Help: "WORKER:DISK, or a storage worker."}
	identitiesField = field{Name: "identity", Label: "Identities", Help: selectorsHelp}
	rateField       = field{
		Name: "rate", Label: "Rate", Optional: true,
		Help: "Maximum read rate per disk and second, such as 100MB.",
	}
	deleteField = question("delete", "Delete the old copies", "Each is deleted once its new copy is verified.")
	workerField = field{Name: "worker", Label: "Or a storage worker", Help: "This means all its disks.", Optional: true}
)

// question returns a field for yes or no.
func question(name, label, help string) field {
	return field{Name: name, Label: label, Help: help, Choices: []string{answerNo, answerYes}}
}

func (r *request) isYes(name string) bool { return r.text(name) == answerYes }

func (r *request) rate() uint64 {
	text := r.text(rateField.Name)
	bytes, err := literal.Rate(text)
	if err != nil && text != "" {
		r.reject(rateField.Name, "a size such as 100MB or 1.5GiB, with a whole unit and no comma")
	}
	return bytes
}

func (c *Console) diskForms() []form {
	return []form{{
		Name: "add-disk", Title: "Add a disk", Summary: "Confirm a disk that contains other files.", HasPreview: true,
		Effects: []string{"New PoST data may be placed there. An empty disk only needs to be mounted."},
		Fields: []field{
			{Name: "disk", Label: "Disk", Help: "WORKER:NAME, or only a name for the node's own worker."},
		},
		do: submitChange(c.Actions.AddDisk, func(r *request, in *pb.AddDiskRequest) {
			in.Disk = r.text("disk")
		}),
	}, {
		Name: "fill-disk", Title: "Fill a disk", Summary: "Create identities to use a disk's free space.",
		changesResources: true,
		HasPreview:       true, NeedsPreview: true,
		Effects: []string{"The node creates key files in its `identities` directory."},
		Fields: []field{
			diskField,
			{Name: "units", Label: "Units per identity", Help: c.unitsHelp()},
			{Name: "count", Label: "Number", Help: "Leave empty to create as many as fit.", Optional: true},
		},
		do: submitChange(c.Actions.FillDisk, func(r *request, in *pb.FillDiskRequest) {
			in.Disk = r.text("disk")
			in.Units = r.positive("units")
			in.Count = r.positive("count")
		}),
	}, {
		Name: "prune", Title: "Prune a disk", Summary: "Delete unused copies of PoST data.",
		Risky: true, HasPreview: true, NeedsPreview: true,
		Effects: []string{
			"For each unused copy, the node hides its files and verifies the active copy without them.",
			"It deletes them only if that succeeds. Otherwise it restores them. The preview lists the copies.",
		},
		Fields: []field{disksField},
		do: submitChange(c.Actions.PruneData, func(r *request, in *pb.PruneDataRequest) {
			in.Disk = r.text("disk")
		}),
	}, {
		Name: "cancel-prune", Title: "Cancel deletions", Summary: "Keep the copies that are not deleted yet.",
		Effects: []string{"The node will not delete the copies on this disk whose deletion was confirmed."},
		Fields:  []field{disksField}, HasPreview: true,
		do: submitChange(c.Actions.PruneData, func(r *request, in *pb.PruneDataRequest) {
			in.Disk = r.text("disk")
			in.Cancel = true
		}),
	}, {
		Name: "forget-disk", Title: "Forget a disk", Summary: "Stop listing a disk that is gone.", HasPreview: true,
		Effects: []string{"The node will no longer list the disk. No files on it are changed."},
		Fields:  []field{diskField},
		do: submitChange(c.Actions.ForgetDisk, func(r *request, in *pb.ForgetDiskRequest) {
			in.Disk = r.text("disk")
		}),
	}}
}

func (c *Console) moveForms() []form {
	effects := []string{
		"Labels are copied, between machines if necessary. Labels that no disk can supply are recomputed, which can " +
			"take days.",
		"Each identity proves from its old copy until the new one is verified.",
		"Nothing is deleted unless you ask for it.",
	}
	const stayEffect = "Identities that have moved already stay on their new disks. No more old copies are deleted."
	optionalDisk := field{Name: "disk", Label: "Disk", Help: diskField.Help, Optional: true}
	return []form{{
		Name: "move", Title: "Move identities", Summary: "Copy their data to another disk or machine.",
		Effects: effects, HasPreview: true,
		Fields: []field{
			identitiesField,
			{Name: "to", Label: "To", Help: "A storage worker or WORKER:DISK."},
			rateField, deleteField,
		},
		do: submitChange(c.Actions.MoveIdentities, func(r *request, in *pb.MoveIdentitiesRequest) {
			in.Identities = strings.Fields(r.text("identity"))
			if in.Destination = r.text("to"); in.Destination == "" { // that would cancel their moves
				r.reject("to", "a storage worker or WORKER:DISK")
			}
			in.Rate = r.rate()
			in.Delete = r.isYes(deleteField.Name)
		}),
	}, {
		Name: "cancel-move", Title: "Cancel moves", Summary: "Keep identities where they are now.",
		Effects: []string{stayEffect}, Fields: []field{identitiesField}, HasPreview: true,
		do: submitChange(c.Actions.MoveIdentities, func(r *request, in *pb.MoveIdentitiesRequest) {
			in.Identities = strings.Fields(r.text("identity"))
		}),
	}, {
		Name: "drain", Title: "Drain", Summary: "Move all identities off a disk or a machine.",
		Effects: effects, HasPreview: true,
		Fields: []field{
			optionalDisk, workerField,
			{Name: "to", Label: "To", Help: "A storage worker or WORKER:DISK. Leave empty for any disk.",
				Optional: true},
			rateField, deleteField,
			question("keep-device", "Keep the physical device", "The data may then move to its other partitions."),
		},
		do: submitChange(c.drain, func(r *request, in *pb.DrainDiskRequest) {
			r.parseDrained(in)
			in.Destination = r.text("to")
			in.Rate = r.rate()
			in.Delete = r.isYes(deleteField.Name)
			in.KeepDevice = r.isYes("keep-device")
		}),
	}, {
		Name: "cancel-drain", Title: "End a drain", Summary: "Let a disk or a machine take data again.",
		Effects: []string{stayEffect}, Fields: []field{optionalDisk, workerField}, HasPreview: true,
		do: submitChange(c.drain, func(r *request, in *pb.DrainDiskRequest) {
			r.parseDrained(in)
			in.Cancel = true
		}),
	}, {
		Name: "replace-disk", Title: "Replace a disk", Summary: "Move all its identities to a new disk.",
		Effects: effects, HasPreview: true,
		Fields: []field{
			diskField,
			{Name: "to", Label: "With", Help: "Leave empty to use the new disk mounted in its place.", Optional: true},
			rateField,
		},
		do: submitChange(c.Actions.ReplaceDisk, func(r *request, in *pb.ReplaceDiskRequest) {
			in.Disk = r.text("disk")
			in.Destination = r.text("to")
			in.Rate = r.rate()
		}),
	}}
}

// drain is DrainDisk with the reply of the other actions.
func (c *Console) drain(ctx context.Context, in *pb.DrainDiskRequest) (*pb.Change, error) {
	reply, err := c.Actions.DrainDisk(ctx, in)
	change := reply.AsChange()
	change.NeedsConfirmation = change.NeedsConfirmation || reply.GetWithoutSpace() > 0 // only a preview shows that
	return change, err
}

func (r *request) parseDrained(in *pb.DrainDiskRequest) {
	in.Disk = r.text("disk")
	in.Worker = r.text("worker")
	if in.Disk != "" && in.Worker != "" { // the worker would win, with all its disks
		r.reject("worker", "nothing, because a disk is given")
	}
}

func (c *Console) workerForms() []form {
	name := field{Name: "worker", Label: "Server name"}
	role := field{Name: "role", Label: "Role", Value: contract.StorageRole, Choices: contract.WorkerRoles()}
	return []form{{
		Name: "invite-worker", Title: "Invite a worker", Summary: "Add another machine as a worker.",
		Effects: []string{"You get a command for the new machine, with a single-use token that is valid for one day."},
		Fields:  []field{name, role}, HasPreview: true,
		do: submitChange(c.Actions.InviteWorker, func(r *request, in *pb.InviteWorkerRequest) {
			in.Role = pb.WorkerRoleNamed(r.text("role"))
			in.Name = r.text("worker")
		}),
	}, {
		Name: "admit-worker", Title: "Admit a revoked server", Summary: "Undo a revocation.",
		Risky: true, HasPreview: true,
		Effects: []string{"Its old keys stay invalid, so the server then needs a new invitation."},
		Fields:  []field{name},
		do: submitChange(c.Actions.AdmitWorker, func(r *request, in *pb.AdmitWorkerRequest) {
			in.Name = r.text("worker")
		}),
	}, {
		Name: "revoke-worker", Title: "Revoke a worker", Summary: "Lock out a machine.", Risky: true, HasPreview: true,
		Effects: []string{"The worker will be disconnected immediately. Identities whose data is there will no " +
			"longer be able to prove."},
		Fields: []field{name},
		do: submitChange(c.Actions.RevokeWorker, func(r *request, in *pb.RevokeWorkerRequest) {
			in.Name = r.text("worker")
		}),
	}}
}
