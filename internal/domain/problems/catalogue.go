package problems

// Catalogue returns all problems, in the order of the runbook.
func Catalogue() []Group {
	return []Group{
		{"Services and leases", servicesProblems},
		{"Layers", layersProblems},
		{"Network pauses and forks", networkProblems},
		{"Consensus duties", dutiesProblems},
		{"Identities", identitiesProblems},
		{"PoST work", workProblems},
		{"Certifier, PoET and bootstrap server", networkServicesProblems},
		{"Bus and gossip", busProblems},
		{"Database and disks", databaseProblems},
		{"API", apiProblems},
		{"TLS certificates", tlsProblems},
	}
}

// All returns the problems of all groups, in the order of the runbook.
func All() (all []*Problem) {
	for _, group := range Catalogue() {
		all = append(all, group.Problems...)
	}
	return all
}
