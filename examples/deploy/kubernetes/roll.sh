#!/bin/sh
# Restarts the pods of viewstamp.yaml that have an outdated template, one at a time. The arguments go
# to each call of kubectl, as in: roll.sh --namespace prod
#
# Kubernetes' own rolling update does not wait for an unready pod with a lower number. It would stop
# a second pod while the first is down, and so take the quorum away.
set -eu

name=viewstamp

# each_pod prints a line for each pod: its name, its revision, whether it is ready, and the time of
# its deletion if that has begun.
each_pod() {
	ready='{.status.conditions[?(@.type=="Ready")].status}'
	fields="{.metadata.name},{.metadata.labels.controller-revision-hash},$ready"
	kubectl "$@" get pods --selector "app.kubernetes.io/name=$name" \
		--output "jsonpath={range .items[*]}$fields,{.metadata.deletionTimestamp}{\"\\n\"}{end}"
}

while :; do
	state=$(kubectl "$@" get statefulset "$name" --output \
		'jsonpath={.spec.replicas} {.status.updateRevision} {.metadata.generation} {.status.observedGeneration}')
	read -r replicas revision generation observed <<-STATE
		$state
	STATE
	pods=$(each_pod "$@")
	ready=$(echo "$pods" | grep -c ',True,$' || :)
	outdated=$(echo "$pods" | grep -v ",$revision," | grep ',$' || :)
	unready=$(echo "$outdated" | grep -v ',True,$' || :)

	# A pod may stop if all others are ready. An outdated pod that is not ready goes first.
	pod=
	if [ "$generation" != "$observed" ]; then
		echo "waiting for the controller to see the manifest"
	elif [ "$ready" -eq "$replicas" ] && [ -z "$outdated" ]; then
		echo "all $replicas pods are up to date and ready"
		exit 0
	elif [ "$ready" -eq "$replicas" ]; then
		pod=$(echo "$outdated" | tail -n 1)
	elif [ "$ready" -eq $((replicas - 1)) ] && [ -n "$unready" ]; then
		pod=$unready
	else
		echo "waiting: $ready of $replicas pods are ready"
	fi
	[ -z "$pod" ] || kubectl "$@" delete pod "${pod%%,*}"
	sleep "${ROLL_PAUSE:-10}" # A new pod must fail its readiness probe, if it is going to.
done
