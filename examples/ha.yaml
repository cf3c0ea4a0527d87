# yaml-language-server: $schema=../docs/davit-v1.schema.json
# Highly available: three etcd members, two of them load balancers with a virtual IP, three servers, two workers.
# If any one host fails, the API stays available at https://198.18.0.100:6443.
apiVersion: davit/v1
kind: Cluster
metadata:
  name: ha
spec:
  k3s:
    version: v1.34.1+k3s1
  etcd:
    version: 3.6.14
  network:
    cni: flannel
    clusterCidrs: [198.19.0.0/17]
    serviceCidrs: [198.19.128.0/17]
  endpoint:
    virtualIp: 198.18.0.100
  hosts:
    - {name: e1, address: 198.18.0.11, roles: [etcd, load-balancer]}
    - {name: e2, address: 198.18.0.12, roles: [etcd, load-balancer]}
    - {name: e3, address: 198.18.0.13, roles: [etcd]}
    - {name: s1, address: 198.18.0.14, roles: [control-plane]}
    - {name: s2, address: 198.18.0.15, roles: [control-plane]}
    - {name: s3, address: 198.18.0.16, roles: [control-plane]}
    - {name: w1, address: 198.18.0.17, roles: [worker], labels: {disk: ssd}}
    - {name: w2, address: 198.18.0.18, roles: [worker]}
