"""The Python example of 3e635216 with a bug: after a lost disk, it takes the group for new."""

import json
import sys

from vsr import Replica

for line in sys.stdin:
    event = json.loads(line)
    match event["type"]:
        case "init":
            blank = (event["replica"], event["replicas"], True, set())
            r = Replica(*blank)
        case "request":
            r.on_request(event["client"], event["number"])
        case "deliver":
            r.on_message(event["from"], event["message"])
        case "tick":
            r.on_tick()
        case "timeout":
            r.on_timeout()
        case "restart" if "damage" in event:
            r = Replica(*blank)
        case "restart":
            r.on_restart()
    log = [f"{client}.{number}" for client, number in r.log]
    answer = {
        "send": [{"to": to, "kind": m["kind"], "message": m} for to, m in r.outbox],
        "replies": [{"client": client, "number": number} for client, number in r.replies],
        "state": {"status": r.status, "view": r.view, "log": log, "commit": r.commit},
    }
    if event["type"] == "init":
        answer["damage"] = ["disk"]
    print(json.dumps(answer), flush=True)
    r.outbox, r.replies = [], []
