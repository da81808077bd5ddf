// Package tags has the tags of identities, such as customer=acme, their history, and the selectors that match them.
//
// Keys and values have the syntax of Kubernetes labels, so that a tag is a label of the identity's resource. A tag with
// an empty value does not exist: setting one removes the tag.
//
// A History is a set of changes, each to one key. Changes are never edited, so two copies of a history merge by their
// union, and the tags of a past time stay the same.
package tags
