"""Tests Apache Iggy's Python SDK against `viewstamp dev --iggy`. `make interop` runs it.

Usage: interop.py VIEWSTAMP CERTIFICATES

CERTIFICATES is a directory with cert.pem and key.pem for the name localhost. Every wait is for a
condition. The time limits only stop a run that hangs.
"""

import asyncio
import contextlib
import json
import os
import signal
import struct
import subprocess
import sys
import time
import traceback
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from types import FrameType

import apache_iggy as iggy
from apache_iggy import AutoCommit, Consumer, IggyClient, Partitioning, PollingStrategy, SendMessage

LIMIT_SECONDS = 240
SHORT = timedelta(milliseconds=50)
PARTITIONS = 4
CLUSTER_METADATA, GET_ME = 12, 20


@dataclass
class Cluster:
    addresses: list[str]
    pids: list[int]
    certificate: Path | None

    async def connect(self, user: str = "iggy", password: str = "iggy") -> IggyClient:
        """Logs in at the last node. The SDK then moves to the primary."""
        client = IggyClient(
            iggy.TcpConfig(
                server_address=self.addresses[-1],
                auto_login=iggy.AutoLogin.username_password(user, password),
                reconnection=iggy.TcpReconnectionConfig(interval=SHORT, reestablish_after=SHORT),
                heartbeat_interval=timedelta(milliseconds=500),
                tls_enabled=self.certificate is not None,
                tls_domain="localhost",
                tls_ca_file=str(self.certificate) if self.certificate else None,
            )
        )
        await client.connect()
        return client


@contextlib.asynccontextmanager
async def cluster(program: str, nodes: int, tls: Path | None = None) -> AsyncIterator[Cluster]:
    environment = dict(os.environ)
    if tls:
        environment["VIEWSTAMP_CLIENTS_TLS_CERTIFICATE"] = str(tls / "cert.pem")
        environment["VIEWSTAMP_CLIENTS_TLS_KEY"] = str(tls / "key.pem")
    command = [program, "dev", "--iggy", "--port", "0", "--nodes", str(nodes), "--json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, env=environment) as dev:
        try:
            assert dev.stdout
            started = json.loads(await asyncio.to_thread(dev.stdout.readline))
            yield Cluster(started["client_addresses"], started["pids"], tls and tls / "cert.pem")
        finally:
            dev.terminate()


async def refused(call: Awaitable[object], text: str) -> None:
    try:
        await call
    except RuntimeError as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"the call succeeded, expected an error with {text!r}")


async def until(condition: Callable[[], Awaitable[bool]]) -> None:
    """Waits for a condition. A request may fail while the cluster has no primary."""
    while True:
        with contextlib.suppress(RuntimeError):
            if await condition():
                return
        await asyncio.sleep(0.05)


async def read(client: IggyClient, stream: str, partition: int) -> list[iggy.ReceiveMessage]:
    return await client.poll_messages(
        stream,
        "t",
        consumer=Consumer.Single(1),
        polling_strategy=PollingStrategy.First(),
        count=100_000,
        auto_commit=False,
        partition_id=partition,
    )


async def streams_and_topics(c: Cluster) -> None:
    client = await c.connect()
    await client.ping()
    await client.create_stream("old")
    await client.update_stream(0, "s")
    options = {"message_expiry": "7 days", "max_topic_size": "10 GiB"}
    await client.create_topic("s", "old", 1, options=options)
    await client.update_topic("s", 0, "t", compression_algorithm="gzip")
    await refused(client.create_topic("s", "u", 1, options={"colour": "red"}), "Unsupported option")
    await client.create_partitions("s", "t", 3)
    await client.delete_partitions("s", "t", 2)
    await refused(client.delete_partitions("s", "t", 3), "Invalid partitions count")
    assert "segment_size" in [spec.key for spec in await client.describe_options("topic")]

    for whole_stream in (False, True):
        sent = await client.send_messages("s", "t", 1, [SendMessage("a"), SendMessage("b")])
        assert sent.confirmations[0].base_offset == 0
        assert [m.payload() for m in await read(client, "s", 1)] == [b"a", b"b"]
        topic = await client.get_topic("s", "t")
        assert topic and (topic.partitions_count, topic.compression_algorithm) == (2, "gzip")
        assert topic.options.to_scalar_dict()["message_expiry"] == 7 * 86400 * 10**6
        await (client.purge_stream("s") if whole_stream else client.purge_topic("s", "t"))
        assert await read(client, "s", 1) == []

    assert (await client.get_stats()).partitions_count == 2
    assert [t.name for t in await client.get_topics("s")] == ["t"]
    await client.delete_topic("s", "t")
    assert [s.name for s in await client.get_streams()] == ["s"]
    await client.delete_stream("s")
    assert await client.get_stream("s") is None


