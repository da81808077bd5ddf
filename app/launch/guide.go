package launch

import (
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/services/bootstrap"
)

// Summary describes the network and its first dates.
func (n *Network) Summary() string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	p := &n.Params
	calendar := n.calendar()
	first := n.firstEpoch()
	id := p.Genesis.ID()
	unit := p.Post.LabelsPerUnit * post.LabelSize
	at := func(t time.Time) string { return t.UTC().Format(time.RFC3339) }
	fmt.Fprintf(w, "network\t%s, genesis id %x, addresses %s1…\n", n.Name, id[:], p.HRP)
	fmt.Fprintf(w, "genesis\t%s\n", at(p.Genesis.Time))
	fmt.Fprintf(w, "timing\tlayers of %v, epochs of %d layers (%v), hare rounds of %v\n", p.LayerDuration,
		p.LayersPerEpoch, p.LayerDuration*time.Duration(p.LayersPerEpoch), p.Hare3.RoundDuration)
	fmt.Fprintf(w, "partitions\theal if they last at most %v; see docs/concepts/assumptions.md\n",
		p.LayerDuration*time.Duration(p.Tortoise.WindowSize/2))
	for _, poet := range n.services.PoETs {
		fmt.Fprintf(w, "PoET %s\t%s, phase shift %v, cycle gap %v\n", poet.Name, poet.URL, poet.PhaseShift,
			poet.CycleGap)
	}
	fmt.Fprintf(w, "PoST data\tunits of %s, at least %d\n", humanize.IBytes(unit), p.Post.MinNumUnits)
	members := "Smeshery and go-spacemesh"
	if len(p.RuleVersions) > 0 {
		members = "Smeshery, with strict rules that have had no outside review; see --allow-go-spacemesh"
	}
	fmt.Fprintf(w, "members\t%s\n%s\n", members, n.funds())
	fmt.Fprintf(w, "register by\t%s: by then the services, two nodes, and an identity with its data must be ready\n",
		at(calendar.RoundStart(first-1)))
	n.describeTradeoffs(w)
	_ = w.Flush() // a builder never fails
	return b.String()
}

func (n *Network) funds() string {
	if h := n.old; h != nil {
		return fmt.Sprintf("checkpoint\t%d identities with ATXs up to epoch %d; %d accounts with %s, %d of them "+
			"spawned vaults", h.identities, h.epoch, h.accounts, rewards.Coins(h.coins), h.vaults)
	}
	var accounts int
	var coins uint64
	for _, a := range n.Params.Genesis.Accounts {
		if a.Balance > 0 {
			accounts++
			coins += a.Balance
		}
	}
	return fmt.Sprintf("funds\t%s in %s and %s", rewards.Coins(coins),
		english.Plural(accounts-len(n.vaults), "account", ""), english.Plural(len(n.vaults), "vault", ""))
}

// listener returns :PORT for a server with a URL. One without a port is behind a proxy.
func listener(text string, otherwise int) string {
	if u, err := url.Parse(text); err == nil && u.Port() != "" {
		return ":" + u.Port()
	}
	return ":" + strconv.Itoa(otherwise)
}

const smeshingFlags = " --smeshing-start --coinbase ADDRESS"

// guide is Markdown that is also readable on a terminal.
type guide struct {
	strings.Builder
	*Network
	// from is the directory of the network as the commands name it.
	from string
}

func (g *guide) in(name ...string) string {
	return shell.Path(filepath.Join(g.from, filepath.Join(name...)))
}

func (g *guide) step(text string, lines ...string) {
	fmt.Fprintf(g, "%s\n\n    %s\n\n", text, strings.Join(lines, " \\\n      "))
}

// Guide returns the commands that start and join the network, whose directory they name as dir.
func (n *Network) Guide(dir string) string {
	g := &guide{Network: n, from: dir}
	fmt.Fprintf(g, "Publish %s. The directory %s is private: back it up, and do not share it with other members.\n\n",
		g.in(ConfigFile), g.in(KeysDir))
	g.step("Below, ADDRESS receives the rewards. If you have none, create a wallet and show its address:",
		"smeshery wallet create --file wallet.json\n    smeshery wallet address --file wallet.json --hrp "+n.Params.HRP)
	if len(n.vaults) > 0 {
		fmt.Fprintf(g, "Give %s to the owners of the vaults. They cannot spend the coins without it.\n\n",
			g.in(vaultsFile))
	}
	if n.old != nil && !n.services.servesCheckpoint() {
		fmt.Fprintf(g, "Upload %s to %s before any node starts.\n\n", g.in(CheckpointFile), n.services.CheckpointURL)
	}
	if n.services.Release == "" {
		g.machine()
	}
	g.chart()
	g.secondMachine()
	g.step("A member joins with the public file and one command:",
		"smeshery run --network "+ConfigFile+" --data-dir "+n.Name+"-node"+smeshingFlags)
	if n.Tradeoffs.Disk != nil {
		g.step("Initializing on a CPU is very slow. Each node that farms needs a GPU worker "+
			"(docs/operations/gpu-workers.md), and adds:", "--worker-listener :9097 --gpu-workers HOST")
	}
	g.step("In Kubernetes, a member needs only that file too:",
		"helm install node deploy/helm/smeshery --set-file networkFile="+ConfigFile+" --set coinbase=ADDRESS")
	if len(n.services.schedules()) > 0 {
		g.step("To use the PoETs that have other phases, a member also needs "+schedulesFile+", and adds:",
			`--poet-schedules "$(cat `+schedulesFile+`)" --poet-schedule `+n.services.schedules()[0].Name)
		g.step("In Kubernetes, it adds:", "--set-file schedulesFile="+schedulesFile)
	}
	if n.old != nil {
		g.WriteString("A member of the old network specifies its existing data directory instead. " +
			"A go-spacemesh data directory only works with go-spacemesh;\nsmeshery identity import moves its " +
			"identities to Smeshery.\n")
	}
	return strings.TrimSpace(g.String()) + "\n"
}

