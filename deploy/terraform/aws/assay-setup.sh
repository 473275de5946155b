#!/bin/bash
# assay-setup          installs the package and the settings from the setup bucket, and restarts the node
# assay-setup secrets  only fetches the certificates, the token and secrets/shared/; a timer does so every ten minutes
# assay-setup empty    stops the node, and sets its data directory aside
# assay-setup restore  restores the mirror into the emptied node; further arguments go to assay restore
#
# /etc/assay-machine gives BUCKET, and either NODE, ZONE and DISK, or QUERY_IDS and CACHE_SIZE. Repeating is harmless.
set -euo pipefail

fetch() { aws s3 cp --only-show-errors "s3://$BUCKET/$1" "$2"; }

# await WHAT COMMAND... repeats a command until it succeeds. There, bash ignores set -e, so it checks its own steps.
await() {
	until "${@:2}"; do
		echo "waiting for $1" >&2
		sleep 10
	done
}

# claim_id MACHINE prints the first query node's ID that no other living machine has. The object claims/ID names the
# holder, and conditional writes let only one of several starting machines take it.
claim_id() {
	local id condition etag holder living
	for id in $QUERY_IDS; do
		condition=(--if-none-match '*')
		if etag=$(aws s3api get-object --bucket "$BUCKET" --key "claims/$id" --query ETag --output text \
			"$work/holder" 2> /dev/null); then
			holder=$(< "$work/holder")
			if [[ $holder == "$1" ]]; then
				echo "$id"
				return
			fi
			living=$(aws ec2 describe-instances --output text --query 'Reservations[].Instances[].InstanceId' \
				--filters "Name=instance-id,Values=$holder" \
				Name=instance-state-name,Values=pending,running,shutting-down,stopping,stopped) || return
			[[ -z $living ]] || continue
			condition=(--if-match "$etag")
		fi

		echo "$1" > "$work/holder"
		if aws s3api put-object --bucket "$BUCKET" --key "claims/$id" --body "$work/holder" "${condition[@]}" \
			> /dev/null; then
			echo "$id"
			return
		fi
	done
	return 1
}

mount_disk() {
	await "the data volume" test -e "$DISK"
	local status=0
	blkid --probe "$DISK" > /dev/null || status=$?
	if ((status == 2)); then # it has no signature at all; mkfs.xfs would refuse one, too
		mkfs.xfs -q "$DISK"
	fi

	mkdir -p /var/lib/assay
	grep -q ' /var/lib/assay ' /etc/fstab || echo "$DISK /var/lib/assay xfs noatime,nofail 0 0" >> /etc/fstab
	mountpoint -q /var/lib/assay || mount /var/lib/assay
	xfs_growfs /var/lib/assay > /dev/null
}

# install_folder FROM TO GROUP makes TO a copy of FROM. A running node never sees half a file.
install_folder() {
	local name
	install -d -m 0750 -g "$3" "$2" || return
	while IFS= read -r -d '' name; do
		cmp -s "$1/$name" "$2/$name" && continue
		install -D -m 0640 -g "$3" "$1/$name" "$2/$name.new" && mv "$2/$name.new" "$2/$name" || return
	done < <(find "$1" -type f -printf '%P\0')
	while IFS= read -r -d '' name; do
		[[ -e $1/$name ]] || rm "$2/$name" || return
	done < <(find "$2" -type f -printf '%P\0')
}

# It installs nothing unless it got every file.
install_secrets() {
	local name
	for name in "$NODE"/{ca.crt,node.crt,node.key,gossip.key} token; do
		fetch "secrets/$name" "$work/${name##*/}" || return
	done
	mkdir -p "$work/shared" || return
	aws s3 sync --only-show-errors "s3://$BUCKET/secrets/shared/" "$work/shared" || return

	install_folder "$work/shared" /etc/assay/secrets assay || return
	for name in ca.crt node.crt node.key gossip.key token; do
		install -m 0640 -g assay "$work/$name" "/etc/assay/certs/.$name" || return
		mv "/etc/assay/certs/.$name" "/etc/assay/certs/$name" || return
	done
}

install_units() {
	mkdir -p /etc/systemd/system/assay.service.d
	printf '%s\n' '[Unit]' RequiresMountsFor=/var/lib/assay > /etc/systemd/system/assay.service.d/aws.conf
	if [[ -v QUERY_IDS ]]; then
		printf '%s\n' '[Service]' "Environment=ASSAY_ROLE=query ASSAY_CACHE_SIZE=$CACHE_SIZE"
	else
		printf '%s\n' '[Service]' "Environment=ASSAY_ZONE=$ZONE"
	fi >> /etc/systemd/system/assay.service.d/aws.conf

	printf '%s\n' '[Service]' Type=oneshot 'ExecStart=/usr/local/sbin/assay-setup secrets' \
		> /etc/systemd/system/assay-secrets.service
	printf '%s\n' '[Timer]' 'OnCalendar=*:0/10' '[Install]' WantedBy=timers.target \
		> /etc/systemd/system/assay-secrets.timer
}

setting() { sed -n "s/^$1 = \"\(.*\)\"$/\1/p" /etc/assay/assay.toml | sed 's/\\u0026/\&/g'; }

empty_node() {
	local data aside
	data=$(setting data) && aside=$data.$(date +%Y%m%dT%H%M%S)
	systemctl stop assay
	[[ -e $data ]] || return 0
	mv "$data" "$aside"
	echo "The old rows are in $aside, where no erasure reaches them. Delete it once the cluster is healthy."
}

# A new version of the module brings a new version of this script.
update_self() {
	fetch install/assay-setup "$work/assay-setup"
	cmp -s "$work/assay-setup" "$0" && return
	install -m 0755 "$work/assay-setup" "$0.new" && mv "$0.new" "$0" || return
	rm -rf "$work"
	exec "$0"
}

main() {
	. /etc/assay-machine
	work=$(mktemp -d)
	trap 'rm -rf "$work"' EXIT
	case ${1-} in
	'') update_self; install_node ;;
	secrets) install_secrets ;;
	empty) empty_node ;;
	restore) runuser -u assay -- assay restore --from "$(setting mirror)" --data "$(setting data)" "${@:2}" ;;
	*) echo "usage: $0 [secrets | empty | restore [FLAG...]]" >&2 && return 2 ;;
	esac
}

install_node() {
	if [[ ! -v NODE ]]; then
		NODE=$(await "a free ID" claim_id "$(< /var/lib/cloud/data/instance-id)")
		echo "export NODE='$NODE'" >> /etc/assay-machine
	fi
	if [[ -v DISK ]]; then
		mount_disk
	fi

	fetch install/assay.rpm "$work/assay.rpm"
	await "rpm, whose lock an agent may hold" rpm --upgrade --replacepkgs --oldpackage "$work/assay.rpm"
	fetch install/assay.toml "$work/assay.toml"
	install -m 0644 "$work/assay.toml" /etc/assay/assay.toml
	# The volume may come from a machine on which the user had another number.
	[[ $(stat -c %U /var/lib/assay) == assay ]] || chown -R assay:assay /var/lib/assay

	await "s3://$BUCKET/secrets/$NODE/ and secrets/token" install_secrets
	install_units
	systemctl daemon-reload
	systemctl enable assay assay-secrets.timer
	systemctl restart assay assay-secrets.timer
}

[[ ${BASH_SOURCE[0]} != "$0" ]] || main "$@"
