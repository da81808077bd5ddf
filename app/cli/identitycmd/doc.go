// Package identitycmd has the command identity, which inspects, creates, changes and moves identities.
//
// An identity is a key file, the records of what that key has signed, and PoST data. If two nodes sign with one key,
// the network cancels the identity. So a key never moves without its records, and the operator confirms each move:
//
//	export, import FILE   move the records of one identity between Smeshery nodes
//	import DIR            takes all identities of an old node, a stopped go-spacemesh, into a stopped node
//	pack, import FILE     do the same through a file, for a running node or for Kubernetes
//
// A plan is what package importer has read from one old node. It is shown before anything changes.
// Commands call the API of a running node. For a stopped node they open its files and its database.
//
// withArgs takes the least and the greatest number of arguments, and stores the arguments in identityFlags.args. An
// arrival is a packed identity that the running node lacks.
package identitycmd
