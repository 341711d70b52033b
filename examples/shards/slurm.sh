#!/usr/bin/env bash
# Runs one viewstamp command as a Slurm job array, waits for it, and merges the reports.
#
#   slurm.sh SHARDS DIR ARGUMENT...
#   slurm.sh 8 reports sim nodes --seeds 1..8000
#
# DIR must be new. DIR, the current directory and viewstamp must be visible on every node.
# SBATCH_PARTITION, SBATCH_TIMELIMIT and the other variables of sbatch apply. CPUS sets the
# CPUs of a shard. The exit status is that of 'viewstamp report merge'.
set -euo pipefail

if (($# < 3)) || [[ ! $1 =~ ^[1-9][0-9]*$ ]]; then
	echo "usage: $0 SHARDS DIR ARGUMENT..." >&2
	exit 2
fi
shards=$1 dir=$2
shift 2
mkdir -- "$dir" || exit 2

# A failed shard makes sbatch fail. The merge gives the verdict, and notices a missing report.
sbatch --wait --job-name=viewstamp --array="1-$shards" --cpus-per-task="${CPUS:-2}" \
	--output="$dir/%a.json" --error="$dir/%a.log" \
	/dev/stdin "$(command -v viewstamp)" "$@" >&2 <<'TASK' || true
#!/bin/sh
exec "$@" --json --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT"
TASK

exec viewstamp report merge "$dir"/*.json
