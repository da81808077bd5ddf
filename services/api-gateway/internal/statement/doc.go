// Package statement assigns rewards to the tags that their identities had at the start of their layers, and adds them
// up in groups. It does no I/O. Rewards must arrive in the order of their layers.
package statement
