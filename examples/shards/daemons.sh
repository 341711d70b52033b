# Helpers of the two test scripts, which source this file.
# shellcheck shell=bash

work=$(mktemp -d)
pids=()

# stop ends the daemons by process id, the newest first. After a failure it shows their logs.
stop() {
	local status=$? i
	for ((i = ${#pids[@]} - 1; i >= 0; i--)); do
		kill "${pids[i]}" 2>/dev/null || true
		wait "${pids[i]}" 2>/dev/null || true
	done
	if ((status != 0)); then tail -n 15 "$work"/*.log >&2 || true; fi
	rm -rf "$work"
}
trap stop EXIT
trap 'exit 130' INT TERM

fail() {
	echo "FAILED: $*" >&2
	exit 1
}

need() {
	local program
	for program; do
		command -v "$program" >/dev/null || fail "$program is not on PATH; see the top of $0"
	done
}

start() {
	"$@" >"$work/$1.log" 2>&1 &
	pids+=($!)
}

# await repeats a command until it succeeds, for at most three minutes.
await() {
	local end=$((SECONDS + 180))
	until "$@" >/dev/null 2>&1; do
		kill -0 "${pids[-1]}" 2>/dev/null || fail "a daemon exited before '$*' succeeded"
		((SECONDS < end)) || fail "timed out waiting for '$*'"
		sleep 2
	done
}

# unused fails if one of the TCP ports has a listener, so that no test talks to another's server.
unused() {
	local port
	for port; do
		[[ -z $(ss -Hltn "sport = :$port" 2>/dev/null) ]] || fail "port $port is in use; set PORT"
	done
}
