package smesheryv1

// KubectlUserKey is the key of the metadata with which "kubectl smeshery" names its user for the audit. A node accepts
// it only at its Unix socket.
const KubectlUserKey = "smeshery-kubectl-user-bin"
