package storage

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// hashOfInput is the key of a task whose input is too long for an index.
func hashOfInput(s *tasks.Submission) []byte {
	sum := sha256.Sum256(s.Input)
	return sum[:]
}

func (*Controller) verifyChecksums(_ *tasks.Task, input *contract.PostChecksumInput, result *contract.Checksums) error {
	if !slices.EqualFunc(input.Ranges, result.Ranges, sameRange) {
		return fmt.Errorf("%w: its label ranges differ from those requested", errMismatch)
	}
	return nil
}

// storeUsedChecksums keeps the checksums of the used copy until the hidden copy is read too.
func (c *completion) storeUsedChecksums(ctx context.Context) error {
	v, err := c.tx.verificationOf(ctx, c.task)
	if err != nil || v == nil {
		return err
	}
	if isUnmounted := v.HideTask == 0; isUnmounted {
		return c.tx.beginProving(ctx, v)
	}
	if err := store.Exec(ctx, c.tx, statement("store_used_checksums"), v.NodeID, c.report.Result); err != nil {
		return err
	}
	return c.tx.awaitHider(ctx, v, stageComparing)
}

// compareChecksums continues a verification if the used copy has the labels of the hidden copy, in other files.
func (r *reconciliation) compareChecksums(ctx context.Context, v *verification, hidden *contract.Checksums) error {
	stored, err := store.Query[[]byte](ctx, r, statement("used_checksums"), v.NodeID).One()
	if err != nil {
		return err
	}
	var used contract.Checksums
	if err := protobuf.Unmarshal(stored, &used); err != nil {
		return err
	}
	if haveCommonFile(hidden, &used) {
		return r.abandonVerification(ctx, v.NodeID,
			"the active copy shares some of the same files, through a mount or a link")
	}
	counterparts, found := findRanges(hidden.Ranges, used.Ranges)
	if !found { // bad sectors have split a hidden file into other ranges than were listed
		return r.beginReading(ctx, v, hidden.Ranges)
	}
	if suspects := firstLabelsOfDifferences(hidden.Ranges, counterparts); len(suspects) > 0 {
		return r.storeDifferences(ctx, v, suspects)
	}
	if v.lacksProof(hidden.Ranges) {
		return r.beginProving(ctx, v)
	}
	return r.pass(ctx, v)
}

func sameRange(a, b contract.LabelRange) bool { return a.Offset == b.Offset && a.Length == b.Length }

// findRanges returns the ranges of all that are wanted, and reports whether none is missing. Both are in one order.
func findRanges(wanted, all []contract.LabelRange) (found []contract.LabelRange, _ bool) {
	for _, labels := range all {
		if next := len(found); next < len(wanted) && sameRange(labels, wanted[next]) {
			found = append(found, labels)
		}
	}
	return found, len(found) == len(wanted)
}

func haveCommonFile(a, b *contract.Checksums) bool {
	files := slices.Sorted(slices.Values(a.Files))
	return slices.ContainsFunc(b.Files, func(file uint64) bool {
		_, found := slices.BinarySearch(files, file)
		return found
	})
}

// firstLabelsOfDifferences compares the checksums of the same ranges.
func firstLabelsOfDifferences(hidden, used []contract.LabelRange) (indices []uint64) {
	for i, labels := range hidden {
		differs := len(labels.Checksum) == 0 || !bytes.Equal(labels.Checksum, used[i].Checksum)
		if differs && len(indices) < contract.MaxRepairs {
			indices = append(indices, min(labels.Offset, tasks.MaxProgress)/post.LabelSize)
		}
	}
	return indices
}

// storeDifferences ends the verification without a failure. The next plan has the files compared that differ.
func (r *reconciliation) storeDifferences(ctx context.Context, v *verification, suspects []uint64) error {
	if err := store.Exec(ctx, r, statement("store_suspects"), v.UnusedCopy, suspects); err != nil {
		return err
	}
	const noFailure = ""
	return r.abandonVerification(ctx, v.NodeID, noFailure)
}

// storeFailedRead stores the damage that a full read has met, so that the used copy is repaired first. Any other
// failure is one of the verification.
func (c *completion) storeFailedRead(ctx context.Context) error {
	c.replan = true
	if len(c.report.Result) == 0 || !c.senderHasCopy() {
		return nil
	}
	const noFailure = ""
	if err := c.tx.abandonVerification(ctx, c.task.Node, noFailure); err != nil {
		return err
	}
	return c.storeDamage(ctx)
}
