package differential_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	// quiet is how long a case waits for what should not happen: a node does not report that it has ignored a message.
	quiet = layerTime * 2 / 3
	// patience is how much longer it waits for what should happen, because a limit may delay an object.
	patience = 4 * layerTime
)

// row is a line in a table of cases.
type row[T any] struct {
	name string
	run  func(T)
}

type testCase = row[*trial]

// table returns a case for each row. deliver makes an ordinary object, has the row change it, and sends it.
func table[T any](prefix string, rows []row[T], deliver func(c *trial, change func(T))) []testCase {
	return many(len(rows), func(i int) testCase {
		return testCase{prefix + "/" + rows[i].name, func(c *trial) { deliver(c, rows[i].run) }}
	})
}

// scripts returns cases that send their objects themselves.
func scripts(prefix string, rows []testCase) []testCase {
	return table(prefix, rows, func(c *trial, run func(*trial)) { run(c) })
}

// trial is the run of one case. It has its own peer, identities and accounts, whose keys derive from its name.
type trial struct {
	*world
	t       *testing.T
	name    string
	number  int
	store   *store
	sender  *scripted
	targets []*node
	// generated counts the calls of random.
	generated int
	// announced has the ordinary messages that the nodes must accept before the next one is sent.
	announced []wire.Hash32
	facts     []fact
	// idle tells the world that a restart does not disturb the case.
	idle func()
}

// begin starts a case as a subtest, and reports whether -run and -skip select it.
func (w *world) begin(t *testing.T, tc testCase) bool {
	selected := make(chan bool, 2)
	c := &trial{world: w, name: tc.name, idle: sync.OnceFunc(w.busy.Done)}
	w.busy.Add(1)
	w.running.Go(func() {
		defer func() { c.idle(); selected <- false }()
		t.Run(tc.name, func(t *testing.T) {
			w.trials++
			c.t, c.number = t, w.trials
			selected <- true
			c.connect()
			tc.run(c)
			c.compare()
		})
	})
	return <-selected
}

func (c *trial) connect() {
	c.store = &store{lists: c.shared.lists, shared: c.shared}
	c.sender = newScripted(c.t, &c.params, c.store)
	for _, n := range c.nodes {
		if !n.upstream || c.verdicts.crashes[c.name] == "" {
			c.targets = append(c.targets, n)
			c.sender.connect(c.t, n)
		}
	}
}

// compare waits until each node has the expected verdict.
func (c *trial) compare() {
	require.NotEmpty(c.t, c.facts)
	for deadline := time.Now().Add(patience); ; {
		elapse(quiet)
		got := many(len(c.targets), func(i int) string { return c.verdict(c.targets[i]) })
		final := time.Now().After(deadline)
		if final && *record && c.targets[0].upstream { // an earlier verdict may be incomplete
			c.verdicts.record(c.name, got[0])
		}
		found := c.verdicts.differences(c.name, c.targets, got)
		if len(found) == 0 {
			return
		}
		if final {
			c.t.Fatalf("%s: %s; the sender is %s", c.name, strings.Join(found, "; "), c.sender.ID())
		}
	}
}

// awaitRestart waits until one of the Smeshery nodes has been restarted. Only stories can.
func (c *trial) awaitRestart() {
	c.flush()
	c.idle()
	<-c.restarted
	for _, n := range c.targets {
		if !c.sender.IsConnected(n.id) {
			c.sender.connect(c.t, n)
		}
	}
}

// random returns bytes that no other call returns, and that are the same in each run.
func (c *trial) random() wire.Hash32 {
	c.generated++
	return wire.Sum(fmt.Append(nil, c.name, "/", c.generated))
}

// next returns the first layer that leaves time to prepare for it.
func (c *trial) next() wire.LayerID { return c.params.Clock().LayerAt(time.Now().Add(layerTime/3)) + 1 }

// enter waits until a layer has begun. The cases are spread over the time before hare's preround.
func (c *trial) enter(l wire.LayerID) {
	c.reach(l, layerTime/20+time.Duration(c.number%16)*layerTime/100)
}

// announce sends a message on which the case builds.
func (c *trial) announce(topic string, body []byte) {
	c.announced = append(c.announced, c.publish(topic, body))
}

// send sends a message after those that were announced, and returns its id.
func (c *trial) send(topic string, body []byte) wire.Hash32 {
	c.flush()
	return c.publish(topic, body)
}

func (c *trial) publish(topic string, body []byte) wire.Hash32 {
	for _, n := range c.targets {
		c.sender.Publish(n.id, topic, body)
	}
	return peer.MessageID(topic, body)
}

// flush waits until all nodes have relayed what was announced. If one does not, the verdict shows the consequence.
func (c *trial) flush() {
	c.until(layerTime/3, func(n *node) bool {
		return !slices.ContainsFunc(c.announced, func(id wire.Hash32) bool { return !c.observer.has(n.id, id) })
	})
	c.announced = nil
}

// until waits for a limited time until something holds for all nodes.
func (c *trial) until(limit time.Duration, holds func(*node) bool) {
	waiting := slices.Clone(c.targets)
	harness.Within(limit, min(limit/20, time.Second), func() bool {
		waiting = slices.DeleteFunc(waiting, holds)
		return len(waiting) == 0
	})
}

// gossip sends the last message of a case, and notes whether it is accepted, ignored or rejected.
func (c *trial) gossip(topic string, body []byte) {
	c.relayed("relayed", c.send(topic, body))
	c.disconnected()
}
