# yaml-language-server: $schema=../docs/davit-v1.schema.json
# All roles on one machine.
# The K3s server uses port 6443, so the load balancer listens on port 8443.
apiVersion: davit/v1
kind: Cluster
metadata:
  name: one
spec:
  k3s:
    version: v1.34.1+k3s1
  etcd:
    version: 3.6.14
  network:
    cni: flannel
    clusterCidrs: [198.19.0.0/17]
    serviceCidrs: [198.19.128.0/17]
  hosts:
    - {name: h1, address: 198.18.0.11, roles: [etcd, load-balancer, control-plane, worker]}
