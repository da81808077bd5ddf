package v1alpha1

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIdentitySpec_SetsEachOptionOfTheNode(t *testing.T) {
	var spec IdentitySpec
	for field, value := range reflect.ValueOf(&spec).Elem().Fields() {
		switch {
		case value.CanInt():
			value.SetInt(1)
		case value.Kind() == reflect.String:
			value.SetString("a")
		case value.Kind() == reflect.Bool:
			value.SetBool(true)
		case field.Name == "Move": // it is a request of its own
		default:
			t.Fatalf("add an example for the type of %s", field.Name)
		}
	}
	options := spec.Options()
	// These two come from the annotation Confirm.
	options.Shrink = true
	options.Deletable = 1

	for field, value := range reflect.ValueOf(options).Elem().Fields() {
		require.False(t, field.IsExported() && value.IsZero(), "an import would reset the option %s", field.Name)
	}
}
