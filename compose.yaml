# A whole Spacemesh network in one container, with Prometheus and Grafana. See docs/tutorials/docker.md.
#
# None of the ports asks its readers for a password, so all are published only on 127.0.0.1.
name: smeshery

services:
  smeshery:
    image: ${NETWORK_IMAGE:-smeshery}
    # No registry has this image. Compose builds it if it is missing, and again with --build.
    pull_policy: never
    build:
      context: .
      args: [BASE_IMAGE, GO_IMAGE]
    ports:
      - 127.0.0.1:${CONSOLE_PORT:-10088}:10088
      - 127.0.0.1:${API_PORT:-10092}:10092
    volumes:
      - network:/data
    # A stop takes a few seconds, but on a busy machine it can exceed Docker's default of ten.
    stop_grace_period: 30s
    # The node also exits without an error, to be started again for a recovery.
    restart: unless-stopped

  prometheus:
    image: ${PROMETHEUS_IMAGE:-docker.io/prom/prometheus:v3.5.0}
    command:
      - --config.file=/etc/smeshery/prometheus.yml
      - --storage.tsdb.path=/prometheus
    ports:
      - 127.0.0.1:${PROMETHEUS_PORT:-9090}:9090
    # With the option z, a machine with SELinux lets the container read the files.
    volumes:
      - prometheus:/prometheus
      - ./deploy/compose/prometheus.yml:/etc/smeshery/prometheus.yml:ro,z
      - ./deploy/monitoring/rules/smeshery.rules.yml:/etc/smeshery/smeshery.rules.yml:ro,z
    restart: unless-stopped

  grafana:
    image: ${GRAFANA_IMAGE:-docker.io/grafana/grafana:12.1.0}
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/overview.json
    ports:
      - 127.0.0.1:${GRAFANA_PORT:-3000}:3000
    volumes:
      - ./deploy/compose/grafana-datasource.yaml:/etc/grafana/provisioning/datasources/smeshery.yaml:ro,z
      - ./deploy/compose/grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/smeshery.yaml:ro,z
      - ./deploy/monitoring/dashboards:/dashboards:ro,z
    restart: unless-stopped

volumes:
  network:
  prometheus:
