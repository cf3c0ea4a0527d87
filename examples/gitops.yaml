# yaml-language-server: $schema=../docs/davit-v1.schema.json
# Installs Flux once and points it at a Git repository. Replace the URL and the path.
apiVersion: davit/v1
kind: Cluster
metadata:
  name: gitops
spec:
  k3s:
    version: v1.34.1+k3s1
  addons:
    - name: flux
      namespace: flux-system
      chart: {name: "oci://ghcr.io/fluxcd-community/charts/flux2", version: 2.16.4}
      once: true
    - name: flux-sync
      namespace: flux-system
      once: true
      manifest: |
        apiVersion: source.toolkit.fluxcd.io/v1
        kind: GitRepository
        metadata: {name: fleet}
        spec:
          url: https://git.example.test/platform/fleet.git
          ref: {branch: main}
          interval: 1m
        ---
        apiVersion: kustomize.toolkit.fluxcd.io/v1
        kind: Kustomization
        metadata: {name: fleet}
        spec:
          sourceRef: {kind: GitRepository, name: fleet}
          path: ./clusters/gitops
          prune: true
          interval: 10m
  etcd:
    version: 3.6.14
  hosts:
    - {name: s1, address: 198.18.0.11, roles: [etcd, control-plane]}
    - {name: w1, address: 198.18.0.12, roles: [worker]}
    - {name: w2, address: 198.18.0.13, roles: [worker]}
    - {name: w3, address: 198.18.0.14, roles: [worker]}