async def users(c: Cluster) -> None:
    root = await c.connect()
    created = await root.create_user("ada", "first")
    assert created.permissions is None
    await root.update_user(created.id, username="grace")
    await root.change_password("grace", "first", "second")
    client = await c.connect("grace", "second")
    await refused(client.get_streams(), "Unauthorized")
    permissions = iggy.Permissions(global_permissions=iggy.GlobalPermissions(read_streams=True))
    await root.update_permissions("grace", permissions)
    found = await root.get_user("grace")
    assert found and found.permissions == permissions
    await client.logout_user()
    await client.login_user("grace", "second")
    await client.get_streams()
    assert struct.unpack_from("<II", await client.send_binary_request(GET_ME, b""))[1] == created.id
    await root.delete_user("grace")
    assert [user.username for user in await root.get_users()] == ["iggy"]
    if not c.certificate:
        other = IggyClient.from_connection_string(f"iggy://iggy:wrong@{c.addresses[0]}")
        await refused(other.connect(), "Invalid credentials")


async def producer_and_consumer(c: Cluster) -> None:
    client = await c.connect()
    producer = await client.producer("p", "t")
    await producer.send([SendMessage("0")])
    await producer.send_one(SendMessage("1"))
    await producer.send_with_partitioning([SendMessage("2")], Partitioning.messages_key(b"k"))
    await producer.send_to("p", "t", [SendMessage("3")])
    await producer.shutdown()

    await client.create_consumer_group("p", "t", "manual")
    await client.join_consumer_group("p", "t", "manual")
    for expected in ([b"0", b"1", b"2"], [b"3"], []):
        polled = await client.poll_messages(
            "p",
            "t",
            consumer=Consumer.Group("manual"),
            polling_strategy=PollingStrategy.Next(),
            count=3,
            auto_commit=True,
        )
        assert [m.payload() for m in polled] == expected
    await client.leave_consumer_group("p", "t", "manual")
    await client.delete_consumer_group("p", "t", "manual")

    consumer = await client.consumer_group("g", "p", "t", auto_commit=AutoCommit.Disabled())
    assert [g.name for g in await client.get_consumer_groups("p", "t")] == ["g"]
    assert (consumer.name(), consumer.stream(), consumer.topic()) == ("g", "p", "t")
    done = asyncio.Event()

    async def take(message: iggy.ReceiveMessage) -> None:
        if message.payload() == b"3":
            done.set()

    await consumer.consume_messages(take, done)
    assert (consumer.partition_id(), consumer.get_last_consumed_offset(0)) == (0, 3)
    await consumer.store_offset(3, 0)
    assert consumer.get_last_stored_offset(0) == 3
    await consumer.delete_offset(0)
    await refused(consumer.delete_offset(0), "was not found")


async def member(client: IggyClient, received: list[bytes]) -> None:
    """Reads as a member of the group, and commits each message after it has been received."""
    consumer = await client.consumer_group(
        "g",
        "work",
        "t",
        auto_commit=AutoCommit.When(iggy.AutoCommitWhen.ConsumingEachMessage()),
        poll_interval=SHORT,
        polling_retry_interval=SHORT,
    )
    while True:
        with contextlib.suppress(RuntimeError):
            async for message in consumer.iter_messages():
                received.append(message.payload())
        await asyncio.sleep(0.05)


