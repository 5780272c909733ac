# The settings of this node: the flags of 'mandate server --help', without their first dashes.
# As it is, this is a cluster of one that only this machine can reach.
# A setting that begins with default- counts only if no flag, variable or other line has that setting.

default-data-dir: /var/lib/mandate/data

# History counts towards the space quota.
default-auto-compaction-retention: 1h

# For a cluster of three, set these on each member BEFORE its first start.
#name: n1
#listen-client-urls: http://10.0.0.1:2379,http://127.0.0.1:2379
#advertise-client-urls: http://10.0.0.1:2379
#listen-peer-urls: http://10.0.0.1:2380
#initial-cluster: n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380

# Without TLS or users a node serves everybody who reaches it. For TLS, write https:// above.
# Give keys the owner root:mandate and the mode 640.
#cert-file: /etc/mandate/node.pem
#key-file: /etc/mandate/node.key
#trusted-ca-file: /etc/mandate/ca.pem
#client-cert-auth: true
#peer-cert-file: /etc/mandate/peer.pem
#peer-key-file: /etc/mandate/peer.key
#peer-trusted-ca-file: /etc/mandate/peer-ca.pem
