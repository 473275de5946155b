#!/bin/sh
# Even a purge leaves the data, the certificates and the user who owns them.
set -e

if [ -d /run/systemd/system ]; then
	systemctl daemon-reload || true
fi
case $1 in
remove | 0) echo "The data in /var/lib/assay is kept." ;;
esac
