package monitor

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// describeBackups compares the node's keys with its recent backups. It returns nil if the node needs no backup, because
// it has attempted none, and has no keys or is in a test network.
func (r *farmRows) describeBackups() *pb.Backup {
	needsBackup := len(r.keys) > 0 && !r.standalone && !isTestNetwork(r.network)
	if len(r.backups) == 0 && !needsBackup {
		return nil
	}
	out := new(pb.Backup)
	saved := make(map[wire.NodeID]bool)
	for _, result := range r.backups {
		out.Error = triage.PlainText(result.Error)
		if result.Error == "" {
			out.Time = timestamppb.New(result.Ended)
			out.File = result.File
		}
		for _, id := range result.Identities {
			saved[id] = true
		}
	}
	if len(r.keys) == 0 { // no activation process can say which keys it has, as while Postgres is read-only
		out.Keys = uint32(len(saved))
	}
	for id := range r.keys {
		if saved[id] {
			out.Keys++
		} else {
			out.MissingKeys++
		}
	}
	return out
}

// isTestNetwork reports whether the keys of a network are worthless. A launched network has the name of its preset, so
// the name alone does not show that. Only the public test network counts, and a preset for development with its short
// epochs.
func isTestNetwork(p *network.Params) bool {
	switch p.Name {
	case network.TestnetName:
		return p.Genesis.ID() == network.Testnet().Genesis.ID()
	case network.FastnetName, network.StandaloneName:
		return epochDuration(p) <= time.Hour
	}
	return false
}

// checkBackups raises one problem for the node, and none for its identities, because they work as usual.
func (v *FarmView) checkBackups() {
	if v.backup.GetMissingKeys() == 0 {
		return
	}
	detail := "their keys are not in the last backup"
	if v.backup.Time == nil {
		detail = "activation reports no recent backup"
	}
	found := triage.NewProblem(problems.KeyNotBackedUp, "", cmp.Or(v.backup.Error, detail))
	if v.backup.Error != "" {
		found = found.WithClass(v.rows.backups[len(v.rows.backups)-1].ErrorClass)
	}
	found.Value = float64(v.backup.MissingKeys)
	backupsWork := v.backup.Time != nil && v.backup.Error == "" // so the next one will have the new keys
	found.NeedsAction = !backupsWork
	v.problems = append(v.problems, found)
}
