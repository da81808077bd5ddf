apiVersion: 1
providers:
  - name: smeshery
    type: file
    options: {path: /dashboards}
