package randomx

import (
	"encoding/hex"
	"errors"
	"runtime"
)

// ErrWrong means that the library would give some proofs another verdict than the network does.
var ErrWrong = errors.New("randomx: this librandomx computes some hashes incorrectly on this processor; " +
	"use the static binary from the smeshery image, or a library with the ISUB_R fix (see " +
	"docs/operations/installing.md)")

// RandomX's test vector 1f. One of its programs subtracts the constant -2^31, which happens in one hash of 2^28.
const (
	rareKey   = "7797373ea4633194640bf8d8c3b66724d6aa7bd2dc20e009df2f8f1710abe8"
	rareInput = "1010e1eaf8cf067b37b5f0ee031ab23ed1755e090a3af4415830145853e2be3e1f6821fed84d" +
		"ae58d00e00da5214d6c1f2d0622e0abd51f9373d04e0b0f8e6d6514d90689721c4aac5a9bb0d"
	rareHash = "78af2a1864c42abce36d2e8983e13df99b2af0ce1362999af09fab004d4435a8"
)

// Check is for the start of a program that verifies the proofs of others. It returns ErrWrong or an error of New. On
// amd64, whose compiler never had the fault, it does nothing.
func Check() error {
	if runtime.GOARCH == "amd64" {
		return nil
	}
	return checkRareHash()
}

func checkRareHash() error {
	key, _ := hex.DecodeString(rareKey)
	input, _ := hex.DecodeString(rareInput)
	h, err := New(Config{Key: key})
	if err != nil {
		return err
	}
	defer h.Close()
	hash, err := h.Hash(input)
	if err == nil && hex.EncodeToString(hash[:]) != rareHash {
		return ErrWrong
	}
	return err
}
