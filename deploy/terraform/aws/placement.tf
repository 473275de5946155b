# Which node is in which zone. A volume cannot move, so a node that changes its zone starts empty and refills from the
# others. The resources here exist only in the state, where they remember what a plan must compare with.

resource "terraform_data" "first_zones" {
  input = keys(var.subnets)

  lifecycle {
    ignore_changes = [input]
  }
}

locals {
  # If zones a, b, c become b, c, d, then a is vacated and d is added: n1 goes to d, and n2 and n3 stay.
  first_zones = slice(terraform_data.first_zones.input, 0, 3)
  vacated     = [for zone in local.first_zones : zone if !contains(keys(var.subnets), zone)]
  added       = [for zone in keys(var.subnets) : zone if !contains(local.first_zones, zone)]

  nodes = var.nodes != null ? var.nodes : {
    for i in range(3) : "n${i + 1}" => try(local.added[index(local.vacated, local.first_zones[i])], local.first_zones[i])
  }
  moving = [
    for id, since in terraform_data.in_zone_since : id
    if since.input == plantimestamp() && terraform_data.keep_node[id].input != plantimestamp()
  ]
}

# It refuses a plan that drops a node with its volume. On the volume itself, that would also forbid a change of zone.
resource "terraform_data" "keep_node" {
  for_each = local.nodes
  input    = plantimestamp()

  lifecycle {
    ignore_changes  = [input]
    prevent_destroy = true
  }
}

resource "terraform_data" "in_zone_since" {
  for_each         = local.nodes
  triggers_replace = each.value
  input            = plantimestamp()

  lifecycle {
    ignore_changes = [input]
  }
}

resource "terraform_data" "one_move_at_a_time" {
  lifecycle {
    precondition {
      condition     = length(local.moving) < 2
      error_message = "This would empty the volumes of ${join(" and ", local.moving)} at once. Move one node, and wait until the cluster is healthy. The variable nodes gives each node its zone."
    }
  }
}
