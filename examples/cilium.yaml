# yaml-language-server: $schema=../docs/davit-v1.schema.json
# Cilium as the Pod network, in place of flannel and kube-proxy.
apiVersion: davit/v1
kind: Cluster
metadata:
  name: cilium
spec:
  k3s:
    version: v1.34.1+k3s1
    server:
      disable-kube-proxy: true  # omit this to keep kube-proxy
  network:
    cni: cilium
  addons:
    # Davit sets the API endpoint, the Pod range, and the operator's tolerations and replicas.
    - name: cilium
      chart: {repo: "https://helm.cilium.io", name: cilium, version: 1.19.4}
      timeout: 10m
  etcd:
    version: 3.6.14
  hosts:
    - {name: s1, address: 198.18.0.11, roles: [etcd, control-plane]}
    - {name: w1, address: 198.18.0.12, roles: [worker]}
    - {name: w2, address: 198.18.0.13, roles: [worker]}
    - {name: w3, address: 198.18.0.14, roles: [worker]}
