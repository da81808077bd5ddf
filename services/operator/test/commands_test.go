//go:build kubernetes

package test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// testCommands checks the chart's role for kubectl smeshery.
func testCommands(t *testing.T, w *world, _ client.Client) {
	w.create(&rbacv1.RoleBinding{
		ObjectMeta: named("ada"), RoleRef: rbacv1.RoleRef{Kind: "Role", Name: release + "-commands"},
		Subjects: []rbacv1.Subject{{Kind: "User", Name: "ada"}},
	})
	ada, err := w.env.AddUser(envtest.User{Name: "ada"}, nil)
	require.NoError(t, err)
	for _, method := range []string{"POST", "GET"} { // SPDY and WebSockets
		execute := func(user *rest.Config, line string) error {
			options := &corev1.PodExecOptions{Container: "smeshery", Stdout: true, Command: strings.Fields(line)}
			return kubernetes.NewForConfigOrDie(user).CoreV1().RESTClient().Verb(method).
				Namespace(namespace).Resource("pods").Name("a-api-gateway-0").SubResource("exec").
				VersionedParams(options, scheme.ParameterCodec).Do(t.Context()).Error()
		}
		for _, line := range []string{"sh", "sh kubectl ada", "smeshery config print", "smeshery kubectl bob status"} {
			denied(t, "permits only kubectl smeshery", func() error { return execute(ada.Config(), line) })
		}
		const admitted = "not found" // the API server looks for the pod only after admission
		require.ErrorContains(t, execute(ada.Config(), "smeshery kubectl ada status"), admitted)
		require.ErrorContains(t, execute(w.env.Config, "sh"), admitted, "an administrator")
	}
}
