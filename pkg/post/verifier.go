package post

import "slices"

// Verifier verifies proofs and VRF nonces of one network. It is safe for concurrent
// use. It has a fixed number of Labelers, to limit its memory, and callers wait while
// all are in use.
type Verifier struct {
	params   Params
	pow      PowHasher
	labelers chan *Labeler
}

// NewVerifier returns a verifier for at most workers concurrent callers (at least one).
// pow may be nil if every Task has PowVerified set.
func NewVerifier(params Params, pow PowHasher, workers int) (*Verifier, error) {
	workers = max(workers, 1)
	v := &Verifier{params: params, pow: pow, labelers: make(chan *Labeler, workers)}
	for range workers {
		labeler, err := NewLabeler(params.Scrypt)
		if err != nil {
			return nil, err
		}
		v.labelers <- labeler
	}
	return v, nil
}

// Params returns the verifier's parameters.
func (v *Verifier) Params() Params { return v.params }

// Verify verifies one proof. The error is a *RuleError or an *IndexError if the proof
// is invalid; any other error is internal (spec 02 §9).
func (v *Verifier) Verify(t *Task) error { return v.VerifyBatch([]Task{*t})[0] }

// VerifyBatch verifies many proofs and returns the result of Verify for each. Labels of
// different proofs share the lanes of the vector kernel, which makes proofs with few
// selected indices several times cheaper than one by one. The batch runs on the calling
// goroutine.
func (v *Verifier) VerifyBatch(tasks []Task) []error {
	errs := make([]error, len(tasks))
	checks := make([]*check, len(tasks))
	for i := range tasks { // with their pows, before a labeler is acquired
		checks[i], errs[i] = v.params.prepare(&tasks[i], v.pow)
	}
	if !slices.ContainsFunc(checks, func(c *check) bool { return c != nil && len(c.places) > 0 }) {
		return errs
	}
	labeler := <-v.labelers
	defer func() { v.labelers <- labeler }()
	b := batch{labeler: labeler, errs: errs}
	for i, c := range checks {
		if c == nil {
			continue
		}
		for k := range c.places {
			b.add(i, c, k)
		}
	}
	b.flush()
	return errs
}

// batch gathers selected labels of several proofs until the lanes are full.
type batch struct {
	labeler *Labeler
	errs    []error
	places  [maxLanes]Place
	from    [maxLanes]struct {
		task, index int
		check       *check
	}
	n int
}

func (b *batch) add(task int, c *check, index int) {
	if b.errs[task] != nil {
		return // done: only its first bad index is reported
	}
	b.places[b.n] = c.places[index]
	b.from[b.n].task = task
	b.from[b.n].index = index
	b.from[b.n].check = c
	b.n++
	if b.n == maxLanes {
		b.flush()
	}
}

func (b *batch) flush() {
	var labels [maxLanes]FullLabel
	b.labeler.Fill(b.places[:b.n], labels[:])
	for i := range b.n {
		if from := &b.from[i]; b.errs[from.task] == nil {
			b.errs[from.task] = from.check.verifyLabel(from.index, &labels[i])
		}
	}
	b.n = 0
}

// VerifyNonce verifies a VRF nonce (spec 02 §9.5). It fails like Verify.
func (v *Verifier) VerifyNonce(c *NonceClaim) error { return v.VerifyNonces([]NonceClaim{*c})[0] }

// VerifyNonces is VerifyNonce for many claims, as VerifyBatch is for proofs.
func (v *Verifier) VerifyNonces(claims []NonceClaim) []error {
	labeler := <-v.labelers
	defer func() { v.labelers <- labeler }()
	return labeler.CheckNonces(claims)
}

// VerifySolution verifies a proof of work without a proof. It fails like Verify.
func (v *Verifier) VerifySolution(task *PowTask, pow uint64) error {
	if v.pow == nil {
		return ErrNoPow
	}
	valid, err := task.Check(v.pow, pow)
	badPow := !valid || pow > MaxPow
	if err == nil && badPow {
		return violation(RulePow, "%d in group %d", pow, task.Group)
	}
	return err
}
