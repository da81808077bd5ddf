// Package harness starts real nodes and servers for all e2e tests, injects faults, and checks what the nodes report.
// It needs Linux. A fault or a check that a second scenario needs belongs here.
//
// A test chooses one of these networks:
//   - NewStandalone and NewNode return a Node, which is one process. The test can kill, interrupt and restart it.
//   - NewWithServers adds an external NATS and Postgres, and NewPoET an external PoET. The test can stop each of them.
//   - StartSplit runs a process for each replica of each service. The test can kill and freeze each process.
//   - StartRedundant is a Split without a single point of failure. The test can also cut each process from the
//     servers, and fail its disk. With NewRedundant, it first configures the servers.
//   - StartMachines runs a node on two machines beside a real peer. The test can cut the uplink of a machine, shift its
//     clock, stall its log, and hang one of its actors.
//   - StartTestnet runs several nodes. The test can stop, kill, partition and add nodes.
//
// API has the checks of one node: that no identity is malicious, that ATXs and rewards are right, and that layers have
// blocks. Those that count epochs assume QuickPerEpoch layers in each. Testnet checks that its nodes agree. A method
// whose name begins with Require checks at once, and one whose name begins with Await polls until a deadline.
//
// CLI and Shell run commands, and Waiter waits for any other condition.
//
// Invariants:
//   - The program is built once, when the first test needs it, and is removed when the process of the tests ends.
//   - If the tests are built with -race, so is the program. A data race in any of its processes fails the test that
//     started the process, and the report is printed.
//   - No node or server outlives its test. If the process of the tests dies, the kernel ends them.
//
// When a test fails, the harness prints the ends of the logs.
package harness
