package system

import (
	"encoding/csv"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// customers is a farm in which one identity is acme's, one is bolt's, and the others have no tag.
type customers struct {
	t    *testing.T
	node *harness.Node
	cli  harness.CLI
	// addresses has the address of each customer's identity, by its id.
	addresses map[string]string
	// first is the first layer after the identities were tagged.
	first uint32
}

func tagCustomers(t *testing.T, node *harness.Node) *customers {
	c := &customers{t: t, node: node, cli: harness.CLI{T: t, DataDir: node.Dir}, addresses: make(map[string]string)}
	var list struct{ Identities []struct{ ID string } }
	require.NoError(t, json.Unmarshal([]byte(c.cli.Run("identity", "list", "--json")), &list))
	require.Len(t, list.Identities, 3)
	for i, name := range []string{"acme", "bolt"} {
		id, to := list.Identities[i].ID, address.Text("standalone", wire.Address{21: byte(1 + i)})
		c.cli.Run("identity", "tag", "customer="+name+",address="+to, id)
		c.addresses[id] = to
	}
	require.Contains(t, c.cli.Run("identity", "list", "customer=*"), "identities: 2")
	c.first = c.status().Layer + 1
	return c
}

func (c *customers) status() (s struct{ Layer, FinalLayer uint32 }) {
	out, _ := harness.Command(c.t, "status", "--json", "--data-dir", c.node.Dir).Output() // a problem is no failure
	require.NoError(c.t, json.Unmarshal(out, &s))
	return s
}

// payStatement checks a statement against the rewards of the public API, and pays its file as it is.
func (c *customers) payStatement(pay func(file string)) {
	t, last := c.t, c.status().FinalLayer
	export := func(selectors ...string) string {
		return harness.Stdout(t, append([]string{
			"reward", "export", "--by", "customer,address", "--data-dir", c.node.Dir,
			"--from", fmt.Sprint("layer:", c.first), "--to", fmt.Sprint("layer:", last),
		}, selectors...)...)
	}
	whole := export()
	c.cli.Run("identity", "tag", "customer=bolt", "customer=acme")
	require.Equal(t, whole, export(), "a new owner changes no past statement")

	owed := make(map[string]harness.Number)
	for _, reward := range c.node.Rewards(c.first, last) {
		owed[c.addresses[hex.EncodeToString(reward.Smesher)]] += reward.Total
	}
	rows, err := csv.NewReader(strings.NewReader(whole)).ReadAll()
	require.NoError(t, err)
	require.Len(t, rows, 4, whole)
	for _, row := range rows[1:] {
		amount := owed[row[1]]
		exact := strings.TrimRight(fmt.Sprintf("%d.%09d", amount/1e9, amount%1e9), "0")
		require.Equal(t, strings.TrimSuffix(exact, "."), row[5], whole)
	}

	file := filepath.Join(t.TempDir(), "statement.csv")
	require.NoError(t, os.WriteFile(file, []byte(export("address=*")), 0o600))
	pay(file)
	for _, to := range c.addresses {
		require.NotZero(t, owed[to])
		require.Equal(t, owed[to], c.node.Account(to).Current.Balance)
	}
}
