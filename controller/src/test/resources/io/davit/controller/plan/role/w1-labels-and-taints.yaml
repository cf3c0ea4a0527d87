node-label:
  - "disk=ssd"
node-taint: []
