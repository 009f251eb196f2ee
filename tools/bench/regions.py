#!/usr/bin/env python3
"""Measures streams and bursts of small gRPC calls while a proxy delays the traffic between three members on loopback.
Each SERVER is a command with etcd's flags, such as etcd or 'tenure serve'. The result is a Markdown table.
"""
import argparse
import asyncio
import collections
import contextlib
import functools
import importlib
import itertools
import json
import math
import re
import signal
import statistics
import struct
import sys
import time

sys.dont_write_bytecode = True
clusters = importlib.import_module("false-elections")

DATA, HEADERS, RESET, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
END_STREAM, ACK, END_HEADERS, INITIAL_WINDOW = 1, 1, 4, 4
DEFAULT_WINDOW, MAX_FRAME = 65_535, 16_384
LEASE, WATCH = "etcdserverpb.Lease/Lease", "etcdserverpb.Watch/Watch"
ids = itertools.count(1)


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number, value):
    """A field of a protobuf message."""
    return varint(number << 3) + varint(value) if isinstance(value, int) else varint(number << 3 | 2) + varint(len(value)) + value


@functools.cache
def header_block(method, token):
    def text(value):
        return (bytes([len(value)]) if len(value) < 127 else b"\x7f" + varint(len(value) - 127)) + value.encode()
    headers = {":method": "POST", ":scheme": "http", ":path": f"/{method}", ":authority": "127.0.0.1",
               "content-type": "application/grpc", "te": "trailers", "token": token}
    return b"".join(b"\0" + text(name) + text(value) for name, value in headers.items() if value)


class Call:
    def __init__(self, connection, number):
        self.connection, self.number, self.responses = connection, number, asyncio.StreamReader()

    async def send(self, messages, is_last=False):
        await self.connection.send(self.number, b"".join(struct.pack(">BI", 0, len(each)) + each for each in messages), is_last)

    async def receive(self):
        """A call that fails ends without a message, so this raises an error."""
        return await self.responses.readexactly(int.from_bytes(await self.responses.readexactly(5), "big"))

    async def exchange(self, messages, count=None):
        async def receive_all():
            return [await self.receive() for _ in range(count or len(messages))]
        return (await asyncio.gather(self.send(messages), receive_all()))[1]


class Connection:
    """As much of HTTP/2 as these calls need, because Python has no gRPC client of its own."""

    def __init__(self, reader, writer, token):
        self.writer, self.token, self.calls, self.numbers, self.unsent = writer, token, {}, itertools.count(1, 2), []
        self.stream_window, self.used, self.changed = DEFAULT_WINDOW, collections.Counter(), asyncio.Event()
        writer.write(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self.write(SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW, 1 << 30))
        self.write(WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30))
        self.reading = asyncio.create_task(self.read(reader))

    def close(self):
        self.reading.cancel()
        self.writer.transport.abort()

    def write(self, kind, flags, stream, payload):
        if not self.unsent:
            asyncio.get_running_loop().call_soon(self.flush)
        self.unsent += struct.pack(">IBI", len(payload) << 8 | kind, flags, stream), payload

    def flush(self):
        """The frames of concurrent calls share a packet, as in gRPC's own clients."""
        if not self.writer.is_closing():
            self.writer.write(b"".join(self.unsent))
        self.unsent.clear()

    async def read(self, reader):
        while True:
            word, flags, stream = struct.unpack(">IBI", await reader.readexactly(9))
            kind, payload = word & 255, await reader.readexactly(word >> 8)
            if kind == DATA:
                self.calls[stream].responses.feed_data(payload)
            elif kind == RESET or kind == HEADERS and flags & END_STREAM:
                if call := self.calls.pop(stream, None):
                    call.responses.feed_eof()
            elif kind == PING and not flags & ACK:
                self.write(PING, ACK, 0, payload)
            elif kind == SETTINGS and not flags & ACK:
                self.stream_window = dict(struct.iter_unpack(">HI", payload)).get(INITIAL_WINDOW, self.stream_window)
                self.write(SETTINGS, ACK, 0, b"")
                self.changed.set()
            elif kind == WINDOW_UPDATE:
                self.used[stream] -= int.from_bytes(payload, "big")
                self.changed.set()

    async def send(self, stream, data, is_last):
        data = memoryview(data)
        while data:
            while (room := min(MAX_FRAME, DEFAULT_WINDOW - self.used[0], self.stream_window - self.used[stream])) <= 0:
                self.changed.clear()
                await self.changed.wait()
            part, data = data[:room], data[room:]
            self.used.update({0: len(part), stream: len(part)})
            self.write(DATA, END_STREAM if is_last and not data else 0, stream, part)

    def open(self, method):
        call = Call(self, next(self.numbers))
        self.calls[call.number] = call
        self.write(HEADERS, END_HEADERS, call.number, header_block(method, self.token))
        return call

    async def call(self, method, message):
        call = self.open(method)
        await call.send([message], is_last=True)
        return await call.receive()

    async def burst(self, method, messages):
        for first in range(0, len(messages), 1000):
            await asyncio.gather(*(self.call(method, each) for each in messages[first:first + 1000]))


async def grant(client, count, seconds=3600):
    leases = list(itertools.islice(ids, count))
    await client.burst(f"{LEASE}Grant", [field(1, seconds) + field(2, lease) for lease in leases])
    return leases


async def timed(work):
    began = time.monotonic()
    try:
        await asyncio.wait_for(work, options.limit)
    except asyncio.TimeoutError:
        return math.inf
    return time.monotonic() - began


