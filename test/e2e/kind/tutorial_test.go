//go:build !kind || kind_tutorial

package kind

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestTutorial checks what a newcomer gets from `make kind`.
func TestTutorial(t *testing.T) {
	c := open(t)
	require.Equal(t, defaultName, c.name, "only the default cluster has the ports and the paths of the tutorial")
	// The page deletes this directory only in its last step, and fails if the wallet in it exists.
	const files = ".build/farm"
	require.NoDirExists(t, files, "the tutorial creates this directory; move or delete yours")
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(files)) })
	c = c.Start()
	n := startTestnet(t, c, c.workingTree(), quickTimes)
	n.scenario(t, "Addresses", testnet.addresses)
	n.scenario(t, "Farm", func(n testnet, t *testing.T) {
		n.follow(t, "tutorials/farm", "KUBECONFIG=/dev/null") // the page itself must select the cluster
		n.awaitAgreement()
	})
}

func (n testnet) addresses(*testing.T) {
	n.run("smeshery", "node", "wait", "--timeout=1m", "http://127.0.0.1:30010/v1/info", "http://127.0.0.1:30088/login")
	n.await("the API replies", func() bool {
		return n.request(http.MethodPost, "http://127.0.0.1:30070/v1/node/status", "{}") != ""
	})
	nodes := len(n.releases())
	for what, expression := range map[string]string{
		"all pods and the bootnode are scraped": fmt.Sprint("count(min by (network) (up) == 1) == ", nodes+1),
		"the network's services are scraped":    `count(count by (network_service) (up{network_service!=""})) == 5`,
		"the storage worker is scraped":         `up{job=~".*storage-workers.*"} == 1`,
		"the certifier has signed certificates": `certifier_requests_total{status="200"} > 0`,
	} {
		query := "http://127.0.0.1:30090/api/v1/query?query=" + url.QueryEscape(expression)
		n.await(what, func() bool { return strings.Contains(n.request(http.MethodGet, query, ""), `"value"`) })
	}
	node{n.Cluster, founder}.awaitHelmTest()
	n.await("the table has memory and CPU", func() bool {
		return all(n.table(), func(r row) bool { return r.Memory > 0 && r.CPU > 0 })
	})
	n.Status()
}
