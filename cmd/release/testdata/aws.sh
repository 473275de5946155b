# A stand-in for the three calls of the AWS CLI that claim an ID. Objects are files in STORE, and LIVING lists the
# machines. RIVAL names one that writes just before the caller does.
aws() {
	local call=$2 key body etag absent holder
	while (($# > 1)); do
		case $1 in
		--key) key=$STORE/$2 ;;
		--body) body=$2 ;;
		--if-match) etag=$2 ;;
		--if-none-match) absent=1 ;;
		--filters) holder=${2#Name=instance-id,Values=} ;;
		esac
		shift
	done

	case $call in
	get-object) cp "$key" "$1" && cksum < "$key" ;;
	put-object)
		[[ -z $RIVAL ]] || echo "$RIVAL" > "$key"
		[[ -z ${absent-} || ! -e $key ]] && [[ -z ${etag-} || $etag == "$(cksum < "$key")" ]] && cp "$body" "$key"
		;;
	describe-instances) [[ $LIVING != error ]] && { grep -ow -- "$holder" <<< "$LIVING" || true; } ;;
	*) return 1 ;;
	esac
}
