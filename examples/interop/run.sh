#!/usr/bin/env bash
# Tests the crate viewstamped-replication 0.9.0 (Apache-2.0): make interop-crate.
# It needs cargo, builds in out/interop, and leaves the report and schedule of each seed there.
# It succeeds if it finds what README.md in this folder documents.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if ! command -v cargo >/dev/null; then
	echo "interop: cargo is missing; install Rust" >&2
	exit 2
fi
out=$PWD/out/interop
mkdir -p "$out"
go build -o "$out/viewstamp" ./cmd/viewstamp
cp -pR examples/interop/{Cargo.toml,src} "$out"
crate=$out/vendor/viewstamped-replication
if [[ ! -d $crate ]]; then
	(cd "$out" && cargo vendor --quiet >/dev/null)
	cat examples/interop/observe.rs >>"$crate/src/replica.rs"
fi
cd "$out"
export RUST_BACKTRACE=0
cargo build --quiet --config "patch.crates-io.viewstamped-replication.path='$crate'"

# Each seed runs alone, because a test stops at its first violation.
for seed in $(seq "${SEEDS:-48}"); do
	./viewstamp test --exec target/debug/interop-node --seeds "$seed" --save "$seed.json" \
		>"$seed.txt" 2>&1 || true
	printf '%s\t%s\n' "$(tail -n 1 "$seed.txt" | sed 's/; .*//')" "$seed"
done | awk -F'\t' '{ seeds[$1] = seeds[$1] " " $2 } END { for (v in seeds) print v ":" seeds[v] }' |
	sort | tee summary.txt
for expected in '(agreement)' '(progress)' '(no-crash)'; do
	if ! grep -qF "$expected" summary.txt; then
		echo "interop: expected a seed that ends in $expected" >&2
		exit 1
	fi
done
