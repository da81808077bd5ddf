// Package transfer exports and imports the documents of package records.
//
// Export retires the identity first: from that commit on nothing is signed for it here, so the document is complete.
// It is refused while the node cannot know that its history is complete. Import merges the slots into the identity's
// record, and is refused if the node knows a signature that the document lacks.
package transfer
