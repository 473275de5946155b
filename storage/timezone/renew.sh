#!/usr/bin/env bash
# Rebuilds zoneinfo.zip and version.txt from a release of the IANA Time Zone Database.
#
#   renew.sh            from the newest tzdata package that apt offers, without installing it
#   renew.sh FILE       from a tzdata.zi, as any system has it in /usr/share/zoneinfo
#   renew.sh --check    changes nothing, but fails if apt offers a newer release
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

input=${1:-}
if [ -z "$input" ] || [ "$input" = --check ]; then
	apt-get -qq -o DPkg::Lock::Timeout=120 update
	(cd "$work" && apt-get -qq -o APT::Sandbox::User=root download tzdata && dpkg -x tzdata_*.deb package)
	input=$work/package/usr/share/zoneinfo/tzdata.zi
fi

have=$(cat "$here/version.txt")
offered=$(sed -n '1s/^# version //p' "$input")
if [ -z "$offered" ]; then
	echo "$input does not begin with its version" >&2
	exit 1
fi
if [[ ! $offered > $have ]]; then
	echo "The archive has tzdata $have, and $offered is not newer."
	exit 0
fi
if [ "${1:-}" = --check ]; then
	echo "The archive has tzdata $have, but $offered is out. Run storage/timezone/renew.sh." >&2
	exit 1
fi

# Several releases of zic lose a zone's last transition in the slim format. Go's mkzip gives the same bytes every time.
PATH=$PATH:/usr/sbin zic -b fat -d "$work/zoneinfo" "$input"
(cd "$work/zoneinfo" && go run "$(go env GOROOT)/lib/time/mkzip.go" "$here/zoneinfo.zip")
echo "$offered" > "$here/version.txt"
echo "Renewed tzdata from $have to $offered. List the changed zones and dates in docs/changelog.md."
