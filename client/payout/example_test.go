package payout_test

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/client/payout"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// The key is that of a spawned account. Package wallet reads it from a wallet file.
func Example() {
	ctx := context.Background()
	server := startNode() // stands in for your node
	defer server.Stop()
	journal, err := os.MkdirTemp("", "journal") // your program keeps it
	check(err)
	defer os.RemoveAll(journal)

	conn, err := client.New(client.Config{Address: server.Address})
	check(err)
	node, err := coins.New(ctx, conn, server.Address)
	check(err)
	defer node.Close()

	file := fmt.Sprintf("address,amount_smh\n%s,1.5\n%s,0.25\n",
		address.Text(node.HRP, customer(1)), address.Text(node.HRP, customer(2)))
	rows, err := payout.ReadCSV(strings.NewReader(file), node.HRP)
	check(err)

	batch, err := payout.Open(ctx, payout.Config{
		Node: node, Key: key, JournalDir: journal, Name: "epoch-42", Rows: rows,
	})
	check(err)
	defer batch.Close()
	fmt.Println("due:", rewards.Coins(batch.Preview().Cost.Amount))

	check(batch.Run(ctx, nil))
	for _, p := range batch.Report() {
		fmt.Printf("row %d: %s, %s in layer %d\n", p.Number, rewards.Coins(p.Amount), p.State, p.Layer)
	}
	// Output:
	// due: 1.75 SMH
	// row 2: 1.5 SMH, final in layer 13
	// row 3: 0.25 SMH, final in layer 13
}
