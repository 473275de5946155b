output "url" {
  description = "The value for ASSAY_URL."
  value       = "https://${local.host}"
}

output "load_balancer" {
  description = "The load balancer's DNS name."
  value       = aws_lb.clients.dns_name
}

output "nodes" {
  description = "The instance, the private address, the volume and the zone of each storage node."
  value = {
    for id, nic in aws_network_interface.node :
    id => { instance = aws_instance.node[id].id, address = nic.private_ip, volume = aws_ebs_volume.data[id].id, zone = local.nodes[id] }
  }
}

output "certificate_names" {
  description = "The arguments for `assay cert new`."
  value = join(" ", concat(
    [for id, nic in aws_network_interface.node : "${id}=${local.host},${nic.private_ip},localhost"],
    [for id in local.query_nodes : "${id}=localhost"],
  ))
}

output "secrets" {
  description = "Where to upload the nodes' certificate directories, the file `token`, and your own files under `shared/`."
  value       = "s3://${local.setup}/secrets"
}

output "mirror" {
  description = "The mirror, as `assay restore` takes it."
  value       = local.mirror
}

output "inbox" {
  description = "The location for `assay inbox add`."
  value       = local.inbox
}

output "hospital_roles" {
  description = "The role that each hospital assumes to deliver."
  value       = { for source, role in aws_iam_role.hospital : source => role.arn }
}

output "query_group" {
  description = "The name of the query nodes' Auto Scaling group."
  value       = aws_autoscaling_group.query.name
}

output "security_group" {
  description = "The nodes' security group, for rules of your own."
  value       = aws_security_group.this["nodes"].id
}

output "machine_roles" {
  description = "The name and the ARN of each machine's role, to let it use other buckets for exports or attached tables."
  value       = { for id, role in aws_iam_role.machine : id => { name = role.name, arn = role.arn } }
}

output "bucket_key" {
  description = "The ARN of the buckets' key. Other engines need kms:Decrypt on it to read the mirror."
  value       = aws_kms_key.buckets.arn
}
