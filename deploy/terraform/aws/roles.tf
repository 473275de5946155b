locals {
  arn = { for name, bucket in aws_s3_bucket.this : name => bucket.arn }

  use_key = {
    Effect    = "Allow"
    Action    = ["kms:Decrypt", "kms:GenerateDataKey"]
    Resource  = [aws_kms_key.buckets.arn]
    Condition = { StringEquals = { "kms:ViaService" = "s3.${local.region}.amazonaws.com" } }
  }

  # No node can delete an old version, so none can destroy the mirror for good.
  every_node = [
    local.use_key,
    {
      Effect   = "Allow"
      Action   = ["s3:ListBucket", "s3:ListBucketVersions", "s3:GetBucketVersioning"]
      Resource = [local.arn.mirror]
    },
    {
      Effect   = "Allow"
      Action   = ["s3:GetObject", "s3:GetObjectVersion", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
      Resource = ["${local.arn.mirror}/assay/*"]
    },
    {
      Effect   = "Allow"
      Action   = ["s3:GetObject"]
      Resource = ["${local.arn.setup}/install/*", "${local.arn.setup}/secrets/token", "${local.arn.setup}/secrets/shared/*"]
    },
    {
      Effect    = "Allow"
      Action    = ["s3:ListBucket"]
      Resource  = [local.arn.setup]
      Condition = { StringLike = { "s3:prefix" = "secrets/shared/*" } }
    },
    # Shells through Session Manager. AWS's managed policy for it would also let a node read every parameter.
    {
      Effect = "Allow"
      Action = [
        "ssm:UpdateInstanceInformation", "ssmmessages:CreateControlChannel", "ssmmessages:CreateDataChannel",
        "ssmmessages:OpenControlChannel", "ssmmessages:OpenDataChannel",
      ]
      Resource = ["*"]
    },
  ]

  storage_statements = { for node in keys(local.nodes) : node => [
    { Effect = "Allow", Action = ["s3:GetObject"], Resource = ["${local.arn.setup}/secrets/${node}/*"] },
    { Effect = "Allow", Action = ["s3:ListBucket"], Resource = [local.arn.inbox] },
    { Effect = "Allow", Action = ["s3:GetObject"], Resource = ["${local.arn.inbox}/*"] },
  ] }

  # A query machine claims an ID that no living machine has: see assay-setup.sh.
  query_statements = [
    { Effect = "Allow", Action = ["s3:GetObject"], Resource = ["${local.arn.setup}/secrets/q*"] },
    { Effect = "Allow", Action = ["s3:GetObject", "s3:PutObject"], Resource = ["${local.arn.setup}/claims/*"] },
    { Effect = "Allow", Action = ["ec2:DescribeInstances"], Resource = ["*"] },
  ]
}

resource "aws_iam_role" "machine" {
  for_each    = toset(concat(keys(local.nodes), ["query"]))
  name_prefix = "${var.name}-${each.key}-"
  tags        = local.tags
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRole"
      Principal = { Service = "ec2.${data.aws_partition.current.dns_suffix}" }
    }]
  })
}

resource "aws_iam_role_policy" "machine" {
  for_each = aws_iam_role.machine
  name     = "assay"
  role     = each.value.id
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = concat(local.every_node, try(local.storage_statements[each.key], local.query_statements))
  })
}

resource "aws_iam_instance_profile" "machine" {
  for_each    = aws_iam_role.machine
  name_prefix = "${var.name}-${each.key}-"
  role        = each.value.name
  tags        = local.tags
}

resource "aws_iam_role" "hospital" {
  for_each = var.hospitals
  name     = "${var.name}-hospital-${each.key}"
  tags     = local.tags
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { AWS = each.value } }]
  })
}

# A hospital writes to its own folder and reads nothing. Uploads in parts need kms:Decrypt.
resource "aws_iam_role_policy" "hospital" {
  for_each = aws_iam_role.hospital
  name     = "deliver"
  role     = each.value.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      local.use_key,
      {
        Effect   = "Allow"
        Action   = ["s3:PutObject", "s3:AbortMultipartUpload"]
        Resource = ["${local.arn.inbox}/${each.key}/*"]
      },
    ]
  })
}
