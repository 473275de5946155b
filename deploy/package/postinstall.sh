#!/bin/sh
# The service is neither started nor restarted. A first start decides between a single node and a cluster, and the
# nodes of a cluster must restart one at a time.
set -e

getent group assay > /dev/null || groupadd --system assay
getent passwd assay > /dev/null ||
	useradd --system --gid assay --home-dir /var/lib/assay --no-create-home --shell /usr/sbin/nologin assay

[ -e /var/lib/assay ] || install -d -m 0750 -o assay -g assay /var/lib/assay
# Files that are copied here get the group, so the service can read them.
[ -e /etc/assay/certs ] || install -d -m 2750 -o root -g assay /etc/assay/certs

if [ -d /run/systemd/system ]; then
	systemctl daemon-reload || true
	if systemctl is-active --quiet assay; then
		echo "Assay still runs the previous version. Restart one node at a time: systemctl restart assay"
		exit 0
	fi
fi
echo "Review /etc/assay/assay.toml, then start Assay: systemctl enable --now assay"
echo "To read the manual first, run: assay docs. A running node serves it at /docs."