async def primary(client: IggyClient) -> int:
    """Returns the index of the metadata's primary."""
    roster = await client.send_binary_request(CLUSTER_METADATA, b"")
    at = 4 + struct.unpack_from("<I", roster)[0] + 4
    for index in range(struct.unpack_from("<I", roster, at - 4)[0]):
        for _ in ("name", "address"):
            at += 4 + struct.unpack_from("<I", roster, at)[0]
        if roster[at + 8] == 0:
            return index
        at += 10
    await asyncio.sleep(0.05)
    return await primary(client)


async def two_members(c: Cluster) -> None:
    """Two members share a topic. On three nodes, the primary is killed while messages flow."""
    client = await c.connect()
    await client.create_stream("work")
    await client.create_topic("work", "t", PARTITIONS)
    await client.create_consumer_group("work", "t", "g")
    received: list[list[bytes]] = [[], []]
    members = [asyncio.create_task(member(await c.connect(), own)) for own in received]
    acknowledged: set[bytes] = set()

    async def shared() -> bool:
        group = await client.get_consumer_group("work", "t", "g")
        return group is not None and [m.partitions_count for m in group.members] == [2, 2]

    async def send() -> bool:
        payload = str(time.monotonic_ns()).encode()
        partition = len(acknowledged) % PARTITIONS
        await client.send_messages("work", "t", partition, [SendMessage(payload)])
        acknowledged.add(payload)
        return True

    async def send_many() -> None:
        for _ in range(60):
            await until(send)

    async def flowing() -> bool:
        return await send() and all(received)

    async def complete() -> bool:
        stored = {m.payload() for p in range(PARTITIONS) for m in await read(client, "work", p)}
        assert acknowledged <= stored, f"lost: {acknowledged - stored}"
        return acknowledged <= {*received[0], *received[1]}

    await until(shared)
    await until(flowing)
    victim = c.pids[await primary(client)]
    sending = asyncio.create_task(send_many())
    if len(c.pids) > 1:
        await asyncio.sleep(0.01)
        os.kill(victim, signal.SIGKILL)
    await sending
    await until(complete)
    await until(shared)  # Each client is one member, whatever connections it has had.
    for task in members:
        assert not task.done(), task.exception()
        task.cancel()


async def example(c: Cluster) -> None:
    """Runs the program of the how-to page, which does not use TLS."""
    if not c.certificate:
        program = str(Path(__file__).with_name("hello.py"))
        hello = await asyncio.create_subprocess_exec(
            sys.executable, program, c.addresses[0], stdout=subprocess.PIPE
        )
        try:
            assert (await hello.communicate())[0] == b"0 order 0\n1 order 1\n2 order 2\n"
        finally:
            with contextlib.suppress(ProcessLookupError):
                hello.kill()


def unused_calls(called: set[str]) -> list[str]:
    classes = (IggyClient, iggy.IggyProducer, iggy.IggyConsumer)
    public = {name for kind in classes for name in vars(kind) if not name.startswith("_")}
    return sorted(public - called)


async def main(program: str, certificates: Path) -> None:
    called: set[str] = set()

    def record(_frame: FrameType, event: str, function: object) -> None:
        if event == "c_call" and "Iggy" in getattr(function, "__qualname__", ""):
            called.add(getattr(function, "__name__", ""))

    sys.setprofile(record)
    for nodes, tls in ((1, None), (3, None), (3, certificates)):
        called.clear()
        async with cluster(program, nodes, tls) as c:
            for test in (streams_and_topics, users, producer_and_consumer, example, two_members):
                began = time.monotonic()
                await asyncio.wait_for(test(c), LIMIT_SECONDS)
                took = time.monotonic() - began
                print(f"ok  nodes={nodes} tls={bool(tls)} {test.__name__} {took:.1f} s", flush=True)
        assert tls or not unused_calls(called), f"not called: {unused_calls(called)}"


if __name__ == "__main__":
    status = 0
    try:
        asyncio.run(main(sys.argv[1], Path(sys.argv[2])))
    except BaseException:
        traceback.print_exc()
        status = 1
    os._exit(status)  # The SDK's threads can abort the interpreter while it shuts down.
