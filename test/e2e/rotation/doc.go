// Package rotation checks that a node needs no restart and loses no payment while everything around it changes.
//
// An operator follows docs/operations/rotation.md on a node with replicas, beside a pg_dump that does not finish, and
// then replaces each server. Each step shows that the new credential works, and that the old one is refused.
// Meanwhile a payer follows docs/operations/payments.md, and a receiver follows its deposits as docs/operations/api.md
// says. Both know the node only through its API.
//
// At the end, each identity must have a reward in each layer and an ATX in each epoch, and the deposits must be exactly
// the accepted payments. make e2e SUITE=rotation runs the test.
//
// TestWorkers rotates and revokes the credentials of a storage worker, a GPU worker and a k2pow worker of a small node.
package rotation
