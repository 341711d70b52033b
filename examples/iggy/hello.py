"""A producer and a consumer group, with Apache Iggy's Python SDK.

Usage: hello.py [HOST:PORT]
"""

import asyncio
import os
import sys

from apache_iggy import AutoCommit, IggyClient, SendMessage


async def main(address: str) -> None:
    client = IggyClient.from_connection_string(f"iggy://iggy:iggy@{address}")
    await client.connect()

    # The producer creates the stream and the topic.
    async with await client.producer("shop", "orders") as producer:
        await producer.send([SendMessage(f"order {n}") for n in range(3)])

    consumer = await client.consumer_group(
        "billing", "shop", "orders", auto_commit=AutoCommit.Disabled()
    )
    messages = consumer.iter_messages()
    for _ in range(3):
        message = await anext(messages)
        print(message.offset(), message.payload().decode(), flush=True)
        await consumer.store_offset(message.offset(), message.partition_id())


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1] if len(sys.argv) > 1 else "127.0.0.1:8090"))
    os._exit(0)  # The SDK's threads can abort the interpreter while it shuts down.
