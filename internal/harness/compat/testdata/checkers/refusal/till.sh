#!/bin/sh
# A till that explains with "error" why it does not pay out.
while read -r line; do
	error=""
	case $line in
	*Init*) cash=0 ;;
	*Add*) cash=$((cash < 2 ? cash + 1 : 2)) ;;
	*) if [ "$cash" -gt 0 ]; then cash=$((cash - 1)); else error="the till is empty"; fi ;;
	esac
	echo "{\"error\":\"$error\",\"state\":{\"cash\":$cash}}"
done
