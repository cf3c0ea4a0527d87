mirrors:
  "*":
    endpoint:
      - "https://mirror.example.test:5000"
  "docker.io":
    endpoint:
      - "https://mirror.example.test:5000"
    rewrite:
      "^library/(.*)": "hub/$1"
configs:
  "mirror.example.test:5000":
    tls:
      ca_file: "/etc/ssl/mirror.pem"
      insecure_skip_verify: false
  "private.example.test":
    tls:
      cert_file: "/etc/ssl/node.pem"
      key_file: "/etc/ssl/node.key"
      insecure_skip_verify: true
