locals {
  # The load balancer passes TLS through, so only the nodes see clear text.
  ports = merge({ https = { outer = 443, inner = 8080 } }, var.mysql ? { mysql = { outer = 3306, inner = 3306 } } : {})

  client_rules = {
    for pair in setproduct(keys(local.ports), var.allowed_cidrs) :
    join(" ", pair) => merge(local.ports[pair[0]], { cidr = pair[1] })
  }
  peer_rules = {
    peer       = { protocol = "tcp", port = 7950 }
    gossip-tcp = { protocol = "tcp", port = 7946 }
    gossip-udp = { protocol = "udp", port = 7946 }
  }
}

resource "aws_security_group" "this" {
  for_each    = toset(["nodes", "balancer"])
  name_prefix = "${var.name}-${each.key}-"
  vpc_id      = var.vpc_id
  tags        = local.tags
}

resource "aws_vpc_security_group_ingress_rule" "clients_to_balancer" {
  for_each          = local.client_rules
  security_group_id = aws_security_group.this["balancer"].id
  cidr_ipv4         = each.value.cidr
  ip_protocol       = "tcp"
  from_port         = each.value.outer
  to_port           = each.value.outer
}

# Metrics belong to one node, so they cannot be reached through the load balancer.
resource "aws_vpc_security_group_ingress_rule" "clients_to_nodes" {
  for_each          = var.allowed_cidrs
  security_group_id = aws_security_group.this["nodes"].id
  cidr_ipv4         = each.key
  ip_protocol       = "tcp"
  from_port         = 8080
  to_port           = 8080
}

resource "aws_vpc_security_group_egress_rule" "balancer_to_nodes" {
  for_each                     = local.ports
  security_group_id            = aws_security_group.this["balancer"].id
  referenced_security_group_id = aws_security_group.this["nodes"].id
  ip_protocol                  = "tcp"
  from_port                    = each.value.inner
  to_port                      = each.value.inner
}

resource "aws_vpc_security_group_ingress_rule" "balancer_to_nodes" {
  for_each                     = local.ports
  security_group_id            = aws_security_group.this["nodes"].id
  referenced_security_group_id = aws_security_group.this["balancer"].id
  ip_protocol                  = "tcp"
  from_port                    = each.value.inner
  to_port                      = each.value.inner
}

resource "aws_vpc_security_group_ingress_rule" "peers" {
  for_each                     = local.peer_rules
  security_group_id            = aws_security_group.this["nodes"].id
  referenced_security_group_id = aws_security_group.this["nodes"].id
  ip_protocol                  = each.value.protocol
  from_port                    = each.value.port
  to_port                      = each.value.port
}

resource "aws_vpc_security_group_egress_rule" "peers" {
  for_each                     = local.peer_rules
  security_group_id            = aws_security_group.this["nodes"].id
  referenced_security_group_id = aws_security_group.this["nodes"].id
  ip_protocol                  = each.value.protocol
  from_port                    = each.value.port
  to_port                      = each.value.port
}

resource "aws_vpc_security_group_egress_rule" "https" {
  description       = "APIs of AWS, single sign-on and webhooks"
  security_group_id = aws_security_group.this["nodes"].id
  cidr_ipv4         = "0.0.0.0/0"
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
}

resource "aws_vpc_security_group_egress_rule" "other" {
  for_each          = { for port in var.outbound_ports : port => port if port != 443 }
  security_group_id = aws_security_group.this["nodes"].id
  cidr_ipv4         = "0.0.0.0/0"
  ip_protocol       = "tcp"
  from_port         = each.value
  to_port           = each.value
}

# The provider replaces a load balancer that loses a subnet, and the new one has another name.
resource "terraform_data" "balancer_subnets" {
  input = var.subnets

  lifecycle {
    ignore_changes = [input]
  }
}

resource "aws_lb" "clients" {
  name                             = var.name
  load_balancer_type               = "network"
  internal                         = var.public_subnet_ids == null
  subnets                          = coalesce(var.public_subnet_ids, values(merge(terraform_data.balancer_subnets.input, var.subnets)))
  security_groups                  = [aws_security_group.this["balancer"].id]
  enable_cross_zone_load_balancing = true
  tags                             = local.tags
}

resource "aws_lb_target_group" "this" {
  for_each = local.ports
  name     = "${var.name}-${each.key}"
  vpc_id   = var.vpc_id
  protocol = "TCP"
  port     = each.value.inner
  tags     = local.tags

  health_check {
    protocol            = "HTTPS"
    port                = 8080
    path                = "/readyz"
    interval            = 10
    healthy_threshold   = 2
    unhealthy_threshold = 2
  }

  # A stopping node fails the check while it finishes its requests.
  target_health_state {
    enable_unhealthy_connection_termination = false
    unhealthy_draining_interval             = 60
  }
}

resource "aws_lb_target_group_attachment" "this" {
  for_each         = { for pair in setproduct(keys(local.ports), keys(local.nodes)) : join(" ", pair) => pair }
  target_group_arn = aws_lb_target_group.this[each.value[0]].arn
  target_id        = aws_instance.node[each.value[1]].id
}

resource "aws_lb_listener" "this" {
  for_each          = local.ports
  load_balancer_arn = aws_lb.clients.arn
  protocol          = "TCP"
  port              = each.value.outer

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.this[each.key].arn
  }
}
