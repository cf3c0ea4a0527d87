# Prometheus for a Davit controller; docs/metrics.md says where its files come from.
global:
  scrape_interval: 15s
  scrape_timeout: 10s
  evaluation_interval: 15s

rule_files:
  - davit-alerts.yml

scrape_configs:
  # The controller and its clusters as a whole.
  - job_name: davit
    scheme: https
    authorization:
      credentials_file: /etc/prometheus/davit.token
    tls_config:
      ca_file: /etc/prometheus/davit-ca.crt
      server_name: controller.example.test
    static_configs:
      - targets: ["127.0.0.1:7446"]

  # Each host has its own page; an offline host answers 503, and its up metric is 0.
  - job_name: davit-hosts
    scheme: https
    honor_labels: true
    authorization:
      credentials_file: /etc/prometheus/davit.token
    tls_config:
      ca_file: /etc/prometheus/davit-ca.crt
      server_name: controller.example.test
    http_sd_configs:
      - url: https://127.0.0.1:7446/sd
        refresh_interval: 15s
        # Prometheus 2.42 sets no type of its own here, and sends a header without it
        authorization:
          type: Bearer
          credentials_file: /etc/prometheus/davit.token
        tls_config:
          ca_file: /etc/prometheus/davit-ca.crt
          server_name: controller.example.test
