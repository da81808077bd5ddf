package errclass

// Advice returns what an operator should do about an error of the class; empty if the class is not known.
func (c Class) Advice() string { return advice[c] }

// Named returns the class whose name another process has sent; Unknown if there is none.
func Named(name string) Class {
	if _, isKnown := advice[Class(name)]; !isKnown {
		return Unknown
	}
	return Class(name)
}

var advice = map[Class]string{
	Permission: "The process's user is not allowed to access that path. Check the owner and mode of the path and its " +
		"parents (`namei -l PATH`), and fix them with `chown` or `chmod`.",
	NotPermitted: "The system forbids that operation. Check the path's owner, its attributes (`lsattr -d PATH`), and " +
		"the process's security policy.",
	ReadOnly: "The filesystem is read-only. `dmesg` on its machine shows whether the kernel found errors; if so, " +
		"unmount and check it. Then mount it read-write.",
	NotWritable: "If the error asks for `smeshery disk add`, confirm that disk. Otherwise check whether it is " +
		"mounted read-only (`findmnt`, `dmesg`), and check the owner, mode and attributes (`lsattr -d`) of its " +
		"directories.",
	NoSpace: "The filesystem is out of space, inodes or quota; `df -h` and `df -i` show the first two. Enlarge it, " +
		"or delete files that are not Smeshery's.",
	IO: "The disk or its filesystem had an I/O error. `dmesg` on its machine says which. Check the drive and its " +
		"cable, or unmount and check the filesystem. " + LostDiskAdvice,
	DiskHung: "Calls to that filesystem hang. On its machine, check `dmesg`, and whether the filesystem is frozen " +
		"(`fsfreeze`) or has lost its drive or server. Detach a dead mount with `umount -l`.",
	NotMounted: "Mount the disk at that path again. " + LostDiskAdvice,
	DeadMount: "The filesystem is still mounted, but its drive, server or daemon is gone. Restore it; `dmesg` on its " +
		"machine may say more. Then detach the mount with `umount -l` and mount it again.",
	NotServed: "The worker is not watching that disk's path. Compare its `--disk-root` and `--disk` with the mounts " +
		"on its machine. " + LostDiskAdvice,
	NotFound: "That path does not exist. Restore what was moved or deleted, mount its filesystem, or fix the setting " +
		"that names it.",
	WrongFileType: "A component of that path is a file where a directory is expected, or the reverse, or a symlink " +
		"loop. `namei -l PATH` shows each component.",
	OpenFiles: "The open file limit was reached. Raise it for that process (`LimitNOFILE` of systemd, `ulimit -n`), " +
		"or for the system (`fs.file-max`).",
	FileSize: "The file cannot grow further. Raise the file size limit for that process (`LimitFSIZE` of systemd, " +
		"`ulimit -f`), or use a filesystem that allows larger files.",
	NoMemory: "A memory allocation failed. Free up memory on that machine, or raise the memory limit of the process " +
		"that reported the error.",

	LabelsMissing: "If the label files were moved, put them back. Otherwise `smeshery identity initialize NAME` " +
		"computes only the missing labels.",
	LabelsWrong: "The labels on disk differ from the computed ones. Check `dmesg` and the drive's controller. The " +
		"node repairs the labels automatically; if it cannot, `smeshery worker tasks` shows why.",
	OtherData: "The metadata or the label files were replaced, which the node does not repair automatically. Restore " +
		"the correct files. If they are lost, move only `postdata_metadata.json` away, and run `smeshery identity " +
		"initialize NAME`, which keeps the labels if they are correct. Do not delete anything.",
	Metadata: "Restore the correct `postdata_metadata.json`. If it is lost, `smeshery identity initialize NAME` " +
		"rebuilds it from the labels and keeps them.",
	TaskDeadline: "The task did not fail, but it waited or ran for too long. Check that disk's read speed (`iostat " +
		"-x`, `dmesg`) and its machine's CPU load. `smeshery disk forecast` shows the last measured speeds.",

	Refused: "Nothing is listening at that address, or a firewall rejects the connection. Start the server if it is " +
		"stopped; otherwise check the address and the firewall.",
	Unreachable: "That address is unreachable. Check that the address is correct and its machine is up, and check " +
		"the routes and firewalls in between.",
	Reset: "The remote side, or something in between, closed the connection. Check the remote side's log. If it " +
		"gives no reason, check the firewalls and the MTU along the path.",
	NoLocalAddress: "This process's machine has no free port, or does not have the configured address. Check `ss " +
		"-s`, `net.ipv4.ip_local_port_range` and `ip address` there.",
	AddressInUse: "That address is already in use; `ss -lnp` shows which process has it. Stop that process, or " +
		"configure another address.",
	DNS: "The name cannot be resolved. Check its spelling, its DNS record, and that machine's " +
		"resolver.",
	Silent: "If the worker is stopped, start it. Otherwise read its log, which reports network and TLS errors, and " +
		"check whether it is frozen. If its machine is permanently lost, run `smeshery worker drain`.",
	Timeout: "The request timed out, for an unknown reason. Check whether the remote side is frozen, overloaded or " +
		"cut off, and whether the link to it is slow or dropping packets.",
	PacketsLost: "The network is dropping packets. Check for link errors (`ip -s link`) and firewalls. If only large " +
		"packets are lost (`ping -M do -s 1472`), compare the MTU of the machines and switches.",
	CertificateExpired: "The certificate has expired or is not yet valid. If both machines' clocks are correct, " +
		"replace it.",
	CertificateUntrusted: "The certificate was not issued by a CA that is trusted for this purpose. Replace it, or " +
		"configure the CA that issued it.",
	CertificateName: "The certificate is for a different name. Use a name that it lists, or issue one for this " +
		"name.",
	TLSRefused: "The remote side refused the TLS handshake, and its log says why. Compare the certificates and CAs " +
		"on both sides, and check whether it requires a client certificate.",
	NotTLS: "The remote side does not speak TLS. Check whether another program is answering at that address, " +
		"possibly through NAT or a proxy, and whether both sides are configured for TLS.",
	Login: "The server rejected the login. Fix the credentials, or allow them on the server.",
	WorkerCertificate: "If that machine should be this worker and the node's clock is correct, run `smeshery worker " +
		"invite NAME` and start the worker with the new token. Its data is kept.",
	WorkerDown: "A machine responds at the worker's address, but no worker does. If the worker is stopped, start it; " +
		"`smeshery status` with its `--data-dir` shows the error with which it exited. If it is running, look for a " +
		"firewall, or for another machine with that address.",
	WorkerUnreachable: "The node cannot connect to the worker's machine either. Check that the machine is up, and " +
		"check its link, its address and the firewalls in between. If it is permanently lost, run `smeshery worker " +
		"drain`.",
	OtherNode: "Another node responds at that address, or something in between terminates TLS. Check the address, " +
		"and configure proxies for TLS passthrough. If the node has lost its `workers` directory, restore it, or run " +
		"`smeshery worker invite NAME` and start the worker with the new token.",
	OtherProtocol: "All services and workers of a node must run the same release. Install the node's release on the " +
		"other machine and restart the process. A worker keeps its certificate and its data.",
	WorkerRevoked: "If that was a mistake, run `smeshery worker admit NAME` and `smeshery worker invite NAME`, and " +
		"start the worker with the new token. Otherwise `smeshery worker drain NAME` regenerates its data.",
	WorkerNotInvited: "Run `smeshery worker invite NAME`, and start the worker with the new token. Its data is kept.",
	WorkerNotJoined:  "Start the worker with the token of its invitation. Its data is kept.",
	NoWorkerListener: "Start each activation process with `--worker-listener`, set to the address that the workers " +
		"connect to.",
	Privilege: "The server denies this operation to the account. Grant the account that permission on the " +
		"server.",
	Connections: "The server has reached its connection limit. Close other clients' connections, or raise the limit " +
		"named in the error.",
	RateLimit: "The server is rate-limiting requests. If this persists, ask its operator for a higher " +
		"limit.",
	ServerError: "The server, or a proxy in front of it, reported an internal error. Check its log, or tell its " +
		"operator.",

	Lock: "Another Postgres session holds a lock. Find it with `pg_blocking_pids` in `pg_stat_activity`, and let it " +
		"finish, or terminate it with `pg_terminate_backend`.",
	DatabasePrivilege: "If the error names a database object, `GRANT` the role its privilege again. If it names a " +
		"file, give the Postgres user read and write access to it.",
	StatementCancelled: "Postgres cancelled the statement. Check `statement_timeout`, and look in `pg_stat_activity` " +
		"for what statements are waiting for.",
	DatabaseReadOnly: "Postgres is not accepting writes. If it is a standby, connect to the primary. Otherwise turn " +
		"`default_transaction_read_only` off.",
	DatabaseFull: "Postgres is out of disk space. Enlarge its volume, or delete other files there. Do not delete " +
		"anything in the Postgres data directory.",
	DatabaseLimit: "Postgres has reached the limit or timeout named in the error. Raise it for the server, the " +
		"database and the node's roles. The Postgres log may have a hint.",
	DatabaseStopping: "Postgres is stopping, starting or recovering from a crash, or an administrator terminated the " +
		"session. If this persists, look for `PANIC` and `FATAL` in the Postgres log.",
	DatabaseFiles: "Postgres cannot access one of its files, or found corruption in it. Check the Postgres log, and " +
		"`dmesg` on its machine. If data is corrupt, see `docs/operations/backups.md`.",
	Schema: "The object named in the error does not exist in Postgres. Check that the node uses the right database. " +
		"If the object was renamed or dropped, undo that, or restore a backup.",
	NATSHangsUp: "NATS is running, but closes new connections before their TLS handshake completes. Its log says " +
		"whether it has reached `max_connections`. If the handshakes time out there, check the MTU and packet loss.",
	NATSLimit: "Raise that limit on each NATS server, and for the account. The defaults of `max_payload` and " +
		"`max_subscriptions` are enough.",
}

// LostDiskAdvice is the remedy for a dead disk, whichever error has shown it.
const LostDiskAdvice = "If the disk is lost, mount a new one in its place and run `smeshery disk replace`, or " +
	"without a spare drive `smeshery disk drain`."