async def renew(client):
    async def one_round(leases):
        responses = await client.open(f"{LEASE}KeepAlive").exchange([field(1, lease) for lease in leases])
        if not all(response.endswith(field(2, lease) + field(3, 3600)) for lease, response in zip(leases, responses)):
            raise SystemExit("A renewal failed, or its response was out of order.")
    return await timed(one_round(await grant(client, 10_000)))


async def call_for_leases(client, method, more=b""):
    return await timed(client.burst(LEASE + method, [field(1, lease) + more for lease in await grant(client, 1000)]))


async def expire(client):
    async def until_gone(last):
        while field(2, field(1, last)) in await client.call(f"{LEASE}Leases", b""):
            await asyncio.sleep(0.05)
    leases = await grant(client, 3000, seconds=3)
    await asyncio.sleep(3)
    return await timed(until_gone(leases[-1]))


async def watch(client, start=0):
    """A watch with a start revision also gets the put with which the cluster began."""
    async def create_and_cancel(call):
        await call.exchange([field(1, field(1, b"a") + field(3, start))] * 1000, 2000 if start else 1000)
        await call.exchange([field(2, field(1, number)) for number in range(1000)])
    return await timed(create_and_cancel(client.open(WATCH)))


async def refused_watches(client):
    client.token = None
    return await timed(client.open(WATCH).exchange([field(1, field(1, b"a"))] * 1000))


async def progress(client):
    call = client.open(WATCH)
    await call.exchange([field(1, field(1, b"a"))] * 100)
    return await timed(call.exchange([field(3, b"")] * 100))


async def observe(client):
    name = field(1, b"election%d" % next(ids))
    await client.call("v3electionpb.Election/Campaign", name + field(2, *await grant(client, 1)))
    return await timed(client.burst("v3electionpb.Election/Observe", [name] * 1000))


async def free_locks(client):
    requests = [field(1, b"lock%d" % lease) + field(2, lease) for lease in await grant(client, 1000)]
    return await timed(client.burst("v3lockpb.Lock/Lock", requests))


async def contended_lock(client):
    async def take_turn(name, lease):
        await client.call("v3lockpb.Lock/Lock", field(1, name) + field(2, lease))
        await client.call("v3lockpb.Lock/Unlock", field(1, b"%s/%x" % (name, lease)))
    leases = await grant(client, 20)
    return await timed(asyncio.gather(*(take_turn(b"lock%d" % leases[0], lease) for lease in leases)))


# Expiry comes first, because it lists all leases.
SCENARIOS = {
    "expire 3,000 leases, after their TTL": expire,
    "grant 1,000 leases": lambda client: timed(grant(client, 1000)),
    "revoke 1,000 leases": lambda client: call_for_leases(client, "Revoke"),
    "time to live of 1,000 leases, with keys": lambda client: call_for_leases(client, "TimeToLive", field(2, 1)),
    "create and cancel 1,000 watches": watch,
    "create and cancel 1,000 watches of the past": lambda client: watch(client, start=1),
    "create 1,000 watches without a login": refused_watches,
    "100 progress requests": progress,
    "observe an election 1,000 times": observe,
    "take 1,000 free locks": free_locks,
    "pass one lock among 20 clients": contended_lock,
    "renew 10,000 leases on one stream": renew,
}


async def auth(port, path, **request):
    body = json.dumps(request)
    return json.loads(await clusters.fetch(
        port, f"POST /v3/auth/{path} HTTP/1.0\r\nHost: 127.0.0.1\r\nContent-Length: {len(body)}\r\n\r\n{body}"))


async def run(scenario, ports, at_leader):
    port = [port for port in ports if await clusters.metric(port, "etcd_server_is_leader") == at_leader][0]
    token = (await auth(port, "authenticate", name="root", password="bench"))["token"] if options.users else None
    with contextlib.closing(Connection(*await asyncio.open_connection("127.0.0.1", port), token)) as client:
        await client.changed.wait()
        return await scenario(client)


async def measure():
    proxy = clusters.Proxy()
    proxy.min_delay = proxy.max_delay = options.round_trip / 2000
    with contextlib.ExitStack() as stack:
        started = [await clusters.start_cluster(stack, server, proxy) for server in options.servers]
        for port, *_ in started if options.users else []:
            await auth(port, "user/add", name="root", password="bench")
            await auth(port, "user/grant", user="root", role="root")
            await auth(port, "enable")
        print("| seconds: at the leader / at a follower |", " | ".join(options.servers), "|\n|" + " --- |" * (len(started) + 1))
        for name in filter(re.compile(options.only).search, SCENARIOS):
            rounds = [[await run(SCENARIOS[name], ports, at_leader) for ports in started for at_leader in (True, False)]
                      for _ in range(options.rounds)]
            cells = [f"{median:.2f}" if median < math.inf else f"over {options.limit}" for median in map(statistics.median, zip(*rounds))]
            print("|", name, "|", " | ".join(map(" / ".join, zip(cells[::2], cells[1::2]))), "|", flush=True)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("servers", nargs="+", metavar="SERVER")
    parser.add_argument("--round-trip", type=int, default=30, metavar="MS", help="the round-trip time between members (30)")
    parser.add_argument("--rounds", type=int, default=3, help="interleaved rounds, of which the median counts (3)")
    parser.add_argument("--limit", type=int, default=10, metavar="SECONDS", help="when a measurement is given up (10)")
    parser.add_argument("--only", default="", metavar="REGEX", help="measure only the rows whose names match")
    parser.add_argument("--users", action="store_true", help="enable users, and log in as root")
    options = parser.parse_args()
    if min(options.round_trip, options.rounds, options.limit) < 1:
        parser.error("--round-trip, --rounds and --limit must be at least 1")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    asyncio.run(measure())
