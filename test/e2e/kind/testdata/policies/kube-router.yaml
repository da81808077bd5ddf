# Only the firewall of kube-router runs, and it listens on no port.
apiVersion: v1
kind: ServiceAccount
metadata: {name: kube-router}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: kube-router}
rules:
  - apiGroups: ["", networking.k8s.io, discovery.k8s.io]
    resources: [namespaces, nodes, pods, services, endpoints, endpointslices, networkpolicies]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: kube-router}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kube-router}
subjects: [{kind: ServiceAccount, name: kube-router, namespace: kube-system}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: kube-router}
spec:
  selector: {matchLabels: {app: kube-router}}
  template:
    metadata: {labels: {app: kube-router}}
    spec:
      hostNetwork: true
      serviceAccountName: kube-router
      tolerations: [{operator: Exists}]
      containers:
        - name: kube-router
          image: kube-router:kind
          command: [kube-router, --run-router=false, --run-service-proxy=false, --enable-cni=false, --health-port=0]
          env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
          securityContext: {privileged: true}
