package errclass

// Class is a kind of error for which an operator does the same. Its value is sent and stored, so it must not change.
type Class string

// Unknown is the class of all errors that have no other.
const Unknown Class = ""

// Classes of the errors of files and of the resources of a process.
const (
	Permission    Class = "permission"
	NotPermitted  Class = "not_permitted"
	ReadOnly      Class = "read_only"
	NotWritable   Class = "not_writable"
	NoSpace       Class = "no_space"
	IO            Class = "io"
	DiskHung      Class = "disk_hung"
	NotMounted    Class = "not_mounted"
	DeadMount     Class = "dead_mount"
	NotServed     Class = "not_served"
	NotFound      Class = "not_found"
	WrongFileType Class = "wrong_file_type"
	OpenFiles     Class = "open_files"
	FileSize      Class = "file_size"
	NoMemory      Class = "no_memory"
)

// Classes of the errors of PoST data.
const (
	LabelsMissing Class = "labels_missing"
	LabelsWrong   Class = "labels_wrong"
	OtherData     Class = "other_data"
	Metadata      Class = "metadata"
	TaskDeadline  Class = "task_deadline"
)

// Classes of the errors of connections.
const (
	Refused              Class = "refused"
	Unreachable          Class = "unreachable"
	Reset                Class = "reset"
	NoLocalAddress       Class = "no_local_address"
	AddressInUse         Class = "address_in_use"
	DNS                  Class = "dns"
	Silent               Class = "silent"
	Timeout              Class = "timeout"
	PacketsLost          Class = "packets_lost"
	CertificateExpired   Class = "certificate_expired"
	CertificateUntrusted Class = "certificate_untrusted"
	CertificateName      Class = "certificate_name"
	TLSRefused           Class = "tls_refused"
	NotTLS               Class = "not_tls"
	Login                Class = "login"
	WorkerCertificate    Class = "worker_certificate"
	WorkerDown           Class = "worker_down"
	WorkerUnreachable    Class = "worker_unreachable"
	OtherNode            Class = "other_node"
	OtherProtocol        Class = "other_protocol"
	WorkerRevoked        Class = "worker_revoked"
	WorkerNotInvited     Class = "worker_not_invited"
	WorkerNotJoined      Class = "worker_not_joined"
	NoWorkerListener     Class = "no_worker_listener"
	Privilege            Class = "privilege"
	Connections          Class = "connections"
	RateLimit            Class = "rate_limit"
	ServerError          Class = "server_error"
)

// Classes of the errors of Postgres and NATS.
const (
	Lock               Class = "lock"
	DatabasePrivilege  Class = "database_privilege"
	StatementCancelled Class = "statement_cancelled"
	DatabaseReadOnly   Class = "database_read_only"
	DatabaseFull       Class = "database_full"
	DatabaseLimit      Class = "database_limit"
	DatabaseStopping   Class = "database_stopping"
	DatabaseFiles      Class = "database_files"
	Schema             Class = "schema"
	NATSHangsUp        Class = "nats_hangs_up"
	NATSLimit          Class = "nats_limit"
)
