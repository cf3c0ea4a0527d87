# The cluster that each release builds for ReleaseUpgradeIT. Servers and agents both have settings, because releases have
# rendered those in different orders.
apiVersion: davit/v1
kind: Cluster
metadata:
  name: old
spec:
  k3s:
    version: v1.34.1+k3s1
    server:
      disable: [traefik, metrics-server, local-storage]
    agent:
      kubelet-arg: [max-pods=100]
  etcd:
    version: 3.5.16
  network:
    clusterCidrs: [198.19.0.0/17]
    serviceCidrs: [198.19.128.0/17]
  endpoint:
    virtualIp: 198.18.0.100
  hosts:
    - {name: s1, address: 198.18.0.11, roles: [etcd, control-plane]}
    - {name: e1, address: 198.18.0.12, roles: [etcd, load-balancer]}
    - {name: e2, address: 198.18.0.13, roles: [etcd, load-balancer]}
    - {name: w1, address: 198.18.0.14, roles: [worker], labels: {disk: ssd}}
