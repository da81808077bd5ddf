// Package v1alpha1 has the resources of the operator. `make generate` derives their
// definitions in the chart from it, so comments of fields are what `kubectl explain` prints.
//
// +kubebuilder:object:generate=true
// +groupName=smeshery.io
package v1alpha1

//go:generate go tool controller-gen object crd paths=. output:crd:dir=../../../../deploy/helm/smeshery/definitions
