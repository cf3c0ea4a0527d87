# yaml-language-server: $schema=../docs/davit-v1.schema.json
# Replicated volumes with Longhorn.
# Every worker needs the package open-iscsi, and nfs-common for ReadWriteMany volumes.
apiVersion: davit/v1
kind: Cluster
metadata:
  name: longhorn
spec:
  k3s:
    version: v1.34.1+k3s1
    server:
      disable: [local-storage]  # leaves Longhorn as the only default StorageClass
  addons:
    - name: longhorn
      namespace: longhorn-system
      chart: {repo: "https://charts.longhorn.io", name: longhorn, version: 1.10.1}
      timeout: 15m
      values:
        persistence: {defaultClassReplicaCount: 3}
  etcd:
    version: 3.6.14
  hosts:
    - {name: s1, address: 198.18.0.11, roles: [etcd, control-plane]}
    - {name: w1, address: 198.18.0.12, roles: [worker]}
    - {name: w2, address: 198.18.0.13, roles: [worker]}
    - {name: w3, address: 198.18.0.14, roles: [worker]}
