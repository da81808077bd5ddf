package wallet_test

import (
	"crypto/rand"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wallet"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// The same 24 words always give the same accounts.
func ExampleDerive() {
	entropy := make([]byte, 32) // a real wallet fills it from crypto/rand
	words, err := wallet.Mnemonic(entropy)
	check(err)
	secrets, err := wallet.Derive(words, 2, time.Now())
	check(err)
	for _, account := range secrets.Accounts {
		owner, err := account.Address()
		check(err)
		fmt.Println(address.Text("sm", owner))
	}
	// Output:
	// sm1qqqqqq9fvc7snecl9c5kfavrjv7495m8sknezgcth6ymg
	// sm1qqqqqq8h3mwmfzh9ev4maq0wzp4se5h06kdh8ackh52dy
}

// A wallet's file is encrypted with a password.
func ExampleSeal() {
	var (
		entropy [32]byte
		salt    [wallet.SaltSize]byte
		iv      [wallet.IVSize]byte
	)
	rand.Read(entropy[:])
	rand.Read(salt[:])
	rand.Read(iv[:])
	words, err := wallet.Mnemonic(entropy[:])
	check(err)
	secrets, err := wallet.Derive(words, 1, time.Now())
	check(err)
	file, err := wallet.Seal(wallet.Meta{DisplayName: "Savings"}, &secrets, "correct horse", salt, iv)
	check(err)

	opened, err := wallet.Open(file, "correct horse")
	check(err)
	fmt.Println("same words:", opened.Mnemonic == words)
	// Output: same words: true
}
