package gpuworker

import (
	"bytes"
	crypto "crypto/rand"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"runtime"

	"github.com/smeshery/smeshery/pkg/post"
)

const (
	// sampleEvery labels have one sample. So k wrong labels pass with a chance below e^(-k/sampleEvery), wherever they
	// are, and the client computes a 16,384th of the data.
	sampleEvery = 16384
	// minSamples is for small ranges. A core computes several labels at once.
	minSamples = 8
	// maxCheckers is the number of cores that compute samples.
	maxCheckers = 4
)

// labeler is a post.Labeler.
type labeler interface {
	Fill(places []post.Place, out []post.FullLabel)
}

func newLabeler(n uint64) (labeler, error) { return post.NewLabeler(post.Scrypt{N: n, R: 1, P: 1}) }

// checker recomputes labels. It may be used by several goroutines.
type checker struct{ idle chan labeler }

func newChecker(n uint64, create func(n uint64) (labeler, error)) (*checker, error) {
	c := &checker{idle: make(chan labeler, min(runtime.GOMAXPROCS(0), maxCheckers))}
	for range cap(c.idle) {
		l, err := create(n)
		if err != nil {
			return nil, err
		}
		c.idle <- l
	}
	return c, nil
}

// sample compares one label in each of equal parts of a range.
func (c *checker) sample(o *order, labels []byte) error {
	var seed [32]byte
	_, _ = crypto.Read(seed[:]) // never fails
	random := rand.New(rand.NewChaCha8(seed))
	count := uint64(o.Count)
	parts := min(max((count+sampleEvery-1)/sampleEvery, minSamples), count)
	offsets := make([]uint64, parts)
	for i := range parts {
		low := count * i / parts
		high := count * (i + 1) / parts
		offsets[i] = low + random.Uint64N(high-low)
	}
	_, err := c.compare(o, labels, offsets)
	return err
}

// compare returns the true labels at some offsets of a range, or errWrong.
func (c *checker) compare(o *order, labels []byte, offsets []uint64) ([]post.FullLabel, error) {
	places := make([]post.Place, len(offsets))
	expected := make([]post.FullLabel, len(offsets))
	for i, offset := range offsets {
		places[i] = post.Place{Commitment: o.Commitment, Index: o.Start + offset}
	}
	l := <-c.idle
	defer func() { c.idle <- l }()
	l.Fill(places, expected)
	for i, offset := range offsets {
		if got := [post.LabelSize]byte(labels[offset*post.LabelSize:]); got != expected[i].Short() {
			return nil, fmt.Errorf("%w: label %d of commitment %x is %x, got %x",
				errWrong, places[i].Index, o.Commitment, expected[i].Short(), got)
		}
	}
	return expected, nil
}

// search recomputes each label that may be below the difficulty, passes it to found, and returns their number.
func (c *checker) search(o *order, labels []byte, difficulty *[32]byte, found *post.NonceSearch) (n int, _ error) {
	for offset := range uint64(len(labels)) / post.LabelSize {
		label := labels[offset*post.LabelSize:][:post.LabelSize]
		if label[0] > difficulty[0] || bytes.Compare(label, difficulty[:post.LabelSize]) > 0 {
			continue
		}
		full, err := c.compare(o, labels, []uint64{offset})
		if err != nil {
			return n, err
		}
		found.Offer(o.Start+offset, &full[0])
		n++
	}
	return n, nil
}

// expectedNonces returns how many of count labels are below a difficulty, on average.
func expectedNonces(count uint64, difficulty *[32]byte) float64 {
	return float64(count) * float64(binary.BigEndian.Uint64(difficulty[:])) / (1 << 64)
}
