"""A VSR replica for `viewstamp test --recovery diskless`. Only its view number is durable.

Without an argument it is meant to be right. With `old_primary_log`, a recovering replica that hears
of a later view forgets the earlier answers, but keeps the log that the earlier primary sent. A
primary that restarts can then lead its old view with an empty log. loses.json has the steps.
"""
import json
import sys
from typing import Any

Message = dict[str, Any]

BUG = sys.argv[1] if len(sys.argv) > 1 else ""


class Replica:
    def __init__(self, me: int, n: int) -> None:
        self.me, self.n, self.f, self.nonce, self.out = me, n, n // 2, 0, []
        self.view = self.last_normal = self.commit = 0
        self.status, self.log, self.oks = "normal", [], {}

    def send(self, to: int, kind: str, **m: Any) -> None:
        self.out.append({"to": to, "kind": kind, "message": {"kind": kind, "view": self.view, **m}})

    def to_others(self, kind: str, **m: Any) -> None:
        for to in range(self.n):
            if to != self.me:
                self.send(to, kind, **m)

    def leads(self) -> bool:
        return self.status == "normal" and self.view % self.n == self.me

    def adopt(self, view: int, log: list[str], commit: int) -> None:
        self.status, self.view, self.last_normal, self.oks = "normal", view, view, {}
        self.log, self.commit = list(log), max(self.commit, commit)

    def acknowledge(self) -> None:
        self.send(self.view % self.n, "PrepareOK", op=len(self.log))

    def change_view(self, view: int) -> None:
        self.status, self.view, self.starts, self.votes = "view_change", view, set(), {}
        self.to_others("StartViewChange")

    def request(self, entry: str) -> None:
        if self.leads() and entry not in self.log:
            self.log.append(entry)
            self.to_others("Prepare", op=len(self.log), entry=entry, commit=self.commit)

    def tick(self) -> None:
        if self.status == "recovering":
            self.to_others("Recovery", nonce=self.nonce)
        elif self.leads():
            self.to_others("Commit", op=len(self.log), commit=self.commit)

    def timeout(self) -> None:
        if self.status != "recovering" and not self.leads():
            self.change_view(self.view + 1)

    def restart(self) -> None:
        self.status, self.log, self.commit, self.nonce = "recovering", [], 0, self.nonce + 1
        self.latest, self.answered, self.offer = self.view, set(), None
        self.offer_view = -1
        self.tick()

    def recover(self, sender: int, m: Message) -> None:
        if m["kind"] != "RecoveryResponse" or m["nonce"] != self.nonce:
            return
        if "log" in m and m["view"] > self.offer_view:
            self.offer, self.offer_view = m, m["view"]
        if m["view"] > self.latest:
            self.latest, self.answered = m["view"], set()
        if m["view"] == self.latest:
            self.answered.add(sender)
        is_current = self.offer_view == self.latest or BUG == "old_primary_log"
        if len(self.answered) > self.f and self.offer and is_current:
            self.adopt(self.latest, self.offer["log"], self.offer["commit"])

    def deliver(self, sender: int, m: Message) -> None:
        kind, view = m["kind"], m["view"]
        is_news = view > self.view or view == self.view and self.status == "view_change"
        if self.status == "recovering":
            self.recover(sender, m)
        elif kind == "Recovery" and self.status == "normal":
            state = {"log": self.log, "commit": self.commit} if self.leads() else {}
            self.send(sender, "RecoveryResponse", nonce=m["nonce"], **state)
        elif kind in ("StartViewChange", "DoViewChange") and is_news:
            self.elect(sender, m)
        elif kind == "GetState" and self.leads():
            self.send(sender, "NewState", log=self.log, commit=self.commit)
        elif kind in ("StartView", "NewState"):
            if is_news or view == self.view and len(m["log"]) > len(self.log):
                self.adopt(view, m["log"], m["commit"])
                self.acknowledge()
        elif kind in ("Prepare", "Commit") and view >= self.view:
            if not is_news and kind == "Prepare" and m["op"] == len(self.log) + 1:
                self.log.append(m["entry"])
            if is_news or m["op"] > len(self.log):
                self.send(sender, "GetState")
            else:
                self.commit = max(self.commit, m["commit"])
                self.acknowledge()
        elif kind == "PrepareOK" and view == self.view and self.leads():
            self.oks[sender] = max(self.oks.get(sender, 0), min(m["op"], len(self.log)))
            if len(self.oks) >= self.f:
                self.commit = max(self.commit, sorted(self.oks.values())[-self.f])

    def elect(self, sender: int, m: Message) -> None:
        if m["view"] > self.view:
            self.change_view(m["view"])
        if m["kind"] == "StartViewChange":
            if sender not in self.starts and len(self.starts) + 1 == self.f:
                self.send(self.view % self.n, "DoViewChange", log=self.log,
                          normal=self.last_normal, commit=self.commit)
            self.starts.add(sender)
            return
        self.votes[sender] = m
        if len(self.votes) > self.f:
            best = max(self.votes.values(), key=lambda v: (v["normal"], len(v["log"])))
            self.adopt(self.view, best["log"], max(v["commit"] for v in self.votes.values()))
            self.to_others("StartView", log=self.log, commit=self.commit)


for line in sys.stdin:
    e = json.loads(line)
    if e["type"] == "init":
        r = Replica(e["replica"], e["replicas"])
    elif e["type"] == "request":
        r.request(f"{e['client']}.{e['number']}")
    elif e["type"] == "deliver":
        r.deliver(e["from"], e["message"])
    else:
        getattr(r, e["type"])()
    state = {"status": r.status, "view": r.view, "log": r.log, "commit": r.commit}
    print(json.dumps({"send": r.out, "state": state}), flush=True)
    r.out = []
