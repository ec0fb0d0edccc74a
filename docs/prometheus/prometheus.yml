# Scrapes three Ringo nodes and loads the alert rules next to this file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: ringo
    static_configs:
      - targets: ["127.0.0.1:15000", "127.0.0.1:15001", "127.0.0.1:15002"]
