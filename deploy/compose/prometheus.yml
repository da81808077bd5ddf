global:
  scrape_interval: 15s
  evaluation_interval: 30s
rule_files: [smeshery.rules.yml]
scrape_configs:
  - job_name: smeshery
    static_configs:
      - targets: ["smeshery:10090"]
        labels: {network: standalone}
