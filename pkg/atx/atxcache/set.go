package atxcache

import "math/bits"

// Set is a set of the numbers of one epoch's ATXs. The zero value is empty.
type Set struct{ words []uint64 }

// Add adds a number.
func (s *Set) Add(number uint32) {
	s.extend(int(number/64) + 1)
	s.words[number/64] |= 1 << (number % 64)
}

func (s *Set) extend(words int) {
	if words > len(s.words) {
		s.words = append(s.words, make([]uint64, words-len(s.words))...)
	}
}

// Has reports whether the set has a number.
func (s *Set) Has(number uint32) bool {
	return int(number/64) < len(s.words) && s.words[number/64]&(1<<(number%64)) != 0
}

// Union adds the numbers of another set.
func (s *Set) Union(other *Set) {
	s.extend(len(other.words))
	for i, word := range other.words {
		s.words[i] |= word
	}
}

// Len returns the size of the set.
func (s *Set) Len() (n int) {
	for _, word := range s.words {
		n += bits.OnesCount64(word)
	}
	return n
}

// all yields the numbers in ascending order.
func (s *Set) all(yield func(uint32) bool) {
	for i, word := range s.words {
		for ; word != 0; word &= word - 1 {
			if !yield(uint32(i*64 + bits.TrailingZeros64(word))) {
				return
			}
		}
	}
}
