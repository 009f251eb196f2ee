#!/usr/bin/env python3
"""Measures the CPU time of three members for a fixed amount of work. Each SERVER is a command with etcd's flags, such as
artifacts/etcd-3.5/bin/etcd-3.5, and is compared with `TENURE serve`. The servers alternate, and each scenario has a new
cluster on loopback. The result is Markdown.

  holders     locks, before and after 20,000 former holders that no compaction has removed
  waiters     locks with 1,000 waiters
  keys        100,000 keys
  watches     10,000 watches on 100 streams, each of its own key
  leases      100,000 leases
  two-streams 1,000 busy watches on two streams
  puts-N      values of N KiB, where N is 16, 128 or 1024

--times multiplies the first five sizes. Each name also exists with the suffix -tls, for mutual TLS of clients and peers.
"""
import argparse
import asyncio
import collections
import contextlib
import functools
import importlib
import math
import os
import random
import re
import shlex
import signal
import ssl
import statistics
import sys

sys.dont_write_bytecode = True
bench, busy, grpc = map(importlib.import_module, ("server", "busy", "regions"))
field, parse = grpc.field, busy.parse

PUT, RANGE, TXN, DELETE = (busy.KV + method for method in ("Put", "Range", "Txn", "DeleteRange"))
LOCK, UNLOCK = "v3lockpb.Lock/Lock", "v3lockpb.Lock/Unlock"
CONNECTIONS, CALLS, TXN_LENGTH, SAMPLE, VALUE = 16, 16, 125, 10_000, b"v" * 256
QUEUE = field(1, b"lock/") + field(2, b"lock0")
# The oldest key of the lock, by the fields limit, sort_order and sort_target.
OWNER = QUEUE + field(3, 1) + field(5, 1) + field(6, 2)


class Cluster(bench.Clusters):
    async def open(self, server, tls):
        self.start({"": shlex.split(server)}, tls=tls, mutual=True)
        leader = self.leader("")
        url = next(member.url for member in self.members[""] if (member.url != leader) == options.follower)
        self.port, self.tls, self.figures, self.failed = int(url.rpartition(":")[2]), None, {}, 0
        if tls:
            self.tls = ssl.create_default_context(cafile=self.variables["ETCDCTL_CACERT"])
            self.tls.load_cert_chain(self.variables["ETCDCTL_CERT"], self.variables["ETCDCTL_KEY"])
            self.tls.set_alpn_protocols(["h2"])
        self.clients = [await self.connect() for _ in range(CONNECTIONS)]
        self.watching = [await self.connect() for _ in range(CONNECTIONS)]
        self.call = self.clients[0].call

    async def connect(self):
        client = grpc.Connection(*await asyncio.open_connection("127.0.0.1", self.port, ssl=self.tls), None)
        self.callback(client.close)
        await client.changed.wait()
        return client

    async def term(self):
        return parse(await self.call("etcdserverpb.Maintenance/Status", b""))[6]

    def cpu_seconds(self):
        return sum(member.cpu_seconds() for member in self.members[""])

    @contextlib.contextmanager
    def measure(self, name, count):
        before = self.cpu_seconds()
        yield
        self.figures[name] = 1e6 * (self.cpu_seconds() - before) / count

    async def call_all(self, method, requests, concurrent=CONNECTIONS * CALLS):
        async def work(client):
            for request in remaining:
                try:
                    await client.call(method, request)
                except EOFError:
                    self.failed += 1
                    await asyncio.sleep(0.5)
        remaining = iter(requests)
        await asyncio.gather(*(work(self.clients[number % CONNECTIONS]) for number in range(concurrent)))

    async def put_all(self, keys, value=b""):
        rest = field(2, value)
        await self.call_all(TXN, (b"".join(field(2, field(2, field(1, key) + rest)) for key in keys[first:first + TXN_LENGTH])
                                  for first in range(0, len(keys), TXN_LENGTH)), concurrent=4)

    async def grant(self, count):
        # Scattered ids scatter the keys of a lock, as the leases of several members do.
        leases = [number * 0x9E3779B97F4A7C15 % (1 << 62) | 1 << 62 for number in (next(grpc.ids) for _ in range(count))]
        await self.call_all(f"{grpc.LEASE}Grant", (field(1, 3600) + field(2, lease) for lease in leases))
        return leases

    async def watch(self, keys, streams, is_prefix=False):
        """Returns each stream with the number of its watches. A prefix ends with a slash."""
        async def create(client, own):
            call = client.open(grpc.WATCH)
            await call.exchange([field(1, field(1, key) + field(2, key[:-1] + b"0" if is_prefix else b"")) for key in own])
            return call, len(own)
        return await asyncio.gather(*(create(self.watching[i % CONNECTIONS], keys[i::streams]) for i in range(streams)))


