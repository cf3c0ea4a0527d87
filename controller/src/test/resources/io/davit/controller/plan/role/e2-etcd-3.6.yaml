name: "e43c084f4bbb2bf1839dee466d852cb5"
data-dir: "/var/lib/etcd/4y9xbbd8-e43c084f4bbb2bf1839dee466d852cb5"
listen-peer-urls: "https://198.18.0.12:2380"
listen-client-urls: "https://198.18.0.12:2379"
listen-metrics-urls: "http://127.0.0.1:2381"
initial-advertise-peer-urls: "https://198.18.0.12:2380"
advertise-client-urls: "https://198.18.0.12:2379"
initial-cluster: "359d41baf78afe0de1bbe7ae28c0450c=https://198.18.0.11:2380,e43c084f4bbb2bf1839dee466d852cb5=https://198.18.0.12:2380,be6a61aa9a0c6117bd6743e7dc978573=https://198.18.0.13:2380"
initial-cluster-token: "small-4y9xbbd8"
initial-cluster-state: "new"
strict-reconfig-check: true
enable-grpc-gateway: true
feature-gates: "InitialCorruptCheck=true,CompactHashCheck=true"
max-learners: 2
client-transport-security:
  cert-file: "/etc/etcd/pki/server.crt"
  key-file: "/etc/etcd/pki/server.key"
  client-cert-auth: true
  trusted-ca-file: "/etc/etcd/pki/ca.crt"
peer-transport-security:
  cert-file: "/etc/etcd/pki/peer.crt"
  key-file: "/etc/etcd/pki/peer.key"
  client-cert-auth: true
  trusted-ca-file: "/etc/etcd/pki/peer-ca.crt"
