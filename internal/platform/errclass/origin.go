package errclass

import "slices"

// Origin is where the errors of a class arise. One fault rarely causes errors of two origins.
type Origin uint8

// Origins.
const (
	UnknownOrigin Origin = iota
	// OfMachine are the files and the resources of the process that has met the error.
	OfMachine
	OfNetwork
	OfCredentials
	// OfPostgres and OfNATS are the replies of a server that runs.
	OfPostgres
	OfNATS
)

var origins = map[Origin][]Class{
	OfMachine: {
		Permission, NotPermitted, ReadOnly, NoSpace, IO, DiskHung, NotMounted, DeadMount, NotServed, NotFound,
		NotWritable, WrongFileType, OpenFiles, FileSize, LabelsMissing, LabelsWrong, OtherData, Metadata,
	},
	OfNetwork: {
		Refused, Unreachable, Reset, DNS, Silent, Timeout, PacketsLost, NoLocalAddress, WorkerDown, WorkerUnreachable,
	},
	OfCredentials: {
		CertificateExpired, CertificateUntrusted, CertificateName, TLSRefused, NotTLS, Login, Privilege,
		WorkerCertificate, WorkerRevoked, WorkerNotInvited, WorkerNotJoined, OtherNode, OtherProtocol,
	},
	OfPostgres: {
		DatabasePrivilege, StatementCancelled, DatabaseReadOnly, DatabaseFull, DatabaseFiles, DatabaseLimit, Schema,
	},
	OfNATS: {NATSLimit, NATSHangsUp},
}

// Origin returns UnknownOrigin for a class that has several.
func (c Class) Origin() Origin {
	for origin, classes := range origins {
		if slices.Contains(classes, c) {
			return origin
		}
	}
	return UnknownOrigin
}

// ofAbsentServer are the classes that the client of a server gets, whatever has stopped that server.
var ofAbsentServer = []Class{Refused, Reset, Silent, Timeout}

// NamesCause reports whether an error of the class says what is wrong, and not only that the other side has failed.
func (c Class) NamesCause() bool {
	return c.Origin() != UnknownOrigin && !slices.Contains(ofAbsentServer, c)
}
