// Package transfer exports and imports the documents of package records.
//
// Export retires the identity first: from that commit on nothing is signed for it here, so the document is complete.
// It is refused while the node cannot know that its history is complete. Import merges the slots into the identity's
// record, and is refused if the node knows a signature that the document lacks.
//
// A document has an identity's signed slots, its progress towards the next ATX with the backup file of that progress,
// and optionally its chain of ATXs. An imported identity first listens for another node that signs with its key.
//
// Archive and Restore are their counterparts for a backup, whose documents are stale. Archive retires nothing, and
// Restore halts the identities. Import refuses a stale document.
package transfer
