# yaml-language-server: $schema=../docs/davit-v1.schema.json
# One etcd member, one server, and a pool of workers.
# A machine that boots with the pool's token joins as a worker; see docs/pools.md.
apiVersion: davit/v1
kind: Cluster
metadata:
  name: pool
spec:
  k3s:
    version: v1.34.1+k3s1
  etcd:
    version: 3.6.14
  network:
    cni: flannel
    clusterCidrs: [198.19.0.0/17]
    serviceCidrs: [198.19.128.0/17]
  pools:
    - {name: web, role: worker, max: 50, labels: {tier: web}}
  hosts:
    - {name: e1, address: 198.18.0.11, roles: [etcd]}
    - {name: s1, address: 198.18.0.12, roles: [control-plane]}
