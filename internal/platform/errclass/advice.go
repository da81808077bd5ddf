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
	Permission: "The user of the process may not use that path. Compare the user with the owner and the mode of " +
		"the path and of its parents (`namei -l PATH`), and correct them with `chown` or `chmod`.",
	NotPermitted: "The system forbids that operation. Check the owner of the path, its attributes (`lsattr -d " +
		"PATH`), and the security policy of the process.",
	ReadOnly: "The file system is read-only. `dmesg` on its machine shows whether the kernel has found errors; " +
		"if so, unmount and check it. Then mount it for writing.",
	NotWritable: "If the error asks for `smeshery disk add`, confirm that disk. Otherwise see whether it is mounted " +
		"read-only (`findmnt`, `dmesg`), and the owner, the mode and the attributes (`lsattr -d`) of its directories.",
	NoSpace: "The file system is out of space, inodes or quota; `df -h` and `df -i` show the first two. Enlarge " +
		"it, or delete files that are not Smeshery's.",
	IO: "The disk or its file system has failed to read or write. `dmesg` on its machine says which. Check " +
		"the drive and its cable, or unmount and check the file system. `smeshery disk drain` gives up a disk " +
		"with PoST data.",
	DiskHung: "Calls to that file system do not return. On its machine, look at `dmesg`, and check whether it " +
		"is frozen (`fsfreeze`) or has lost its drive or its server. A dead mount is detached with `umount -l`.",
	NotMounted: "Mount the disk at that path again. If the disk is lost for good, `smeshery disk drain` makes " +
		"its data again on other disks.",
	DeadMount: "The file system is still mounted, but its drive, its server or its daemon is gone. Bring that back; " +
		"`dmesg` on its machine may say more. Then detach the mount with `umount -l`, and mount it again.",
	NotServed: "The worker does not look at the path of that disk. Compare its `--disk-root` and `--disk` with the " +
		"mounts of its machine. If the disk has left the machine for good, run `smeshery disk drain`.",
	NotFound: "That path does not exist. Put back what was moved or deleted, mount its file system, or correct " +
		"the setting that names it.",
	WrongFileType: "A part of that path is a file where a directory is expected, or the reverse, or a loop of " +
		"links. `namei -l PATH` shows each part.",
	OpenFiles: "The limit of open files is reached. Raise it for that process (`LimitNOFILE` of systemd, " +
		"`ulimit -n`), or for the system (`fs.file-max`).",
	FileSize: "The file may not grow further. Raise the limit of file sizes for that process (`LimitFSIZE` of " +
		"systemd, `ulimit -f`), or use a file system that allows larger files.",
	NoMemory: "Memory was refused. Free some on that machine, or raise the memory limit of the process that the " +
		"error comes from.",

	LabelsMissing: "If the label files were moved, put them back. Otherwise `smeshery identity initialize NAME` " +
		"computes only the missing labels.",
	LabelsWrong: "The files have other labels than were computed. Look at `dmesg` and the drive's controller. The " +
		"node repairs the labels by itself; if it cannot, `smeshery worker tasks` shows why.",
	OtherData: "The metadata or the label files were replaced, which the node does not repair by itself. Put the " +
		"right files back. If they are lost, move only `postdata_metadata.json` away, and run `smeshery identity " +
		"initialize NAME`, which keeps the labels if they are right. Delete nothing.",
	Metadata: "Put back the right `postdata_metadata.json`. If it is lost, `smeshery identity initialize NAME` " +
		"restores it from the labels, and keeps them.",
	TaskDeadline: "The task has met no error, but it has waited or worked for too long. Look at how fast that disk " +
		"reads (`iostat -x`, `dmesg`), and at the cores of its machine. `smeshery disk forecast` has the last " +
		"measured speeds.",

	Refused: "Nothing listens at that address, or a firewall rejects the connection. Start the server if it is " +
		"stopped; otherwise check the address and the firewall.",
	Unreachable: "Connections to that address do not arrive. Check that the address is right, that its machine " +
		"is up, and the routes and firewalls on the way.",
	Reset: "The other side, or something on the way, has closed the connection. Look at the log of the other " +
		"side. If that has no reason, check the firewalls and the MTU on the way.",
	NoLocalAddress: "The machine of this process has no free port, or lacks the address that it should use. Look at " +
		"`ss -s`, `net.ipv4.ip_local_port_range` and `ip address` there.",
	AddressInUse: "Another socket has that address; `ss -lnp` names its process. Stop that process, or " +
		"configure another address.",
	DNS: "The name cannot be resolved. Check its spelling, its DNS record, and the resolver of that machine.",
	Silent: "If the worker is stopped, start it. Otherwise read its log, which names a fault of the network or of " +
		"TLS, and check whether it is frozen. If its machine is lost for good, run `smeshery worker drain`.",
	Timeout: "There was no reply in time, which does not tell why. Check whether the other side is frozen, " +
		"overloaded or cut off, and whether the link to it is slow or loses packets.",
	PacketsLost: "The network loses packets. Look for errors of the links (`ip -s link`), and for firewalls. If only " +
		"large packets are lost (`ping -M do -s 1472`), compare the MTU of the machines and the switches.",
	CertificateExpired: "The certificate is not valid at this time. If the clocks of both machines are right, " +
		"replace it.",
	CertificateUntrusted: "The certificate is not from a CA that is trusted for this purpose. Replace it, or " +
		"configure the CA that has issued it.",
	CertificateName: "The certificate is for another name. Use a name that it lists, or issue one for this " +
		"name.",
	TLSRefused: "The other side has refused the TLS handshake, and its log says why. Compare the certificates " +
		"and the CAs of both sides, and check whether it requires a client certificate.",
	NotTLS: "The other side does not speak TLS. Check whether another program replies at that address, also through " +
		"NAT or a proxy, and whether both sides are configured for TLS.",
	Login: "The server does not accept the login. Correct the credentials, or allow them on the server.",
	WorkerCertificate: "If that machine is to be this worker, and the node's clock is right, run " +
		"`smeshery worker invite NAME`, and start the worker with the new token. Its data stays.",
	WorkerDown: "A machine replies at the worker's address, but no worker does. If the worker is stopped, start it; " +
		"`smeshery status` with its `--data-dir` shows the error with which it has exited. If it runs, look for a " +
		"firewall, or for another machine with that address.",
	WorkerUnreachable: "The node cannot connect to the worker's machine either. Check that the machine is up, and " +
		"its link, its address and the firewalls on the way. If it is lost for good, run `smeshery worker drain`.",
	OtherNode: "Another node replies at that address, or something on the way ends TLS. Check the address, and let " +
		"proxies pass the connection unchanged. If the node has lost its directory `workers`, restore that, or " +
		"run `smeshery worker invite NAME`, and start the worker with the new token.",
	OtherProtocol: "All services and workers of a node must run the same release. Install the node's release on the " +
		"other machine, and restart the process. A worker keeps its certificate and its data.",
	WorkerRevoked: "If that was a mistake, run `smeshery worker admit NAME` and `smeshery worker invite NAME`, and " +
		"start the worker with the new token. Otherwise `smeshery worker drain NAME` makes its data again.",
	NoWorkerListener: "Start each process that runs activation with `--worker-listener`, at the address to which " +
		"the workers connect.",
	Privilege: "The server denies this account the operation. Grant the account that right on the server.",
	Connections: "The server allows no more connections. Close those of other clients, or raise the limit that " +
		"the error names.",
	RateLimit: "The server limits the rate of requests. If that lasts, ask its operator for a higher limit.",
	ServerError: "The server, or a proxy before it, reports a failure of its own. Look at its log, or tell its " +
		"operator.",

	Lock: "Another session of Postgres holds a lock. Find it with `pg_blocking_pids` in `pg_stat_activity`, and " +
		"let it finish, or end it with `pg_terminate_backend`.",
	DatabasePrivilege: "If the error names an object of the database, `GRANT` the role its privilege again. If it " +
		"names a file, let the user of Postgres read and write that file.",
	StatementCancelled: "Postgres has cancelled the statement. Check `statement_timeout`, and look in " +
		"`pg_stat_activity` for what statements wait for.",
	DatabaseReadOnly: "Postgres accepts no writes. If it is a standby, connect to the primary. Otherwise turn " +
		"`default_transaction_read_only` off.",
	DatabaseFull: "Postgres has no space left. Enlarge its volume, or delete other files there. Delete nothing " +
		"in the directory of Postgres.",
	DatabaseLimit: "Postgres has reached the limit or the timeout that the error names. Raise it for the server, the " +
		"database and the node's roles. The log of Postgres may have a hint.",
	DatabaseStopping: "Postgres is stopping, starting or recovering from a crash, or an administrator has ended the " +
		"session. If that lasts, look for `PANIC` and `FATAL` in the log of Postgres.",
	DatabaseFiles: "Postgres cannot use one of its files, or has found damage in it. Look at the log of " +
		"Postgres, and at `dmesg` on its machine. If data is damaged, see `docs/operations/backups.md`.",
	Schema: "Postgres lacks the object that the error names. Check that the node uses the right database. If " +
		"the object was renamed or dropped, undo that, or restore a backup.",
	StreamFull: "JetStream has reached a limit of its storage. Raise the limit of the NATS server or of the " +
		"account, or enlarge its volume.",
	StreamMissing: "NATS has lost a stream or a consumer. The service that owns it creates it again, at the " +
		"latest when it restarts.",
	NATSHangsUp: "NATS runs, but closes new connections before their TLS handshake ends. Its log says whether it has " +
		"reached `max_connections`. If the handshakes time out there, check the MTU and the loss of packets.",
	NATSLimit: "Raise that limit on each NATS server, and for the account. The defaults of `max_payload` and " +
		"`max_subscriptions` are enough.",
	JetStream: "JetStream does not store messages. Check that it is enabled and that most NATS servers run, and " +
		"look at their logs and at the disks with their `store_dir`.",
}
