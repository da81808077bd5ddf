// Package tagstore writes the history of tags. The table tag_changes has it, and each replica has a second copy in a
// file beside its keys. Without that, a database that is lost or set back would assign rewards to the wrong owners.
//
// Changes are only ever added, so each copy gets those that it lacks from the other.
package tagstore
