#!/usr/bin/env bash
# Runs slurm.sh on a real Slurm with one node on loopback. Its arguments, if any, are a
# command that then runs against the same Slurm.
# It needs root, viewstamp on PATH, and Debian's slurm-wlm.
set -euo pipefail
cd "$(dirname "$0")"
. ./daemons.sh
need viewstamp mungekey munged slurmctld slurmd sbatch ss
((EUID == 0)) || fail "slurmd needs root"

# Slurm can bind to the address of the host name, but to no other single address.
host=$(hostname -s)
address=$(getent ahostsv4 "$(hostname)" | awk 'NR == 1 { print $1 }')
[[ $address == 127.* ]] || fail "the host name resolves to '$address', expected a loopback address"
port=${PORT:-26817}
unused "$port" $((port + 1))

chmod 755 "$work"
mkdir "$work/state" "$work/spool"
export SLURM_CONF=$work/slurm.conf
cat >"$SLURM_CONF" <<CONF
ClusterName=viewstamp
SlurmctldHost=$host($address)
SlurmctldPort=$port
SlurmdPort=$((port + 1))
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
AuthInfo=socket=$work/munge.socket
SlurmUser=root
StateSaveLocation=$work/state
SlurmdSpoolDir=$work/spool
SlurmctldPidFile=$work/slurmctld.pid
SlurmdPidFile=$work/slurmd.pid
ProctrackType=proctrack/pgid
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
MessageTimeout=60
NodeName=$host NodeAddr=$address CPUs=4
PartitionName=test Nodes=$host Default=YES MaxTime=10
CONF

mungekey --create --keyfile "$work/munge.key"
start munged --foreground --key-file "$work/munge.key" --socket "$work/munge.socket" \
	--pid-file "$work/munged.pid" --seed-file "$work/munged.seed"
await test -S "$work/munge.socket"
start slurmctld -D
start slurmd -D -N "$host"
idle() { [[ $(sinfo --noheader --format %t) == idle ]]; }
await idle
sinfo --version

array() { CPUS=1 timeout 600 ./slurm.sh 4 "$@"; }
counts() { grep -o '"figures":{[^}]*}'; }

run=(sim swarm --seeds 1..8 --ticks 200)
array "$work/clean" "${run[@]}" || fail "the clean run did not pass"
merged=$(viewstamp report merge --json "$work"/clean/*.json | counts)
whole=$(viewstamp "${run[@]}" --json | counts)
[[ $merged == "$whole" ]] || fail "merged counts $merged, expected $whole"

status=0
array "$work/defect" sim swarm --seeds 1..4 --ticks 600 --faults heavy --defect send_first \
	>"$work/defect.out" || status=$?
((status == 1)) ||
	fail "exit status $status with a planted defect, expected 1: $(cat "$work/defect.out")"
echo "PASSED: four array tasks give the counts of one run, and a planted defect fails the merge"
"$@"
