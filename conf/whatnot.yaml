# The configuration of a Whatnot node.
#
# Without changes, this file starts a single node on this machine:
#
#     bin/whatnot-node --config=conf/whatnot.yaml
#
# The file contains every setting with its default. If the configuration is wrong, the node lists all problems at its start, with
# their lines and solutions. --check only checks the configuration and the files that it names.
#
# You can also set each value by an environment variable or a flag, which are listed with the setting. A flag overrides the
# environment, and the environment overrides the file.
#
# The limits of the whole cluster, such as the size of a value, are not in this file; see docs/reference/limits.md.
#
# Sizes can have the unit KiB, MiB or GiB, and times ms, s, m, h or d: 64 MiB, 1.5s, 1h30m. A setting whose value is null, ~ or
# left out has its default. Write "null" with quotes if you mean that text. Save the file as UTF-8.

# The name of the cluster. A node refuses clients and nodes of other clusters, so a wrong address does no harm.
# 1 to 63 characters of A-Z a-z 0-9 . _ - beginning with a letter or digit.
# Default: whatnot      Variable: WHATNOT_CLUSTER      Flag: --cluster=
cluster: whatnot

# The name of this node: one of the ids under nodes. Required.
# 1 to 63 characters of A-Z a-z 0-9 . _ - beginning with a letter or digit.
# Variable: WHATNOT_NODE      Flag: --node=
node: n1

# The data folder of this node. The node creates it if it is missing. It must survive restarts, because it stores the node's votes. If
# raft.log is rocksdb, it also stores the log and snapshots. Each node needs its own folder. A relative path starts at the node's working
# directory. Required.
# Variable: WHATNOT_DATA      Flag: --data=
data: data/n1

# The nodes that form the cluster at its first start. The list must be the same on all of them. Use one node for tests, three nodes to
# survive the loss of one node, and five to survive the loss of two. Required.
#   id      the node's name
#   client  the endpoint for clients, host:port
#   raft    the endpoint for other nodes, host:port; all endpoints must be different
# A host is a name, an IPv4 address, or an IPv6 address in brackets: "[2001:db8::5]:7400". You can mix IPv4 and IPv6 addresses if all
# nodes and clients can reach both.
# Variable: WHATNOT_NODES      Flag: --nodes=
# In the variable and the flag, write the list as id=client/raft,id=client/raft,...
nodes:
  - {id: n1, client: "127.0.0.1:7400", raft: "127.0.0.1:7401"}
# - {id: n2, client: "127.0.0.1:7410", raft: "127.0.0.1:7411"}
# - {id: n3, client: "127.0.0.1:7420", raft: "127.0.0.1:7421"}

# The addresses at which this node listens, if they differ from its endpoints under nodes. For example, 0.0.0.0:7400 stands for all IPv4
# addresses of the machine, and "[::]:7400" for all its addresses.
listen:
  # For clients: host:port, with a port from 1 to 65535.
  # Default: empty, the client endpoint under nodes      Variable: WHATNOT_LISTEN_CLIENT      Flag: --listen.client=
  client: ""

  # For other nodes: host:port, with a port from 1 to 65535.
  # Default: empty, the raft endpoint under nodes      Variable: WHATNOT_LISTEN_RAFT      Flag: --listen.raft=
  raft: ""

  # For health checks, metrics and the console, by HTTP, or by HTTPS if tls is set: host:port, with a port from 1 to 65535.
  # Default: empty, no HTTP port      Variable: WHATNOT_LISTEN_HTTP      Flag: --listen.http=
  http: ""

  # For etcd's clients, by gRPC and JSON, with TLS if tls is set: host:port, usually with the port 2379. See docs/servers/etcd.md.
  # Default: empty, no such port      Variable: WHATNOT_LISTEN_ETCD      Flag: --listen.etcd=
  etcd: ""

# Allows the node to accept connections from other machines without TLS and access control: true or false. Everybody who can reach the
# node then has full access. Set it to true only if your network is closed to strangers. The simplest safe way is the variable
# WHATNOT_SECRET with the output of "whatnot secret CLUSTER", in all nodes and clients. It has no key in this file, and no flag.
# Default: false      Variable: WHATNOT_INSECURE      Flag: --insecure=
insecure: false

