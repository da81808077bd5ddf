package postdata

import (
	"context"
	"fmt"
	"math/bits"
	"time"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Options describe the data of a directory and how it is initialized (spec 02 §4.1).
type Options struct {
	Dir           Dir
	NodeID        wire.NodeID
	CommitmentATX wire.ATXID
	NumUnits      uint32
	MaxFileSize   uint64 // bytes; should be a multiple of 128, so that proving uses all labels
	BatchSize     uint64 // labels
	FromFile      uint64
	ToFile        *uint64 // inclusive; nil is the last
	// Deletable is the most bytes of labels beyond NumUnits that an operator has agreed to lose.
	Deletable uint64
	// Params has the allowed units, LabelsPerUnit, K1 and Scrypt.
	Params post.Params
	// Engine computes the labels; if it is nil, a run fails with ErrNoProvider.
	Engine post.Engine
	// ReadForNonce looks for a missing VRF nonce in the labels of earlier runs, before it computes labels
	// beyond the data as other tools do, which takes far longer.
	ReadForNonce bool
	// RetryDelay is the time before a failed computation is retried, up to 10 times;
	// one second if zero.
	RetryDelay time.Duration
	// Progress, if set, is called with the run's position, in labels, after every batch
	// and complete file. It must not block.
	Progress func(position uint64)
	// Yield is as in CheckConfig.
	Yield func(ctx context.Context)
}

// Validate fails with ErrConfig or ErrRange if a run would, without looking at the directory.
func (o *Options) Validate() error {
	layout, err := o.layout()
	if err == nil {
		_, _, err = o.files(layout)
	}
	return err
}

// End returns the index after the last label of a run, or the error of Validate.
func (o *Options) End() (uint64, error) {
	layout, err := o.layout()
	if err != nil {
		return 0, err
	}
	_, to, err := o.files(layout)
	return layout.FirstOf(to) + layout.InFile(to), err
}

func (o *Options) layout() (post.Layout, error) {
	if err := o.validate(); err != nil {
		return post.Layout{}, err
	}
	layout, ok := post.NewLayout(o.Params.LabelsPerUnit, o.NumUnits, o.MaxFileSize)
	if !ok {
		return layout, fmt.Errorf("%w: sizes overflow", ErrConfig)
	}
	return layout, nil
}

// validate runs the checks of spec 02 §4.2 in order.
func (o *Options) validate() error {
	p := &o.Params
	switch {
	case o.NumUnits < p.MinNumUnits || o.NumUnits == 0:
		return fmt.Errorf("%w: %d units, at least %d", ErrConfig, o.NumUnits, p.MinNumUnits)
	case o.NumUnits > p.MaxNumUnits:
		return fmt.Errorf("%w: %d units, at most %d", ErrConfig, o.NumUnits, p.MaxNumUnits)
	case o.MaxFileSize < 1024:
		return fmt.Errorf("%w: files of %d bytes, at least 1024", ErrConfig, o.MaxFileSize)
	case o.BatchSize < 1:
		return fmt.Errorf("%w: batches of no label", ErrConfig)
	}
	labels, ok := post.NumLabels(o.NumUnits, p.LabelsPerUnit)
	carry, _ := bits.Mul64(labels, uint64(p.K1))
	overflows := !ok || carry != 0
	if overflows || labels == 0 {
		return fmt.Errorf("%w: %d units of %d labels", ErrConfig, o.NumUnits, p.LabelsPerUnit)
	}
	hasZero := p.Scrypt.N == 0 || p.Scrypt.R == 0 || p.Scrypt.P == 0
	if hasZero {
		return fmt.Errorf("%w: scrypt parameter is zero", ErrConfig)
	}
	return nil
}

// files returns the range of files to fill, inclusive.
func (o *Options) files(l post.Layout) (from, to uint64, err error) {
	to = l.Files - 1
	if o.ToFile != nil {
		if to = *o.ToFile; to > l.Files-1 {
			return 0, 0, fmt.Errorf("%w: file %d, the last is %d", ErrRange, to, l.Files-1)
		}
	}
	if o.FromFile > to {
		return 0, 0, fmt.Errorf("%w: from %d to %d", ErrRange, o.FromFile, to)
	}
	return o.FromFile, to, nil
}
