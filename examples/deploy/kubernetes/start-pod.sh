#!/bin/sh
# Starts the broker in a pod of viewstamp.yaml, which supplies the environment. The arguments are
# the flags with which `viewstamp member` logs in.
#
# This script never founds a cluster. A pod with an empty volume cannot tell a new installation
# from a cluster that it does not reach, so it always waits to join.
set -eu

# The server writes nothing until the cluster has this pod as a member. A pod with files has
# therefore been added before, and must not undo its removal.
# Hidden files are those of other programs.
is_blank() { [ -z "$(ls "$VIEWSTAMP_DATA_DIR" 2>/dev/null)" ]; }

add_if_new() {
	while is_blank; do
		if members=$(viewstamp member list --json --timeout 5s "$@"); then
			case $members in
			*"\"$VIEWSTAMP_CLUSTER_ADDRESS\""*) ;; # Adding a member that is leaving would keep it.
			*)
				viewstamp member add --no-wait --mesh "$VIEWSTAMP_CLUSTER_ADDRESS" \
					--client "$POD_CLIENT" "$@" && return
				;;
			esac
		fi
		sleep 2
	done
}

# A member that has lost its volume must start without a login, which may need its help for a
# quorum. The server therefore does not wait for this job.
add_if_new "$@" >&2 &

# No environment variable can set the list of nodes that the cluster was formatted with.
exec viewstamp serve --config - <<CONFIG
[[replicas]]
mesh = "$FOUNDER_MESH"
client = "$FOUNDER_CLIENT"
CONFIG
