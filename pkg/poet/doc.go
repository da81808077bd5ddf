// Package poet implements the proof of elapsed time: registration of challenges for a
// round, the sequential work, its proof, and the verification of proofs in a node (spec
// 03).
//
// Statement computes the root over the registered challenges, which is the statement
// of the work. Work adds leaves one by one; each label takes 400 hashes and depends on
// the previous ones, so the work cannot be parallelized. Opening creates the proof of
// finished work, VerifyProof verifies it, and VerifyMembership verifies that a
// challenge is part of the statement.
//
// Only the nodes of one layer of the tree are stored during the work. The layers above
// are computed again from them, and so are the subtrees of opened leaves. So a mainnet
// round needs about a gigabyte instead of terabytes. The proof is the same.
//
// The package is pure: it reads no clock and no file. Sub-package roundstore stores a
// round on disk and resumes after a crash; sub-package rest has the messages and rules
// of the HTTP interface.
//
// It implements spec 03 §2–§8, §10.4, §17 and §20.
package poet
