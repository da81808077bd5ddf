package keyfile

// KeepAnnotations returns the annotations with which Helm, Argo CD and Flux never delete an object of Kubernetes. The
// Secrets of keys and records have them, and so do the volumes with the data of these keys (docs/design/kubernetes.md).
func KeepAnnotations() map[string]string {
	return map[string]string{
		"helm.sh/resource-policy":           "keep",
		"argocd.argoproj.io/sync-options":   "Prune=false,Delete=false",
		"kustomize.toolkit.fluxcd.io/prune": "disabled",
	}
}
