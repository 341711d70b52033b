//! Attaches the crate viewstamped-replication to 'viewstamp test'. See run.sh.

use serde_json::{from_value, json, Value};
use viewstamped_replication::buffer::{BufferedMailbox, ProtocolPayload as Payload};
use viewstamped_replication::{Configuration, Protocol, Replica, Service};

/// A service without state: only the log matters here.
struct Empty;

impl Protocol for Empty {
    type Request = ();
    type Prediction = ();
    type Reply = ();
    type Checkpoint = ();
}

impl From<()> for Empty {
    fn from(_: ()) -> Self {
        Empty
    }
}

impl Service for Empty {
    fn predict(&self, _: &()) {}
    fn checkpoint(&self) {}
    fn invoke(&mut self, _: &(), _: &()) {}
}

type Mailbox = BufferedMailbox<Empty>;

macro_rules! messages {
    ($($variant:ident $kind:literal $handler:ident),*) => {
        fn encode(payload: Payload<Empty>) -> Value {
            // The body travels as text, because its 128-bit nonces do not fit a JSON number.
            match payload {
                $(Payload::$variant(m) => json!([$kind, serde_json::to_string(&m).unwrap()]),)*
            }
        }

        fn deliver(replica: &mut Replica<Empty>, message: &Value, mailbox: &mut Mailbox) {
            let body = message[1].as_str().unwrap();
            match message[0].as_str().unwrap() {
                $($kind => replica.$handler(serde_json::from_str(body).unwrap(), mailbox),)*
                kind => panic!("unknown kind {kind}"),
            }
        }
    };
}

messages!(
    Prepare "Prepare" handle_prepare,
    PrepareOk "PrepareOK" handle_prepare_ok,
    Commit "Commit" handle_commit,
    GetState "GetState" handle_get_state,
    NewState "NewState" handle_new_state,
    StartViewChange "StartViewChange" handle_start_view_change,
    DoViewChange "DoViewChange" handle_do_view_change,
    StartView "StartView" handle_start_view,
    Recovery "Recovery" handle_recovery,
    RecoveryResponse "RecoveryResponse" handle_recovery_response
);

/// Clients are numbers in the crate: the code of the letter that viewstamp calls them by.
fn client(id: &Value) -> String {
    char::from(id.as_u64().unwrap() as u8).to_string()
}

fn main() {
    let (mut me, mut size, mut asked) = (0, 1, 0);
    let mut replica = Replica::new(Configuration::from(size), me, Empty);
    let mut mailbox = Mailbox::default();
    for line in std::io::stdin().lines() {
        let input: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let leads = replica.is_primary() && replica.observe().0 == "normal";
        match input["type"].as_str().unwrap() {
            "init" => {
                me = from_value(input["replica"].clone()).unwrap();
                size = from_value(input["replicas"].clone()).unwrap();
                replica = Replica::new(Configuration::from(size), me, Empty);
                (mailbox, asked) = (Mailbox::default(), 0);
            }
            "request" => {
                let id = input["client"].as_str().unwrap().as_bytes()[0];
                let request = json!({"payload": null, "client": id, "id": input["number"]});
                replica.handle_request(from_value(request).unwrap(), &mut mailbox);
            }
            "deliver" => {
                // The crate returns messages that it wants again after the next message.
                let deferred: Vec<Value> = mailbox.drain_inbound().map(encode).collect();
                for message in [&input["message"]].into_iter().chain(&deferred) {
                    deliver(&mut replica, message, &mut mailbox);
                }
            }
            "tick" if leads => replica.idle(&mut mailbox),
            "tick" => replica.resend_pending(&mut mailbox),
            "timeout" if leads => {}
            "timeout" => replica.idle(&mut mailbox),
            other => panic!("{other} is not attached; use --recovery none"),
        }
        let mut send = Vec::new();
        for envelope in mailbox.drain_send() {
            let (mut to, message) = (envelope.destination, encode(envelope.payload));
            if message[0] == "GetState" {
                // The crate picks a peer with an unseeded generator. Taking turns is repeatable.
                asked += 1;
                to = (me + 1 + asked % (size - 1)) % size;
            }
            send.push(json!({"to": to, "kind": message[0], "message": message}));
        }
        for message in mailbox.drain_broadcast().map(encode) {
            for to in (0..size).filter(|&to| to != me) {
                send.push(json!({"to": to, "kind": message[0], "message": message}));
            }
        }
        let replies: Vec<Value> = mailbox
            .drain_replies()
            .map(|e| json!({"client": client(&json!(e.destination)), "number": e.payload.id}))
            .collect();
        let (status, log, commit) = replica.observe();
        let log: Vec<String> = json!(log)["entries"]
            .as_array()
            .unwrap()
            .iter()
            .map(|e| format!("{}.{}", client(&e["request"]["client"]), e["request"]["id"]))
            .collect();
        let state = json!({"status": status, "view": replica.view(), "log": log, "commit": commit});
        println!("{}", json!({"send": send, "replies": replies, "state": state}));
    }
}
