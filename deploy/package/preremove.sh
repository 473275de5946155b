#!/bin/sh
set -e

# It also runs for an upgrade. For a removal, dpkg passes "remove", and rpm the number of versions that remain.
case $1 in
remove | 0)
	if [ -d /run/systemd/system ]; then
		systemctl disable --now assay || true
	fi
	;;
esac
