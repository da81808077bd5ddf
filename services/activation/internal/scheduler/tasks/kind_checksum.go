package tasks

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
)

// hashOfInput is the key of a task whose input is too long for an index.
func hashOfInput(s *submission) []byte {
	sum := sha256.Sum256(s.input)
	return sum[:]
}

func (*Queue) verifyChecksums(_ *task, input *contract.PostChecksumInput, result *contract.Checksums) error {
	sameRange := func(a, b contract.LabelRange) bool { return a.Offset == b.Offset && a.Length == b.Length }
	if !slices.EqualFunc(input.Ranges, result.Ranges, sameRange) {
		return fmt.Errorf("%w: it has other ranges of labels than were requested", errMismatch)
	}
	return nil
}

// compareChecksums continues a verification if the used copy has the labels of the hidden copy, in other files.
func (c *completion) compareChecksums(ctx context.Context) error {
	v, err := c.tx.verificationOf(ctx, c.task)
	if err != nil || v == nil {
		return err
	}
	stored, err := store.Query[[]byte](ctx, c.tx, statement("hidden_checksums"), v.NodeID).One()
	if err != nil {
		return err
	}
	var hidden, used contract.Checksums
	if err := errors.Join(protobuf.Unmarshal(stored, &hidden), protobuf.Unmarshal(c.report.Result, &used)); err != nil {
		return err
	}
	if haveCommonFile(&hidden, &used) {
		return c.tx.abandonVerification(ctx, v.NodeID,
			"the copy in use has some of the very same files, through a mount or a link")
	}
	if suspects := firstLabelsOfDifferences(hidden.Ranges, used.Ranges); len(suspects) > 0 {
		return c.storeDifferences(ctx, v, suspects)
	}
	return c.tx.passStage(ctx, v)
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
			indices = append(indices, min(labels.Offset, maxProgress)/post.LabelSize)
		}
	}
	return indices
}

// storeDifferences has the verification repeated at once, with both workers looking for wrong labels in the files that
// differ. It fails if they have done that already, and neither has found any.
func (c *completion) storeDifferences(ctx context.Context, v *verification, suspects []uint64) error {
	var failure string
	if len(v.Suspects) > 0 {
		failure = fmt.Sprintf("%d of its files differ from the copy in use, and it is not known which is right",
			len(suspects))
	}
	if err := store.Exec(ctx, c.tx, statement("store_suspects"), v.UnusedCopy, suspects); err != nil {
		return err
	}
	return c.tx.abandonVerification(ctx, v.NodeID, failure)
}

// storeFailedRead stores the damage that a full read has met, so that the used copy is repaired first. Any other
// failure is one of the verification.
func (c *completion) storeFailedRead(ctx context.Context) error {
	c.replan = true
	if len(c.report.Result) == 0 || !c.senderHasCopy() {
		return nil
	}
	const noFailure = ""
	if err := c.tx.abandonVerification(ctx, c.task.node, noFailure); err != nil {
		return err
	}
	return c.storeDamage(ctx)
}
