#!/usr/bin/env bash
# Copies the data directories of some pods to the volume of pod 0, for rebuild.yaml. It is for disks
# that no one machine can attach together. No pod of the StatefulSet may run.
#
# Usage: gather.sh NUMBER...
#
# Each original is moved aside once its copy is complete, so that its pod later joins as a new
# member. The script may be run again after a failure.
set -euo pipefail

for number in "${@:-}"; do
	if [[ ! $number =~ ^[1-6]$ ]]; then
		echo "usage: gather.sh NUMBER...; each is the number of a pod, from 1 to 6" >&2
		exit 2
	fi
done
if [[ -n $(kubectl get pods --selector app.kubernetes.io/name=viewstamp --output name) ]]; then
	echo "gather.sh: pods of the StatefulSet still exist; scale it to 0, and wait" >&2
	exit 1
fi

trap 'kubectl delete pods --selector app.kubernetes.io/name=viewstamp-volume' EXIT

# attach starts a pod on the machine that has a volume.
attach() {
	sed "s/-N\([^A-Za-z]\)/-$1\1/" "$(dirname "$0")/volume.yaml" | kubectl apply --filename -
	kubectl wait --for=condition=Ready "pod/viewstamp-volume-$1" --timeout=10m
}

# on runs a script of sh in the root of a volume.
on() { kubectl exec --stdin "viewstamp-volume-$1" -- sh -euc "$2"; }

attach 0
for number in "$@"; do
	attach "$number"
	copy=gathered/$number
	if [[ $(on "$number" '[ ! -d data ] || echo yes' </dev/null) != yes ]]; then
		on 0 "mkdir -p $copy" </dev/null # The volume is blank, or an earlier run has copied it.
		continue
	fi
	on "$number" 'tar -cf - data' </dev/null |
		on 0 "rm -rf $copy.partial; mkdir -p $copy.partial; tar -xf - -C $copy.partial"
	on 0 "sync; rm -rf $copy; mv $copy.partial $copy; sync" </dev/null
	on "$number" "mv data data-before-$(date -u +%Y%m%dT%H%M%S); sync" </dev/null
done
