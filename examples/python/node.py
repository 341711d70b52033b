"""Attaches vsr.py to viewstamp: viewstamp test --exec "python3 node.py [--durable] [BUG]"."""

import json
import sys

from vsr import BUGS, Replica

durable = "--durable" in sys.argv
bugs = set(sys.argv[1:]) - {"--durable"}
if not bugs <= set(BUGS):
    sys.exit("usage: node.py [--durable] [BUG]; the bugs are " + ", ".join(BUGS))

for line in sys.stdin:
    event = json.loads(line)
    match event["type"]:
        case "init":
            r = Replica(event["replica"], event["replicas"], durable, bugs)
        case "request":
            r.on_request(event["client"], event["number"])
        case "deliver":
            r.on_message(event["from"], event["message"])
        case "tick":
            r.on_tick()
        case "timeout":
            r.on_timeout()
        case "restart":
            r.on_restart()
    log = [f"{client}.{number}" for client, number in r.log]
    answer = {
        "send": [{"to": to, "kind": m["kind"], "message": m} for to, m in r.outbox],
        "replies": [{"client": client, "number": number} for client, number in r.replies],
        "state": {"status": r.status, "view": r.view, "log": log, "commit": r.commit},
    }
    print(json.dumps(answer), flush=True)
    r.outbox, r.replies = [], []
