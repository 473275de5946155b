#!/bin/sh
# rolling-restart.sh HOST...: restart nodes one at a time, waiting for the cluster to be healthy in between.
# Set ASSAY_URL and ASSAY_TOKEN as for any client command. WAIT is the timeout per node (15m). RESTART is the command
# to run on each host over ssh.
set -eu

: "${ASSAY_URL:?set it to the addresses of the nodes, with commas between them}"
: "${WAIT:=15m}" "${RESTART:=sudo systemctl restart assay}"
[ $# -gt 0 ] || { echo "usage: $0 HOST..." >&2; exit 2; }

healthy() {
	assay cluster status --wait "$WAIT" >/dev/null || { echo "$0: not healthy within $WAIT, stopping here: see assay cluster status" >&2; exit 1; }
}

healthy
for host in "$@"; do
	echo "restarting $host"
	ssh "$host" "$RESTART"
	healthy
done
assay cluster status
