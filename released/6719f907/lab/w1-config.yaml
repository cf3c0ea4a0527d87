kubelet-arg:
  - "max-pods=100"
server: "https://198.18.0.100:6443"
token-file: "/etc/rancher/k3s/token"
node-name: "w1"
node-ip: "198.18.0.14"
