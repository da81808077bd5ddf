// Package coinbases keeps the coinbases that were set through the API when the database is lost or set back. Otherwise
// rewards would go to an address that its owner has abandoned.
//
// The node's coinbase is a row of the table settings, and those of identities are in identity_options. Each replica has
// a second copy of both in a file beside its keys. Each Change has a time, so the copies merge: the later change wins.
// The removal of a coinbase is a change too.
package coinbases
