{{/*
The annotations of an object whose loss would lose keys, labels or a database, or their protection. Helm,
Argo CD and Flux then leave it when it is no longer rendered, and when the whole release is deleted.
*/}}
{{- define "smeshery.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}
