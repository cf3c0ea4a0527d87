node-label: []
node-taint:
  - "CriticalAddonsOnly=true:NoExecute"
