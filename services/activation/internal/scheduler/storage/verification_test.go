package storage

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm/inventory"
)

// pruning is a verification in which the test plays both workers. The used copy is on w:a.
type pruning struct {
	*testQueue
	t    *testing.T
	hide *claim
}

// The numbers by which workers identify the label file of each copy.
const usedFile, hiddenFile = 1, 2

func withFiles() contract.PostData {
	d := data(1)
	d.Files = &contract.LabelFiles{Bytes: unit, Extent: unit}
	return d
}

func checksums(file uint64, sum byte) *contract.Checksums {
	return &contract.Checksums{
		Files:  []uint64{file},
		Ranges: []contract.LabelRange{{Length: unit, Checksum: []byte{sum}}},
	}
}

// confirmPruning returns a queue in which an operator has confirmed the deletion of an unused copy at a place.
func confirmPruning(t *testing.T, place string) *pruning {
	p := &pruning{testQueue: withCopies(t, withFiles()), t: t}
	p.mount(t, place, contract.DiskStatus{}, withFiles())
	p.exec(t, "UPDATE copies SET sampled_at = clock.now(), verified_at = clock.now()")
	p.exec(t, "UPDATE copies SET preferred = false") // its files have changed since its last proof
	require.Empty(t, p.takeAll(t, contract.PostHide, 1, place), "nothing is hidden without a request")
	p.confirm()
	return p
}

func (p *pruning) confirm() {
	deletion := contract.Deletion{Node: node(1), Copy: p.unused().ID, Bytes: unit}
	require.NoError(p.t, p.Prune(p.t.Context(), contract.PruneRequest{Deletions: []contract.Deletion{deletion}}))
}

func (p *pruning) unused() *inventory.Copy {
	plan := p.plan(p.t)
	return plan.Copies[slices.IndexFunc(plan.Copies, func(c *inventory.Copy) bool { return c != plan.Used })]
}

// hideCopy hides the unused copy, and lists its ranges.
func (p *pruning) hideCopy() {
	p.hide = p.takeAll(p.t, contract.PostHide, 1, p.unused().Place)[0]
	require.Equal(p.t, contract.StayHidden, p.nextStep(nil))
	require.Empty(p.t, p.takeAll(p.t, contract.PostChecksum, 1, "w:a"), "the files may not be hidden yet")
	listing := &contract.Checksums{Ranges: []contract.LabelRange{{Length: unit}}}
	require.Equal(p.t, contract.StayHidden, p.report(contract.HiddenRequest{Listing: listing}))
}

func (p *pruning) nextStep(sums *contract.Checksums) contract.HiddenStep {
	return p.report(contract.HiddenRequest{Checksums: sums})
}

func (p *pruning) report(r contract.HiddenRequest) contract.HiddenStep {
	r.Task, r.Attempt = p.hide.ID, p.hide.Attempt
	reply, err := p.ReportHidden(p.t.Context(), p.hide.worker, r)
	require.NoError(p.t, err)
	return reply.Step
}

func (p *pruning) readUsedCopy(result *contract.Checksums) {
	p.readBoth(result, checksums(hiddenFile, 7))
}

func (p *pruning) readBoth(used, hidden *contract.Checksums) {
	reading := p.takeAll(p.t, contract.PostChecksum, 1, "w:a")[0]
	var input contract.PostChecksumInput
	require.NoError(p.t, protobuf.Unmarshal(reading.Input, &input))
	require.Empty(p.t, input.Ranges[0].Checksum, "the worker must not learn the expected checksum")
	require.NoError(p.t, p.Finish(p.t.Context(), done(reading, used)))
	require.Equal(p.t, contract.SendChecksums, p.nextStep(nil))
	require.Equal(p.t, contract.StayHidden, p.nextStep(hidden))
}

func TestVerification_ChecksumsSufficeOnOneWorker(t *testing.T) {
	p := confirmPruning(t, "w:c")
	p.hideCopy()
	require.Equal(t, contract.StayHidden, p.nextStep(nil))
	p.readUsedCopy(checksums(usedFile, 7))
	require.Equal(t, contract.DeleteHidden, p.nextStep(nil))
	require.Len(t, p.plan(t).Copies, 1)
}

func TestVerification_AnotherWorkerMustProve(t *testing.T) {
	p := confirmPruning(t, "v:b")
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 7))
	require.Equal(t, contract.StayHidden, p.nextStep(nil))
	proof := p.takeAll(t, contract.PostProve, 1, "w:a")[0]
	require.NoError(t, p.Finish(t.Context(), done(proof, proofOf(withFiles(), 1))))
	require.Equal(t, contract.DeleteHidden, p.nextStep(nil))
}

func TestVerification_PutsTheFilesBack(t *testing.T) {
	for name, happen := range map[string]func(*pruning){
		"both copies have one file": func(p *pruning) { p.readUsedCopy(checksums(hiddenFile, 7)) },
		"the labels differ":         func(p *pruning) { p.readUsedCopy(checksums(usedFile, 8)) },
		"the used copy cannot be read": func(p *pruning) {
			reading := p.takeAll(p.t, contract.PostChecksum, 1, "w:a")[0]
			require.NoError(p.t, p.Finish(p.t.Context(), reading.end(contract.TaskFailed, "file is missing")))
		},
		"the used copy cannot prove": func(p *pruning) {
			p.readUsedCopy(checksums(usedFile, 7))
			proof := p.takeAll(p.t, contract.PostProve, 1, "w:a")[0]
			require.NoError(p.t, p.Finish(p.t.Context(), proof.end(contract.TaskFailed, "no proof")))
		},
		"the used copy vanishes":   func(p *pruning) { p.mount(p.t, "w:a", contract.DiskStatus{}) },
		"the identity must prove":  func(p *pruning) { p.submit(p.t, contract.PostProve, challenge(9)) },
		"the other worker is mute": func(p *pruning) { p.pass(p.t, 30*24*time.Hour) },
	} {
		t.Run(name, func(t *testing.T) {
			p := confirmPruning(t, "v:b")
			p.hideCopy()
			happen(p)
			require.Equal(t, contract.PutBack, p.nextStep(nil))
		})
	}
}

