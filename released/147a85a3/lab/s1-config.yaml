disable:
  - "traefik"
  - "metrics-server"
  - "local-storage"
kubelet-arg:
  - "max-pods=100"
token-file: "/etc/rancher/k3s/token"
agent-token-file: "/etc/rancher/k3s/agent-token"
datastore-endpoint: "https://198.18.0.12:2379,https://198.18.0.13:2379,https://198.18.0.11:2379"
datastore-cafile: "/etc/rancher/k3s/etcd/ca.crt"
datastore-certfile: "/etc/rancher/k3s/etcd/client.crt"
datastore-keyfile: "/etc/rancher/k3s/etcd/client.key"
tls-san:
  - "198.18.0.100"
  - "198.18.0.11"
node-name: "s1"
node-ip: "198.18.0.11"
cluster-cidr: "198.19.0.0/17"
service-cidr: "198.19.128.0/17"
cluster-dns: "198.19.128.10"
flannel-backend: "vxlan"
flannel-iface: "eth0"
secrets-encryption: true
write-kubeconfig-mode: "0600"
