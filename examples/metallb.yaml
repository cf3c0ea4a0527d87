# yaml-language-server: $schema=../docs/davit-v1.schema.json
# MetalLB in place of the K3s ServiceLB. Replace the range with free addresses of your network.
apiVersion: davit/v1
kind: Cluster
metadata:
  name: metallb
spec:
  k3s:
    version: v1.34.1+k3s1
    server:
      disable: [servicelb]
  addons:
    - name: metallb
      namespace: metallb-system
      chart: {repo: "https://metallb.github.io/metallb", name: metallb, version: 0.15.2}
    - name: metallb-addresses
      namespace: metallb-system
      manifest: |
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: default}
        spec:
          addresses: [198.18.0.200-198.18.0.220]
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: default}
        spec:
          ipAddressPools: [default]
  etcd:
    version: 3.6.14
  hosts:
    - {name: s1, address: 198.18.0.11, roles: [etcd, control-plane]}
    - {name: w1, address: 198.18.0.12, roles: [worker]}
    - {name: w2, address: 198.18.0.13, roles: [worker]}
    - {name: w3, address: 198.18.0.14, roles: [worker]}