func TestVerification_ForgedProofDeletesNothing(t *testing.T) {
	p := confirmPruning(t, "v:b")
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 7))
	proof := p.takeAll(t, contract.PostProve, 1, "w:a")[0]
	_ = p.Finish(t.Context(), done(proof, proofOf(withFiles(), forged))) // whether it is told makes no difference
	require.NotEqual(t, contract.DeleteHidden, p.nextStep(nil))
}

func TestVerification_OnlyItsWorkerGetsTheVerdict(t *testing.T) {
	p := confirmPruning(t, "w:c")
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 7))
	owner := p.hide.worker
	p.hide.worker = worker("stranger")
	require.Equal(t, contract.PutBack, p.nextStep(nil))
	p.hide.worker = owner
	require.Equal(t, contract.DeleteHidden, p.nextStep(nil))
}

func TestVerification_DoesNotBeginDuringAProof(t *testing.T) {
	p := &pruning{testQueue: withCopies(t, withFiles(), withFiles()), t: t}
	proof := p.proof(t, 1)
	p.confirm()
	require.Empty(t, p.takeAll(t, contract.PostHide, 1, "v:b"))
	require.NoError(t, p.Finish(t.Context(), done(proof, proofOf(withFiles(), 1))))
	require.NotNil(t, p.plan(t).Verifying)
}

func TestVerification_WaitsForItsTurnWithoutADeadline(t *testing.T) {
	p := confirmPruning(t, "w:c")
	p.exec(t, "UPDATE tasks SET created_at = created_at - interval '1 year', deadline = deadline - interval '1 year'")
	p.pass(t, time.Second)
	p.hideCopy()
}

// drainReadOnly returns a queue in which the unused copy is on a drained disk that cannot be written.
func drainReadOnly(t *testing.T, used contract.PostData) *pruning {
	p := &pruning{testQueue: withCopies(t, used), t: t}
	p.mount(t, "v:b", contract.DiskStatus{ReadOnly: true}, withFiles())
	require.NoError(t, p.Drain(t.Context(), contract.DrainRequest{Disks: []string{contract.DiskName("v:b")}}))
	p.exec(t, "UPDATE copies SET sampled_at = clock.now(), verified_at = clock.now()")
	return p
}

func (p *pruning) unmount() {
	_, err := p.Announce(p.t.Context(), announcement{Worker: worker("v"), Place: "v:b"})
	require.NoError(p.t, err)
}

func TestVerification_ReadOnlyCopyIsComparedAndThenUnmounted(t *testing.T) {
	p := drainReadOnly(t, withFiles())
	require.Equal(t, inventory.AwaitsVerification, p.unused().Need)
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 7))
	require.Equal(t, contract.PutBack, p.nextStep(nil))
	require.Contains(t, p.unused().NeededBecause, "unmount its disk")

	p.unmount()
	require.NotEqual(t, inventory.Spare, p.unused().Need)
	reading := p.takeAll(t, contract.PostChecksum, 1, "w:a")[0]
	require.NoError(t, p.Finish(t.Context(), done(reading, &contract.Checksums{Files: []uint64{usedFile}})))
	proof := p.takeAll(t, contract.PostProve, 1, "w:a")[0]
	require.NoError(t, p.Finish(t.Context(), done(proof, proofOf(withFiles(), 1))))
	require.Equal(t, inventory.Spare, p.unused().Need)
}

func TestVerification_UnmountingEndsNoDoubt(t *testing.T) {
	t.Run("the labels differ", func(t *testing.T) {
		p := drainReadOnly(t, withFiles())
		p.hideCopy()
		p.readUsedCopy(checksums(usedFile, 8))
		p.unmount()
		require.Contains(t, p.unused().NeededBecause, "differed")
		require.Nil(t, p.plan(t).Verifying)
	})
	t.Run("the used copy is on an overlay", func(t *testing.T) {
		onOverlay := withFiles()
		onOverlay.Files.Borrowed = []string{"overlay"}
		p := drainReadOnly(t, onOverlay)
		p.unmount()
		require.Contains(t, p.unused().NeededBecause, "may still lead to this disk")
		require.Nil(t, p.plan(t).Verifying)
	})
}

func TestVerification_ComparisonEndsWhenTheUsedDiskWasAway(t *testing.T) {
	p := drainReadOnly(t, withFiles())
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 7))
	require.Equal(t, contract.PutBack, p.nextStep(nil))
	require.NotZero(t, p.unused().ComparedWith)

	p.mount(t, "w:a", contract.DiskStatus{Error: "dead"})
	p.mount(t, "w:a", contract.DiskStatus{}, withFiles())
	require.Zero(t, p.unused().ComparedWith)
}
