#!/usr/bin/env bash
# Measures the figures of bench/README.md, which takes two to three hours and needs an idle machine. Each step writes
# DIR/STEP.txt and is left out if that exists, so the script can be interrupted and run again.
# Usage, after make build rivals s3server mariadb: bench/figures.sh DIR [STEP...]
set -euo pipefail
mkdir -p "$1"
out=$(realpath "$1") wanted=" ${*:2} " failed=0
cd "$(dirname "$0")/.."
export CGO_ENABLED=0 # as in the product and in make test, whose compiled packages the Go benchmarks then share

build="$(git rev-parse --short HEAD) $(cksum < bin/assay)"
[ -e "$out/build" ] || echo "$build" > "$out/build"
[ "$build" = "$(cat "$out/build")" ] || { echo "$out has the figures of another build" >&2; exit 2; }

step() { # NAME COMMAND...
	[[ ! -e $out/$1.txt && ($wanted = '  ' || $wanted = *" $1 "*) ]] || return 0
	echo "$1: ${*:2}"
	if "${@:2}" > "$out/$1.partial" 2>&1; then
		mv "$out/$1.partial" "$out/$1.txt"
	else
		echo "$1 failed; see $out/$1.partial" >&2
		failed=1
	fi
}
track() { step "$1" bin/assay bench rivals --track "$1" --runs 3 --out "$out" "${@:2}"; }
gobench() { step "$1" go test -pgo=off -vet=off -timeout 1h -run - "./$2" -bench "$3" -benchtime "$4"; }

track patients
track analyst
track own --rows 16000000 --cold
track same --rows 16000000 --cold
track hospitals
for n in 4 400; do
	step hospitals-$n bin/assay bench rivals --track hospitals --hospitals $n --analysts 8 --skip questions \
		--out "$out/hospitals-$n"
done
step small-hospitals bin/assay bench rivals --track hospitals --hospitals 200 --months 13 --rows 7800000 --equal-sizes \
	--skip yardsticks,pages --out "$out/small-hospitals"
track load --rows 4000000 --engines assay,duckdb --queries L01,L02,L03,L04,L05,L06
step writes bin/assay bench rivals --track load --rows 500000 --runs 1 --out "$out/writes" \
	--queries "$(echo {L{07..17},C{01..11}}{,p,s,ps} | tr ' ' ,)"
for name in tpch ssb groupby join; do track $name --engines assay,duckdb; done
track untuned
track untuned-same
track wide --runs 9
track cardinality --runs 2

ASSAY_BENCH_ROWS=4000000 gobench nodes bench/conformance Spread 3x
gobench idioms bench/conformance 'JoinsInTime|AsofJoin|StarBeside|WithMeans' 1x
gobench losses bench/conformance KnownLosses 2x
gobench switches bench/conformance Switches 3x
gobench access bench/permissions 'LabBench|ListPolicy|Protected|Key' 10x
gobench small cmd/assay 'TinyQuery' 8x
gobench busy cmd/assay 'SmallBesideHeavy' 2x
gobench cache cmd/assay 'CacheHit|History$' 300x
gobench upkeep node 'StandardView|Erasure' 10x
gobench summaries node SummaryRefresh 21x
gobench loads ingest 'ChecksPerTest|AmendingMonth' 5x
gobench years ingest TenYears 1x
ASSAY_SOAK=10m step buckets go test -pgo=off -vet=off -count=1 -v -run 'TestSoak(DistantBucket|ColdQueries)' ./cmd/assay
step mysql bench/mysql.sh bin/assay 2000000
ASSAY_SOAK=2m step faults go test -pgo=off -vet=off -count=1 -v -parallel 1 -run 'TestSoak(Gaps|Cluster)$' ./cmd/assay
step hunt bin/assay bench hunt --only speed --seed 7712 --tables 4 --rows 1000000 --runs 2 --shrink 0
exit $failed
