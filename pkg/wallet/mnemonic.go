package wallet

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Errors of CheckMnemonic (spec 09 §15.2); the texts are smcli's.
var (
	ErrWhitespace = errors.New("whitespace violation in mnemonic phrase")
	ErrMnemonic   = errors.New("invalid mnemonic")
)

// EntropySize is the number of random bytes of a new wallet, which give 24 words.
const EntropySize = 32

const (
	bitsPerWord    = 11
	seedSize       = 64
	seedIterations = 2048
)

func words() []string { return strings.Fields(english) }

// Mnemonic returns the 12 to 24 words for 16, 20, 24, 28 or 32 bytes of entropy. It fails for any
// other length.
func Mnemonic(entropy []byte) (string, error) {
	outOfRange := len(entropy) < 16 || len(entropy) > 32
	if outOfRange || len(entropy)%4 != 0 {
		return "", fmt.Errorf("%d bytes of entropy are not 16, 20, 24, 28 or 32", len(entropy))
	}
	list := words()
	sum := sha256.Sum256(entropy)
	bits := append(slices.Clone(entropy), sum[0])
	out := make([]string, len(entropy)*8/bitsPerWord+1)
	for i := range out {
		out[i] = list[wordIndex(bits, i*bitsPerWord)]
	}
	return strings.Join(out, " "), nil
}

// wordIndex reads the index of the word that starts at bit at.
func wordIndex(bits []byte, at int) (index int) {
	for i := at; i < at+bitsPerWord; i++ {
		index = index<<1 | int(bits[i/8]>>(7-i%8)&1)
	}
	return index
}

// CheckMnemonic validates the words. The errors are ErrWhitespace and ErrMnemonic.
func CheckMnemonic(mnemonic string) error {
	parts := strings.Fields(mnemonic)
	if strings.Join(parts, " ") != mnemonic {
		return ErrWhitespace
	}
	if checkWords(parts) != nil {
		return ErrMnemonic
	}
	return nil
}

// ParseMnemonic returns the mnemonic in a text as people write it down: in any case, with any blanks or punctuation
// between the words, and optionally with the number of each word before it. An error is an ErrMnemonic that names the
// position of the fault, but no word.
func ParseMnemonic(text string) (string, error) {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsPunct(r) }
	var parts []string
	for part := range strings.FieldsFuncSeq(strings.ToLower(text), isSeparator) {
		switch number, err := strconv.Atoi(part); {
		case err != nil:
			parts = append(parts, part)
		case number != len(parts)+1:
			return "", fmt.Errorf("%w: word %d has another number; write the words in their order",
				ErrMnemonic, len(parts)+1)
		}
	}
	if err := checkWords(parts); err != nil {
		return "", err
	}
	return strings.Join(parts, " "), nil // BIP 39 hashes the words with single spaces
}

func checkWords(parts []string) error {
	n := len(parts)
	list := words()
	bits := make([]byte, (n*bitsPerWord+7)/8)
	for i, word := range parts {
		index, ok := slices.BinarySearch(list, word)
		if !ok {
			return fmt.Errorf("%w: word %d is not in the English word list of BIP 39", ErrMnemonic, i+1)
		}
		for b := range bitsPerWord {
			at := i*bitsPerWord + b
			bits[at/8] |= byte(index>>(bitsPerWord-1-b)&1) << (7 - at%8)
		}
	}
	outOfRange := n < 12 || n > 24
	if outOfRange || n%3 != 0 {
		return fmt.Errorf("%w: %d words, expected 12, 15, 18, 21 or 24", ErrMnemonic, n)
	}
	// n words are n/3·32 bits of entropy and n/3 bits of its hash.
	sum := sha256.Sum256(bits[:n/3*4])
	if shift := 8 - n/3; sum[0]>>shift != bits[n/3*4]>>shift {
		return fmt.Errorf("%w: the checksum does not match, so a word is wrong or out of order", ErrMnemonic)
	}
	return nil
}

// Seed returns the seed from which keys are derived. It fails like CheckMnemonic.
func Seed(mnemonic string) (seed [seedSize]byte, err error) {
	if err := CheckMnemonic(mnemonic); err != nil {
		return seed, err
	}
	raw, err := pbkdf2.Key(sha512.New, mnemonic, []byte("mnemonic"), seedIterations, seedSize)
	if err != nil {
		return seed, err
	}
	return [seedSize]byte(raw), nil
}
