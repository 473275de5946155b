# An example. docs/monitoring.md says how to create the token.
rule_files: [alerts.yml]

scrape_configs:
  - job_name: assay
    scrape_interval: 30s
    scheme: https
    authorization: {credentials_file: assay.token}
    tls_config: {ca_file: ca.crt}
    # For the Helm chart, name the pods: assay-0.assay-peers.NAMESPACE.svc.cluster.local:8080 and so on.
    # If you add query nodes that get switched off, discover them, or AssayNodeUnreachable fires for each.
    static_configs:
      - targets: ["10.0.0.1:8080", "10.0.0.2:8080", "10.0.0.3:8080"]
        labels: {cluster: production}