async def receive(streams, value):
    """Waits until each watch has got an event with this value."""
    async def receive_one(call, watches):
        while watches:
            watches -= (await call.receive()).count(field(5, value))
    await asyncio.gather(*(receive_one(*stream) for stream in streams))


def lock_keys(count):
    return [b"lock/%x" % random.getrandbits(63) for _ in range(count)]


async def holders(cluster, times, locks=300):
    async def lock_by_service(lease):
        await cluster.call(UNLOCK, field(1, parse(await cluster.call(LOCK, field(1, b"lock") + field(2, lease)))[2]))

    async def lock_by_recipe(lease):
        key = field(1, b"lock/%x" % lease)
        is_new = field(2, 1) + field(3, b"lock/%x" % lease) + field(5, 0)
        await cluster.call(TXN, field(1, is_new) + field(2, field(2, key + field(3, lease))) + field(2, field(1, OWNER)))
        await cluster.call(DELETE, key)

    async def measure(when):
        for name, lock in ("the Lock service", lock_by_service), ("the clients' recipe", lock_by_recipe):
            leases = await cluster.grant(locks)
            with cluster.measure(f"lock and unlock by {name}, {when}", locks):
                for lease in leases:
                    await lock(lease)

    await measure("at first")
    for _ in range(2 * times):
        await cluster.put_all(lock_keys(10_000))
        await cluster.call(DELETE, QUEUE)
    await asyncio.sleep(1)
    await measure(f"after {20_000 * times:,} holders")


async def waiters(cluster, times, calls=100):
    """Only the first and the last waiters call the Lock service. The others have a key and a watch, as in the clients' recipe."""
    async def join(leases):
        waiting = []
        for lease in leases:
            stream = await cluster.watch([b"lock/%x" % lease], 1)
            waiting.append(asyncio.create_task(cluster.clients[lease % CONNECTIONS].call(LOCK, field(1, b"lock") + field(2, lease))))
            cluster.callback(waiting[-1].cancel)
            await stream[0][0].receive()
        return waiting

    count, leases = 1000 * times, await cluster.grant(2 * calls)
    first, others = await join(leases[:calls]), lock_keys(count - calls)
    await cluster.put_all(others)
    await cluster.watch(others, 100)
    with cluster.measure(f"handover with {count:,} waiters", calls):
        for winner in first:
            await cluster.call(UNLOCK, field(1, parse(await winner)[2]))
    with cluster.measure(f"joining {count:,} waiters", calls):
        await join(leases[calls:])


