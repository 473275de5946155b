# Assay on AWS: three or more storage nodes, behind a load balancer. docs/install.md has the steps.
#
# No secret passes through this module or its state. You upload the certificates and the token to the setup bucket,
# and each machine fetches its own with its role.

terraform {
  required_version = ">= 1.9"
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.46"
    }
  }
}

data "aws_region" "current" {}

data "aws_partition" "current" {}

# Direct reads need Linux 6.5. Machines that exist keep their image: see ignore_changes in machines.tf.
data "aws_ami" "amazon_linux" {
  count       = var.ami == null ? 1 : 0
  most_recent = true
  owners      = ["amazon"]

  filter {
    name   = "name"
    values = ["al2023-ami-2023.*-kernel-6.12-${var.architecture == "arm64" ? "arm64" : "x86_64"}"]
  }
}

locals {
  query_nodes = [for i in range(var.query_nodes.max) : "q${i + 1}"]

  region        = data.aws_region.current.region
  ami           = coalesce(var.ami, one(data.aws_ami.amazon_linux[*].id))
  instance_type = coalesce(var.instance_type, var.architecture == "arm64" ? "m7g.xlarge" : "m7i.xlarge")
  host          = coalesce(var.domain, aws_lb.clients.dns_name)
  tags          = merge(var.tags, { "assay:cluster" = var.name })

  mirror = "s3://${aws_s3_bucket.this["mirror"].bucket}/assay?region=${local.region}"
  inbox  = "s3://${aws_s3_bucket.this["inbox"].bucket}?region=${local.region}"
  setup  = aws_s3_bucket.this["setup"].bucket

  settings = merge(
    {
      data        = "/var/lib/assay/data"
      certs       = "/etc/assay/certs"
      peer        = "0.0.0.0:7950"
      gossip      = "0.0.0.0:7946"
      join        = [for nic in aws_network_interface.node : "${nic.private_ip}:7946"]
      expect      = length(local.nodes)
      drain_delay = "25s" # the load balancer needs two checks, ten seconds apart
      http        = "0.0.0.0:8080"
      public_url  = "https://${local.host}"
      tls_cert    = "/etc/assay/certs/node.crt"
      tls_key     = "/etc/assay/certs/node.key"
      token_file  = "/etc/assay/certs/token"
      mirror      = local.mirror
      inbox_roots = [local.inbox]
    },
    var.mysql ? { mysql = "0.0.0.0:3306" } : {},
    var.settings,
  )
}

resource "aws_s3_object" "settings" {
  bucket = local.setup
  key    = "install/assay.toml"
  # JSON's strings, whole numbers and lists are valid TOML.
  content = join("", [for key, value in local.settings : "${replace(key, "-", "_")} = ${jsonencode(value)}\n" if value != null])

  depends_on = [aws_s3_bucket_server_side_encryption_configuration.this]
}

resource "aws_s3_object" "install" {
  for_each    = { "assay.rpm" = var.package, "assay-setup" = "${path.module}/assay-setup.sh" }
  bucket      = local.setup
  key         = "install/${each.key}"
  source      = each.value
  source_hash = filesha256(each.value)

  depends_on = [aws_s3_bucket_server_side_encryption_configuration.this]
}
