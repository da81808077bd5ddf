// Package identityset is the controller of IdentitySet. It only creates, changes and deletes
// Identity resources, whose finalizer retires them. A set that fills asks the node on which disks more identities fit.
package identityset
