package smesheryv1

import "strings"

const workerRolePrefix = "WORKER_ROLE_"

// WorkerRoleNamed is the inverse of WorkerRole.Name. An unknown name is WORKER_ROLE_UNSPECIFIED.
func WorkerRoleNamed(name string) WorkerRole {
	return WorkerRole(WorkerRole_value[workerRolePrefix+strings.ToUpper(name)])
}

// Name returns the role as certificates and commands spell it, such as "storage".
func (x WorkerRole) Name() string {
	return strings.ToLower(strings.TrimPrefix(x.String(), workerRolePrefix))
}
