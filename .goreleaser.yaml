# make snapshot and make release run this, and set its variables. See docs/development/releasing.md.
version: 2
project_name: smeshery
dist: .build/dist

snapshot:
  version_template: "{{ .Env.NEXT }}-snapshot"

before:
  hooks:
    - deploy/release/charts build {{ .Version }}
    - deploy/release/images build {{ .Version }}

# The program loads RandomX and OpenCL while it runs. It needs cgo for that, but neither library when it is built.
# The compiler's name is a key of Go's cache. With the name that make build uses, the program is only linked.
builds:
  - &build
    id: amd64
    main: ./cmd/smeshery
    targets: [linux_amd64_v1]
    env: [CGO_ENABLED=1, 'CC={{ if ne .Runtime.Goarch "amd64" }}x86_64-linux-gnu-{{ end }}gcc']
    skip: '{{ not (contains .Env.ARCHES "amd64") }}'
    flags: [-trimpath]
    ldflags: ["-s {{ .Env.GO_LDFLAGS }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"
  - <<: *build
    id: arm64
    targets: [linux_arm64_v8.0]
    env: [CGO_ENABLED=1, 'CC={{ if ne .Runtime.Goarch "arm64" }}aarch64-linux-gnu-{{ end }}gcc']
    skip: '{{ not (contains .Env.ARCHES "arm64") }}'
  # The plugin for kubectl runs on workstations.
  - &plugin
    id: plugin-amd64
    main: ./cmd/kubectl-smeshery
    binary: kubectl-smeshery
    targets: [linux_amd64_v1]
    env: [CGO_ENABLED=0]
    skip: '{{ not (contains .Env.ARCHES "amd64") }}'
    flags: [-trimpath]
    ldflags: [-s]
    mod_timestamp: "{{ .CommitTimestamp }}"
  - <<: *plugin
    id: plugin-arm64
    targets: [linux_arm64_v8.0, darwin_arm64_v8.0]
    skip: '{{ not (contains .Env.ARCHES "arm64") }}'

archives:
  - id: plugin
    ids: [plugin-amd64, plugin-arm64]
    formats: [tar.gz]
    name_template: "kubectl-smeshery_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    builds_info: {owner: root, group: root}
    files: [LICENSE]
  - ids: [amd64, arm64]
    formats: [tar.gz]
    wrap_in_directory: true
    builds_info: {owner: root, group: root}
    files:
      - LICENSE
      - README.md
      - CHANGELOG*
      - {src: "deploy/release/debian/*.service", strip_parent: true}
      - {src: deploy/release/debian/nvidia-devices, strip_parent: true}

nfpms:
  - ids: [amd64, arm64]
    formats: [deb]
    description: |-
      Spacemesh full node for thousands of identities
      It runs as one process with a private PostgreSQL, or as a cluster of services.
    homepage: https://github.com/smeshery/smeshery
    maintainer: The Smeshery Authors <smeshery@users.noreply.github.com>
    license: MIT
    section: net
    mtime: "{{ .CommitDate }}"
    dependencies: [adduser, ca-certificates, libc6 (>= 2.34), librandomx0]
    # Post-workers and services with an external database need no server.
    recommends: [postgresql (>= 15)]
    suggests: [ocl-icd-libopencl1]
    contents:
      - {src: deploy/release/debian/smeshery.service, dst: /lib/systemd/system/smeshery.service, file_info: {mode: 0644}}
      - {src: deploy/release/debian/default, dst: /etc/default/smeshery, type: config|noreplace, file_info: {mode: 0644}}
      - {src: deploy/release/debian/smeshery-storage-worker.service, dst: /lib/systemd/system/smeshery-storage-worker.service, file_info: {mode: 0644}}
      - {src: deploy/release/debian/default-storage-worker, dst: /etc/default/smeshery-storage-worker, type: config|noreplace, file_info: {mode: 0600}}
      - {src: deploy/release/debian/smeshery-gpu-worker.service, dst: /lib/systemd/system/smeshery-gpu-worker.service, file_info: {mode: 0644}}
      - {src: deploy/release/debian/default-gpu-worker, dst: /etc/default/smeshery-gpu-worker, type: config|noreplace, file_info: {mode: 0600}}
      - {src: deploy/release/debian/nvidia-devices, dst: /usr/libexec/smeshery/nvidia-devices, file_info: {mode: 0755}}
      - {dst: /etc/smeshery, type: dir, file_info: {mode: 0755}}
      - {src: LICENSE, dst: /usr/share/doc/smeshery/copyright, file_info: {mode: 0644}}
    scripts:
      postinstall: deploy/release/debian/postinst
      preremove: deploy/release/debian/prerm
      postremove: deploy/release/debian/postrm

checksum:
  name_template: checksums.txt
  extra_files: &charts
    - glob: .build/charts/*.tgz

publishers:
  # A publisher runs for each artifact. This one selects only the file of checksums, and so runs once.
  - name: images
    ids: [none]
    checksum: true
    cmd: deploy/release/images push {{ .Version }}
    env: ["REGISTRY={{ .Env.REGISTRY }}", "ARCHES={{ .Env.ARCHES }}"]
  - name: charts
    ids: [none]
    checksum: true
    cmd: deploy/release/charts push {{ .Version }}
    env: ["REGISTRY={{ .Env.REGISTRY }}"]

release:
  github: {owner: smeshery, name: smeshery}
  # A maintainer reads it, and publishes it.
  draft: true
  extra_files: *charts