// run returns the start of the command for a process that has the port of a bootnode; of none if that is negative.
func (g *guide) run(name string, bootnode int) string {
	command := fmt.Sprintf("smeshery run --network %s --data-dir %s-%s", g.in(ConfigFile), g.Name, name)
	if bootnode < 0 {
		return command
	}
	if _, port, _ := net.SplitHostPort(g.services.Bootnodes[bootnode]); port != strconv.Itoa(bootnodePort) {
		command += " --listen /ip4/0.0.0.0/tcp/" + port
	}
	return command
}

func (g *guide) poetFlags(i int) string {
	s := g.services
	p := &s.PoETs[i]
	flags := fmt.Sprintf("--poet-listener %s --poet-key-file %s", listener(p.URL, poetPort+i),
		shell.Path(PoETKey(g.from, p.Name)))
	if s.Certifier {
		flags += fmt.Sprintf(" \\\n      --poet-certifier-url %s --poet-certifier-key-file %s",
			shell.Quote(s.CertifierURL), g.in(certifierPublicKeyFile))
	}
	return flags
}

func (g *guide) machine() {
	s := g.services
	server := "--bootstrap-listener " + listener(s.BootstrapURL, bootstrapPort)
	if g.old != nil {
		server += " --checkpoint-file " + g.in(CheckpointFile)
	}
	g.step("Start the first node before all others. It is a bootnode, a PoET and the bootstrap server:",
		g.run("first", 0)+smeshingFlags, "--p2p-key-file "+shell.Path(BootnodeKey(g.from, 0)), g.poetFlags(0), server)
	for i := 1; i < s.withoutSecond(len(s.Bootnodes)); i++ {
		g.step("Start the bootnode "+s.Bootnodes[i]+":", g.run(bootnodeName(i), i),
			"--p2p-bootnode --p2p-key-file "+shell.Path(BootnodeKey(g.from, i)),
			"--grpc-public-listener 127.0.0.1:0 --grpc-private-listener 127.0.0.1:0 --metrics-listener 127.0.0.1:0")
	}
	const noBootnode = -1
	for i := 1; i < s.withoutSecond(len(s.PoETs)); i++ {
		p := &s.PoETs[i]
		g.step("Start the PoET "+p.Name+":",
			g.run("poet-"+p.Name, noBootnode)+" --target poet --metrics-listener 127.0.0.1:0",
			fmt.Sprintf("--phase-shift %v --cycle-gap %v --grace-period %v", p.PhaseShift, p.CycleGap, s.grace(p)),
			g.poetFlags(i))
	}
	if s.Certifier {
		const start = `CERTIFIER_SIGNING_KEY_FILE=%s smeshery run certifier --config %s`
		g.step("Start the certifier:", fmt.Sprintf(start, g.in(KeysDir, certifierKeyFile), g.in(certifierFile)))
	}
}

func (g *guide) secondMachine() {
	s := g.services
	if s.SecondHost == "" {
		return
	}
	bootnode := len(s.Bootnodes) - 1
	g.step("The machine "+s.SecondHost+" needs only its own keys and the bootstrap key. Pack its files:",
		"(umask 077 && tar -C "+shell.Path(g.from)+" -cf second-host.tar", strings.Join(g.secondFiles(), " ")+")")
	g.step("Move that archive there, leaving no copy, and unpack it:",
		fmt.Sprintf("mkdir -p %s && tar -C %[1]s -xf second-host.tar && rm second-host.tar", shell.Path(g.from)))
	g.step("Start the second node with services there. It finds the bootstrap key beside its other keys:",
		g.run(SecondPoET, bootnode)+smeshingFlags, "--p2p-key-file "+shell.Path(BootnodeKey(g.from, bootnode)),
		g.poetFlags(len(s.PoETs)-1), "--bootstrap-listener "+listener(s.mirrors[0], bootstrapPort))
}

// secondFiles returns the files that the second machine needs, relative to the directory of the network.
func (n *Network) secondFiles() []string {
	files := []string{
		ConfigFile, valuesFile, secondFile, BootnodeKey("", len(n.services.Bootnodes)-1), PoETKey("", SecondPoET),
		filepath.Join(KeysDir, bootstrap.KeyName),
	}
	if n.services.Certifier {
		files = append(files, certifierPublicKeyFile)
	}
	return files
}

func (g *guide) chart() {
	text := "In Kubernetes, one release runs all services. Store the keys, and then install it:"
	release := g.services.Release
	if release == "" {
		text = "Or run all services in Kubernetes, and route their addresses to its Services:"
		release = g.Name
	}
	g.step(text, fmt.Sprintf("kubectl create secret generic %s --from-file=%s\n    "+
		"helm install %s deploy/helm/smeshery --set coinbase=ADDRESS", g.secretName(), g.in(KeysDir), release),
		fmt.Sprintf("-f %s -f %s", g.in(valuesFile), g.in(servicesFile)))
	if g.services.servesCheckpoint() {
		g.step("When its pods reach the Init status, upload the checkpoint that they are waiting for:",
			"kubectl exec -i $(kubectl get pods -o name -l smeshery.io/checkpoint="+release+" | head -1)",
			"-c checkpoint -- sh /checkpoint/receive < "+g.in(CheckpointFile))
	}
}
