#!/usr/bin/env bash
# Records the CPU profile that guides the compiler's inlining: a server that loads and serves a dashboard, and random
# queries on random tables. It runs no track of "bench rivals". Usage: bench/profile.sh bin/assay OUT
set -euo pipefail
out=$2 admin=127.0.0.1:${ADMIN_PORT:-18481} work=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; wait; rm -rf "$work"' EXIT
assay=$work/assay # a profile names its binary, and should not name your directories
cp "$1" "$assay"

"$assay" serve --data "$work/data" --http 127.0.0.1:0 --admin "$admin" --mirror none --result-cache off \
	2> "$work/log" &
server=$!
until ASSAY_URL=$(grep -soP 'listening on \K.*' "$work/log"); do kill -0 $server; sleep 0.1; done
export ASSAY_URL
curl -sSf --retry 3 --retry-connrefused -o "$work/server.pprof" "http://$admin/debug/pprof/profile?seconds=15" &
"$assay" bench load --rows 3000000 --hospitals 20 --months 3 > /dev/null
"$assay" bench run --hospitals 20 --months 3 --clients 2 --warmup 1s --duration 10s > /dev/null
wait $!
kill $server

"$assay" bench hunt --only speed --seed 1 --tables 6 --queries 50 --rows 1000000 --runs 2 --shrink 0 --below 0 \
	--work "$work" --cpu-profile "$work/hunt.pprof"
go tool pprof -proto -ignore 'bench/hunt\.\(\*relation\)' "$work"/*.pprof > "$work/merged" # without the generator
mv "$work/merged" "$out"