async def keys(cluster, times, pages=40):
    names = [b"key/%028d" % number for number in range(100_000 * times)]
    with cluster.measure(f"creating one of {len(names):,} keys", len(names)):
        await cluster.put_all(random.sample(names, len(names)), VALUE)
    with cluster.measure(f"put among {len(names):,} keys", SAMPLE):
        await cluster.call_all(PUT, (field(1, key) + field(2, VALUE) for key in random.sample(names, SAMPLE)))
    with cluster.measure(f"read among {len(names):,} keys", SAMPLE):
        await cluster.call_all(RANGE, (field(1, key) for key in random.sample(names, SAMPLE)))
    with cluster.measure(f"page of 500 among {len(names):,} keys", pages):
        await cluster.call_all(RANGE, (field(1, key) + field(2, b"key0") + field(3, 500) for key in names[::len(names) // pages]), 1)


async def watches(cluster, times):
    names = [b"key/%028d" % number for number in range(10_000 * times)]
    with cluster.measure(f"creating one of {len(names):,} watches", len(names)):
        streams = await cluster.watch(names, 100)
    with cluster.measure(f"change and event for one of {len(names):,} watches", len(names)):
        await asyncio.gather(cluster.put_all(random.sample(names, len(names)), VALUE), receive(streams, VALUE))
    with cluster.measure(f"cancelling one of {len(names):,} watches", len(names)):
        await asyncio.gather(*(call.exchange([field(2, field(1, watch)) for watch in range(count)]) for call, count in streams))


async def leases(cluster, times):
    count = 100_000 * times
    with cluster.measure(f"granting one of {count:,} leases", count):
        granted = await cluster.grant(count)
    with cluster.measure(f"renewing one of {count:,} leases", 5 * SAMPLE):
        await asyncio.gather(*(client.open(f"{grpc.LEASE}KeepAlive").exchange(
            [field(1, lease) for lease in random.sample(granted, 5 * SAMPLE // CONNECTIONS)]) for client in cluster.clients))
    with cluster.measure(f"revoking one of {count:,} leases", SAMPLE):
        await cluster.call_all(f"{grpc.LEASE}Revoke", (field(1, lease) for lease in random.sample(granted, SAMPLE)))


async def two_streams(cluster, _, count=1000, puts=300, value=b"v" * 32):
    async def put(values, writers):
        await cluster.call_all(PUT, (field(1, b"shared/") + field(2, each) for each in values), writers)

    async def put_until_last(total, writers):
        await put([value] * (total - 1), writers)
        await put([b"last"], 1)

    shared = await cluster.watch([b"shared/"] * count, 2, is_prefix=True)
    with cluster.measure("event of a shared prefix, each put awaiting its events", count * puts):
        for _ in range(puts):
            await asyncio.gather(put([value], 1), receive(shared, value))
    for writers, total in (1, 1000), (16, 3000):
        with cluster.measure(f"event of a shared prefix, {writers} x 1 puts", count * total):
            await asyncio.gather(put_until_last(total, writers), receive(shared, b"last"))
    names = [b"key/%027d/" % number for number in range(count)]
    own = await cluster.watch(names, 2, is_prefix=True)
    with cluster.measure("put and event of a watch's own prefix", 2 * SAMPLE):
        for _ in range(2 * SAMPLE // count):
            await asyncio.gather(cluster.call_all(PUT, (field(1, key) + field(2, value) for key in names)), receive(own, value))


async def large_puts(kib, cluster, _):
    """The total of 288 MiB includes one of Tenure's snapshots."""
    value, count = field(2, os.urandom(kib << 10)), (288 << 10) // kib
    with cluster.measure(f"put of {kib:,} KiB", count):
        await cluster.call_all(PUT, (field(1, b"key/%d" % (number % 100)) + value for number in range(count)), options.writers)


WORK = {"holders": holders, "waiters": waiters, "keys": keys, "watches": watches, "leases": leases, "two-streams": two_streams,
        **{f"puts-{kib}": functools.partial(large_puts, kib) for kib in (16, 128, 1024)}}
SCENARIOS = {name + suffix: (work, bool(suffix)) for name, work in WORK.items() for suffix in ("", "-tls")}


async def measure_once(server, scenario, tls):
    random.seed(1)
    with Cluster() as cluster:
        await cluster.open(server, tls)
        term = await cluster.term()
        try:
            await asyncio.wait_for(scenario(cluster, options.times), options.limit)
        except (asyncio.TimeoutError, EOFError) as failure:
            print(f"{server} did not complete the next table: {failure!r}\n")
            return cluster.figures
        if (elections := await cluster.term() - term) or cluster.failed:
            print(f"{server} had {elections} new terms and {cluster.failed} failed calls, which distort the next table.\n")
        return cluster.figures | {"peak MiB of a member": max(member.peak_mib() for member in cluster.members[""])}


async def measure(names):
    servers = [f"{shlex.quote(options.tenure)} serve", *options.servers]
    for name in names:
        figures = collections.defaultdict(lambda: collections.defaultdict(list))
        for _ in range(options.rounds):
            for server in servers:
                for row, figure in (await measure_once(server, *SCENARIOS[name])).items():
                    figures[row][server].append(figure)
        medians = {row: [statistics.median(results[server] or [math.nan]) for server in servers] for row, results in figures.items()}
        bench.print_table([f"{name}: µs of CPU for one", *servers, "first / last"], [
            [row, *(f"{each:,.{1 if each < 100 else 0}f}" for each in cells), f"{cells[0] / cells[-1]:.2f}"]
            for row, cells in medians.items()])
        sys.stdout.flush()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tenure", metavar="TENURE", help="the path of the native command")
    parser.add_argument("servers", nargs="*", metavar="SERVER")
    parser.add_argument("--only", default="", metavar="REGEX", help="measure only the scenarios whose names match")
    parser.add_argument("--rounds", type=bench.positive, default=3, help="interleaved rounds, of which the median counts (3)")
    parser.add_argument("--times", type=bench.positive, default=1, help="the factor for the sizes (1)")
    parser.add_argument("--writers", type=bench.positive, default=8, help="concurrent large puts (8)")
    parser.add_argument("--follower", action="store_true", help="send all requests to a follower, and not to the leader")
    parser.add_argument("--limit", type=bench.positive, default=900, metavar="SECONDS", help="when a scenario is given up (900)")
    options = bench.options = parser.parse_args()
    if not (chosen := list(filter(re.compile(options.only).search, SCENARIOS))):
        parser.error(f"--only must match one of {', '.join(SCENARIOS)}")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    asyncio.run(measure(chosen))