# Encrypts all connections, from clients and between nodes. Set all three files, or none. The node checks them every ten seconds, and
# new connections use the changed files. scripts/certs creates files for a test. See docs/servers/security.md.
tls:
  # A PEM file with this node's certificate, followed by intermediate certificates. The certificate must contain the host names that clients
  # connect to, and the URI urn:whatnot:node:CLUSTER, which identifies it as a node of this cluster. If it has an extended key usage,
  # that must include serverAuth and clientAuth.
  # Default: empty      Variable: WHATNOT_TLS_CERTIFICATE      Flag: --tls.certificate=
  certificate: ""

  # A PEM file with the private key of this certificate, without a password. It may be the same file as the certificate.
  # Default: empty      Variable: WHATNOT_TLS_KEY      Flag: --tls.key=
  key: ""

  # A PEM file with the certificates of the authorities for nodes and clients.
  # Default: empty      Variable: WHATNOT_TLS_AUTHORITIES      Flag: --tls.authorities=
  authorities: ""

  # Whether clients need a certificate of these authorities: optional or required. Health checks never need one.
  # Default: optional      Variable: WHATNOT_TLS_CLIENTS      Flag: --tls.clients=
  clients: optional

# Access control. Needs TLS.
access:
  # The first administrators, separated by commas. This setting enables access control: unknown users have no access. The cluster uses the
  # list only once, when access control begins. Afterwards, change users with the commands whatnot user, role and grant. The setting must be
  # the same on all nodes. The name of a user is the common name (CN) of a certificate, or the subject of a token.
  # Default: empty      Variable: WHATNOT_ACCESS_ADMINISTRATORS      Flag: --access.administrators=
  administrators: ""

  # A file with the first password of these administrators in its first line. Not needed if they have certificates.
  # Default: empty      Variable: WHATNOT_ACCESS_PASSWORD_FILE      Flag: --access.passwordFile=
  passwordFile: ""

  # A file with the public keys of your issuer of JSON Web Tokens (a JWK set, RFC 7517). The node reads it again when it changes. Also set
  # jwtIssuer and jwtAudience.
  # Default: empty      Variable: WHATNOT_ACCESS_JWT_KEYS      Flag: --access.jwtKeys=
  jwtKeys: ""

  # The issuer of the tokens: their claim iss.
  # Default: empty      Variable: WHATNOT_ACCESS_JWT_ISSUER      Flag: --access.jwtIssuer=
  jwtIssuer: ""

  # The audience of the tokens: their claim aud.
  # Default: empty      Variable: WHATNOT_ACCESS_JWT_AUDIENCE      Flag: --access.jwtAudience=
  jwtAudience: ""

  # The file for the audit log, in JSON lines. The node keeps ten files of up to 64 MiB; FILE.0 is the newest. Each node writes all changes,
  # but only the logins and calls that it has refused itself.
  # Default: empty      Variable: WHATNOT_ACCESS_AUDIT_LOG      Flag: --access.auditLog=
  auditLog: ""

# These settings matter only if listen.etcd is set.
etcd:
  # Where etcd's clients reach this node: host:port. The list of members shows it, and some clients move there. By default it is
  # listen.etcd. If that stands for all addresses, the host is that of this node's client endpoint under nodes.
  # Default: empty      Variable: WHATNOT_ETCD_ENDPOINT      Flag: --etcd.endpoint=
  endpoint: ""

  # The namespace for the keys of etcd's clients. The node creates it. The setting must be the same on all nodes.
  # 1 to 64 characters of a-z 0-9 . _ - beginning with a letter or digit.
  # Default: etcd      Variable: WHATNOT_ETCD_NAMESPACE      Flag: --etcd.namespace=
  namespace: etcd

# The maximum number of client connections. The node refuses further ones. Each connection uses a file descriptor and about 10 KiB. The
# process needs 150 descriptors more than this number, plus 24 for each core (ulimit -n).
# Other nodes can open up to 1000 connections in addition, and etcd's clients as many as this number.
# From 10 to 1000000.
# Default: 10000      Variable: WHATNOT_CONNECTIONS_MAX      Flag: --connectionsMax=
connectionsMax: 10000

# Logs every step of every queue of locks and claims, by the logger whatnot.queue: true or false. The log shows which requests wait, what
# blocks them, and their results, with entry, revision and cluster time. Use it to find a problem: a busy cluster writes many lines. If the
# node can't write fast enough, it leaves out entries, logs their number, and counts them as queue_log_left_out in its status.
# Default: false      Variable: WHATNOT_QUEUE_LOG      Flag: --queueLog=
queueLog: false

