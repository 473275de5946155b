# One node for a first try, at https://localhost:8080. docs/install.md has the steps.
name: assay

x-assay: &assay
  image: assay:${ASSAY_VERSION:?set it to the tag that docker load printed}
  pull_policy: never # the image is not in a registry, where somebody else could own its name
  volumes: [assay:/var/lib/assay]
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]

services:
  # A published port is not the container's loopback, so the node needs TLS and authentication.
  certificates:
    <<: *assay
    command: [cert, new, --if-missing, --out, /var/lib/assay/certs, "n1=localhost,127.0.0.1,assay"]
    network_mode: none

  assay:
    <<: *assay
    command: [serve]
    depends_on:
      certificates: {condition: service_completed_successfully}
    environment:
      ASSAY_DATA: /var/lib/assay/data
      ASSAY_HTTP: 0.0.0.0:8080
      ASSAY_MYSQL: 0.0.0.0:3306
      ASSAY_PUBLIC_URL: https://localhost:8080
      ASSAY_AUTH: required
      ASSAY_TLS_CERT: /var/lib/assay/certs/n1/node.crt
      ASSAY_TLS_KEY: /var/lib/assay/certs/n1/node.key
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:3306:3306"]
    stop_grace_period: 90s
    restart: unless-stopped

volumes:
  assay:
