# The deb and the rpm. cmd/release runs nfpm in a directory with the files of the Linux archive, and with this folder.
name: assay
version: ${VERSION}
arch: ${GOARCH}
platform: linux
section: database
priority: optional
maintainer: The Assay project
homepage: https://github.com/assaydb/assay
license: Apache-2.0
description: |-
  Columnar storage and query cluster for medical test results
  Hospitals upload CSV files over HTTP, and analysts query them with SQL.
  This package holds the server and its command-line client.
  To read the manual, run "assay docs".

rpm:
  buildhost: localhost # the default is the machine's name
overrides:
  deb:
    depends: [passwd]
  rpm:
    depends: [/usr/sbin/useradd]

# /var/lib/assay is not listed, so that no package manager ever removes it. Modes are, or they would follow the umask.
contents:
  - {src: assay, dst: /usr/bin/assay, file_info: {mode: 0755}}
  - {src: deploy/assay.service, dst: /usr/lib/systemd/system/assay.service, file_info: {mode: 0644}}
  - {dst: /etc/assay, type: dir, file_info: {mode: 0755}}
  - {src: package/assay.toml, dst: /etc/assay/assay.toml, type: config|noreplace, file_info: {mode: 0644}}

  - {src: completions/assay.bash, dst: /usr/share/bash-completion/completions/assay, file_info: {mode: 0644}}
  - {src: completions/assay.fish, dst: /usr/share/fish/vendor_completions.d/assay.fish, file_info: {mode: 0644}}
  - {src: completions/_assay, dst: /usr/share/zsh/vendor-completions/_assay, packager: deb, file_info: {mode: 0644}}
  - {src: completions/_assay, dst: /usr/share/zsh/site-functions/_assay, packager: rpm, file_info: {mode: 0644}}

  - {dst: /usr/share/assay, type: dir, file_info: {mode: 0755}}
  - {src: deploy/assay.toml, dst: /usr/share/assay/cluster.toml, file_info: {mode: 0644}}
  - {src: deploy/rolling-restart.sh, dst: /usr/share/assay/rolling-restart.sh, file_info: {mode: 0755}}
  - {src: deploy/monitoring/alerts.yml, dst: /usr/share/assay/alerts.yml, file_info: {mode: 0644}}
  - {src: deploy/monitoring/dashboard.json, dst: /usr/share/assay/dashboard.json, file_info: {mode: 0644}}
  - {src: deploy/monitoring/prometheus.yml, dst: /usr/share/assay/prometheus.yml, file_info: {mode: 0644}}
  - {src: NOTICES, dst: /usr/share/assay/NOTICES, file_info: {mode: 0644}}
  - {src: sbom.cdx.json, dst: /usr/share/assay/sbom.cdx.json, file_info: {mode: 0644}}
  - {src: manual/, dst: /usr/share/doc/assay, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/doc/assay/copyright, packager: deb, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/licenses/assay/LICENSE, packager: rpm, type: license, file_info: {mode: 0644}}

scripts:
  postinstall: package/postinstall.sh
  preremove: package/preremove.sh
  postremove: package/postremove.sh