raft:
  # If a node does not hear from its leader for this time, it starts an election. A shorter time replaces a dead leader sooner. A longer time
  # avoids elections when a machine is busy or a JVM collects garbage. Use ttls for leases and sessions that are much longer than this time;
  # shorter ones can expire when a node is paused. The setting must be the same on all nodes.
  # Milliseconds, from 50 to 60000.
  # Default: 1000      Variable: WHATNOT_RAFT_ELECTION_TIMEOUT_MILLIS      Flag: --raft.electionTimeoutMillis=
  electionTimeoutMillis: 1000

  # The maximum random delay before an election. It prevents several nodes from asking for votes at the same time.
  # Milliseconds, from 1 to 60000.
  # Default: 1000      Variable: WHATNOT_RAFT_ELECTION_DELAY_MILLIS_MAX      Flag: --raft.electionDelayMillisMax=
  electionDelayMillisMax: 1000

  # Where the node stores its log and snapshots.
  #   memory   A restarted node gets the data from the other nodes. If all nodes stop, the data is lost.
  #   rocksdb  On disk, in the folder raft-log below data. The data survives a stop of all nodes, but every change waits for the disks.
  # Nodes may have different settings. To change from memory to rocksdb, change the setting and restart one node after the other. For the
  # other direction, see docs/servers/operations.md.
  # Default: empty, rocksdb with listen.etcd and otherwise memory      Variable: WHATNOT_RAFT_LOG      Flag: --raft.log=
  log: ""

  # The node writes a snapshot after this number of entries, and deletes the log before the previous snapshot. A node that was down for
  # longer needs a whole snapshot to catch up. From 100 to 2147483647.
  # Default: 100000      Variable: WHATNOT_RAFT_SNAPSHOT_ENTRIES      Flag: --raft.snapshotEntries=
  snapshotEntries: 100000

  # The node also writes a snapshot after about this size of entries. Bytes, from 65536 to 1099511627776. 0 means 1/32 of the heap, at most
  # 256 MiB.
  # Default: 0      Variable: WHATNOT_RAFT_SNAPSHOT_BYTES      Flag: --raft.snapshotBytes=
  snapshotBytes: 0

  # The maximum size of the log, approximately. Above it, the leader accepts only requests that free resources or keep sessions alive. This
  # protects the node's memory or disk if snapshots are too slow. The log is in the heap unless it is on disk.
  # Bytes, from 1048576 to 1099511627776, and at least three times snapshotBytes. 0 means 1/8 of the heap, at most 1 GiB.
  # Default: 0      Variable: WHATNOT_RAFT_LOG_BYTES_MAX      Flag: --raft.logBytesMax=
  logBytesMax: 0

  # The nodes compare their states after this number of entries. If a node differs from the majority, because of a bug, bad memory or a wrong
  # upgrade, it stops. The setting must be the same on all nodes, otherwise they compare nothing. A comparison costs each node as much as
  # a snapshot. From 100 to 2147483647.
  # Default: 100000      Variable: WHATNOT_RAFT_DIGEST_ENTRIES      Flag: --raft.digestEntries=
  digestEntries: 100000

# Set this to true if the node joins an existing cluster. Start it with an empty data folder, and a name and endpoints that no member has
# ever had. Under nodes, list this node and at least one member. The node then waits until you add it with whatnot member add. You can leave
# the setting true afterwards. The flag --join is short for --join=true.
# Default: false      Variable: WHATNOT_JOIN      Flag: --join=
join: false

gossip:
  # The endpoints of some other nodes, host:port, separated by commas. The node finds all other nodes through them, and joins their cluster
  # automatically. Under nodes, list only this node. The first seed creates the cluster as soon as there are enough nodes. So list the same
  # first seed on all nodes, also on that node itself, and keep its data folder.
  # Default: empty      Variable: WHATNOT_GOSSIP_SEEDS      Flag: --gossip.seeds=
  seeds: ""

  # The number of voters. The cluster is created when this number of nodes has started. Further nodes are learners, and replace dead voters.
  # The setting must be the same on all nodes. From 1 to 9; use an odd number.
  # Default: 3      Variable: WHATNOT_GOSSIP_VOTERS      Flag: --gossip.voters=
  voters: 3

autopilot:
  # If a voter has not answered the leader for this time, the leader replaces it by a learner that has caught up. It does so only while all other
  # voters answer and have their data. 0 means never, or ten minutes if gossip.seeds is set. Milliseconds, from 0 to 86400000.
  # Default: 0      Variable: WHATNOT_AUTOPILOT_DEAD_AFTER_MILLIS      Flag: --autopilot.deadAfterMillis=
  deadAfterMillis: 0

# The flag --fresh is not a setting. It deletes the node's data, and creates a new cluster. Use it only if you start all nodes of the cluster
# with it. It deletes nothing if the previous start had it too; see docs/servers/operations.md.
