// Package byzantine checks promise 6: in a network that Smeshery launches, a tenth of the weight cannot stop it, or
// earn more than its share. Without an identity, nobody can fill its disks.
//
// An adversary with real keys, PoST data and PoET rounds plays one strategy in each epoch against whole nodes, and at
// last all of them together. It shares no rule with the nodes: it only compares their blocks, rewards and beacons with
// those of an epoch in which it was silent. What it achieves is a finding.
//
// Four networks run side by side:
//   - With the strict rules, there must be no finding.
//   - The same holds in a network that switches to those rules while it runs.
//   - In a network that go-spacemesh can join, the nodes must name the adversary's identities.
//   - Without the strict rules, and with a binary that also lacks the bounds of all networks, each strategy must
//     succeed. That shows that the adversary is strong enough. The suite builds that binary with go build -overlay.
//
// make e2e SUITE=byzantine runs them. Filling a round of the PoET takes millions of keys, so the rounds have fewer
// places than by default.
package byzantine
