// Package identityset is the controller of IdentitySet. It only creates, changes and deletes
// Identity resources, whose finalizer retires them.
package identityset
