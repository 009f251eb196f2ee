#!/usr/bin/env python3
"""Measures whether three busy members keep their leases. Each SERVER is a command with etcd's flags, such as 'tenure serve'
or artifacts/etcd-3.5/bin/etcd-3.5, which tools/servers/get-etcd.sh unpacks. The servers alternate, and each measurement has a new
cluster. It needs root, ip and tc, and runs in network namespaces of its own. The result is Markdown.

  import-20, import-100  writers fill the links, which carry 20 or 100 Mbit/s from each member
  import-slow-follower   the same at 100 Mbit/s, but one follower receives only 5 Mbit/s
  watches-quiet          5,000 watches resume behind 200,000 changes of other keys
  watches-busy           5,000 watches resume, and each gets 2,000 changes
  snapshot               a member that was down needs 4 MB over a link of 2 Mbit/s
  delete                 one request deletes a million keys, and another compacts them
  revoke                 the same, but the keys go with their lease
  delete-watched         the same as delete, with 100 watches of other prefixes at each member, and one of these keys
  leases                 the leadership moves once, and the successor inherits a million leases
  bytes-written          25,000 puts of 500 bytes into a store of 300 MB, with kubeadm's --snapshot-count=10000
"""
import argparse
import asyncio
import collections
import contextlib
import ctypes
import importlib
import math
import os
import re
import shlex
import signal
import statistics
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
bench = importlib.import_module("server")
grpc = importlib.import_module("regions")
field = grpc.field

KV, AUTH = "etcdserverpb.KV/", "etcdserverpb.Auth/"
FAILURES = (OSError, EOFError, asyncio.TimeoutError)
CLONE_NEWNET = 0x40000000
LEASES, TTL, IMPORT_SECONDS, WATCHES = 18, 10, 20, 5000
# Each member has one link to its peers, which can be limited, and one to its clients.
NETWORKS = {"peer": "10.0.1", "client": "10.0.2"}
# These columns show the worst round, and the others the median.
LOST, SLOWEST, FAILED, ELECTIONS = WORST = f"leases lost, of {LEASES}", "slowest renewal, s", "failed renewals", "new terms"
Status = collections.namedtuple("Status", "leads revision term")


def run(command):
    return subprocess.run(command.split(), check=True, stdout=subprocess.PIPE, text=True).stdout


def parse(message):
    """Returns the fields of a protobuf message by their numbers. A missing one is 0."""
    def varint():
        nonlocal at
        at += 1
        return message[at - 1] if message[at - 1] < 128 else message[at - 1] & 127 | varint() << 7
    fields, at = collections.defaultdict(int), 0
    while at < len(message):
        tag, value = varint(), varint()
        if tag & 7 == 2:
            value, at = message[at:at + value], at + value
        fields[tag >> 3] = value
    return fields


async def until(attempt):
    """Returns the first true result, or None after the limit."""
    deadline = time.monotonic() + options.limit
    while time.monotonic() < deadline:
        with contextlib.suppress(*FAILURES):
            if result := await asyncio.wait_for(attempt(), TTL):
                return result
        await asyncio.sleep(0.1)


def new_namespace():
    if ctypes.CDLL(None).unshare(CLONE_NEWNET):
        raise SystemExit("A network namespace needs root.")


class Host:
    """The network namespace of one member."""

    def __init__(self, stack, number):
        holder = stack.enter_context(subprocess.Popen(["cat"], stdin=subprocess.PIPE, preexec_fn=new_namespace))
        self.number, self.inside = number, f"nsenter --net --target {holder.pid}"
        self.address, self.peer_url = f"{NETWORKS['client']}.{number}", f"http://{NETWORKS['peer']}.{number}:2380"
        run(f"{self.inside} ip link set dev lo up")
        for name, network in NETWORKS.items():
            run(f"ip link add name {name}{number} up master {name}s type veth peer name {name} netns {holder.pid}")
            stack.callback(run, f"ip link delete dev {name}{number}")
            run(f"{self.inside} ip address add {network}.{number}/24 dev {name}")
            run(f"{self.inside} ip link set dev {name} up")

    def limit(self, mbit, incoming=False):
        inside, device = ("", f"peer{self.number}") if incoming else (self.inside, "peer")
        run(f"{inside} tc qdisc add dev {device} root tbf rate {mbit}mbit burst 32k latency 50ms")

    def bytes_from_peers(self):
        return int(re.search(r"TX:.*\n\s*(\d+)", run(f"ip -s link show dev peer{self.number}"))[1])


class Cluster(contextlib.ExitStack):
    async def start(self, server, *flags):
        folder = self.enter_context(tempfile.TemporaryDirectory())
        for name, network in NETWORKS.items():
            run(f"ip link add name {name}s up type bridge")
            self.callback(run, f"ip link delete dev {name}s")
            run(f"ip address add {network}.254/24 dev {name}s")
        self.hosts, self.members, self.tokens = [Host(self, number) for number in (1, 2, 3)], {}, {}
        for host in self.hosts:
            url = f"http://{host.address}:2379"
            self.members[host] = bench.Member([
                *host.inside.split(), *shlex.split(server), *flags, "--name", f"n{host.number}", "--data-dir", f"{folder}/n{host.number}",
                "--listen-client-urls", url, "--advertise-client-urls", url,
                "--listen-peer-urls", host.peer_url, "--initial-advertise-peer-urls", host.peer_url,
                "--initial-cluster", ",".join(f"n{each.number}={each.peer_url}" for each in self.hosts)], url, folder)
            self.callback(self.members[host].kill)
        for host in self.hosts:
            if not await until(lambda: self.call(host, f"{KV}Put", field(1, b"a"))):
                raise SystemExit(f"The cluster did not start: {server}")
        self.leader = await until(self.find_leader)
        self.follower = next(host for host in self.hosts if host is not self.leader)

    async def enable_users(self):
        login = field(1, b"root") + field(2, b"bench")
        for method, request in ("UserAdd", login), ("UserGrantRole", field(1, b"root") + field(2, b"root")), ("AuthEnable", b""):
            await self.call(self.leader, AUTH + method, request)
        for host in self.hosts:
            self.tokens[host] = (await until(lambda: self.call(host, f"{AUTH}Authenticate", login)))[2].decode()

    async def connect(self, host):
        client = grpc.Connection(*await asyncio.open_connection(host.address, 2379), self.tokens.get(host))
        self.callback(client.close)
        await client.changed.wait()
        return client

    async def call(self, host, method, request):
        with contextlib.closing(await self.connect(host)) as client:
            return parse(await client.call(method, request))

    async def status(self, host):
        response = await self.call(host, "etcdserverpb.Maintenance/Status", b"")
        header = parse(response[1])
        return Status(response[4] == header[2], header[3], response[6])

    async def find_leader(self):
        for host in self.hosts:
            if (await self.status(host)).leads:
                return host

    async def term(self):
        return max([(await self.status(host)).term for host in self.hosts])

    def cpu_seconds(self):
        return sum(member.cpu_seconds() for member in self.members.values())

    def bytes_written(self):
        """The device's count, with all other programs. The counts of a process include sockets, or whole pages of the cache."""
        os.sync()
        device = os.stat(tempfile.gettempdir()).st_dev
        with open(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat") as counters:
            return 512 * int(counters.read().split()[6])


async def beside_renewals(cluster, clients, interval, load):
    """Runs the load while leases are renewed through all members, and adds their figures to its own."""
    async def renew(client, lease, delay):
        call, is_last = None, False
        while not is_last:
            await asyncio.wait([loading], timeout=delay)
            # One more renewal after the load shows whether the lease has survived it.
            is_last, began, delay = loading.done(), time.monotonic(), interval
            try:
                call = call or client.open(f"{grpc.LEASE}KeepAlive")
                response, = await asyncio.wait_for(call.exchange([field(1, lease)]), TTL)
                is_alive[lease] = parse(response)[3] > 0
            except FAILURES:
                call, delay, is_alive[lease] = None, 0.5, False
                figures[FAILED] += 1
            figures[SLOWEST] = max(figures[SLOWEST], time.monotonic() - began)

    figures, is_alive, term = dict.fromkeys(WORST, 0), {}, await cluster.term()
    leases = await grpc.grant(clients[cluster.leader], LEASES, TTL)
    for client in clients.values():
        await client.open(f"{grpc.LEASE}KeepAlive").exchange([field(1, leases[0])])
    loading = asyncio.create_task(load())
    await asyncio.gather(*(renew(clients[cluster.hosts[i % 3]], lease, interval * i / LEASES) for i, lease in enumerate(leases)))
    return figures | {LOST: LEASES - sum(is_alive.values()), ELECTIONS: await cluster.term() - term} | await loading


async def prepare(cluster, server, connections):
    """Returns the connections for renewals by their hosts, and those for the load."""
    await cluster.start(server)
    if options.users:
        await cluster.enable_users()
    target = cluster.follower if options.follower else cluster.leader
    renewers = {host: await cluster.connect(host) for host in cluster.hosts}
    return renewers, [renewers[target] if options.one_connection else await cluster.connect(target) for _ in range(connections)]


async def import_values(cluster, server, mbit, slow_mbit=None):
    async def write(client, request, end):
        while time.monotonic() < end:
            try:
                await asyncio.wait_for(client.call(f"{KV}Put", request), TTL)
                figures["import, MB/s"] += len(value) / 1e6 / IMPORT_SECONDS if time.monotonic() < end else 0
            except FAILURES:
                figures["failed puts"] += 1
                await asyncio.sleep(0.1)

    async def load():
        end = time.monotonic() + IMPORT_SECONDS
        await asyncio.gather(*(write(client, field(1, b"import/%d" % i) + field(2, value), end) for i, client in enumerate(writers)))
        return figures

    figures, value = {"import, MB/s": 0.0, "failed puts": 0}, os.urandom(options.value_kib << 10)
    # The leader needs about two seconds to send one put of each writer to both followers.
    renewers, writers = await prepare(cluster, server, options.writers or math.ceil(128 * mbit / options.value_kib))
    for host in cluster.hosts:
        host.limit(mbit)
    if slow_mbit:
        cluster.follower.limit(slow_mbit, incoming=True)
    return await beside_renewals(cluster, renewers, TTL / 3, load)


async def resume_watches(cluster, server, changes, prefix_of):
    """Each watch has caught up when it gets the key `last` below its prefix."""
    async def put_all(keys):
        for first in range(0, len(keys), 100):
            await watchers[0].call(f"{KV}Txn", b"".join(field(2, field(2, field(1, key))) for key in keys[first:first + 100]))

    async def resume(client, own):
        call = client.open(grpc.WATCH)
        await call.send([field(1, field(1, prefix + b"/") + field(2, prefix + b"0") + field(3, 2)) for prefix in own])
        for _ in own:
            while b"/last" not in (await call.receive())[-100:]:
                pass

    async def load():
        cpu = cluster.cpu_seconds()
        seconds = await grpc.timed(asyncio.gather(*(resume(client, prefixes[i::len(watchers)]) for i, client in enumerate(watchers))))
        return {"caught up, s": seconds, "CPU of all members, s": cluster.cpu_seconds() - cpu}

    renewers, watchers = await prepare(cluster, server, options.streams)
    prefixes = [prefix_of(number) for number in range(WATCHES)]
    await put_all([b"busy/%d" % (number % 5000) for number in range(changes)] + [prefix + b"/last" for prefix in sorted(set(prefixes))])
    return await beside_renewals(cluster, renewers, 0.5, load)


async def send_snapshot(cluster, server, mbit=2, values=80, size=50_000):
    async def has_caught_up():
        return (await cluster.status(cluster.follower)).revision >= revision

    await cluster.start(server, "--snapshot-count", "500")
    cluster.members[cluster.follower].kill()
    client = await cluster.connect(cluster.leader)
    await client.burst(f"{KV}Put", [field(1, b"%d" % number) + field(2, os.urandom(size)) for number in range(values)])
    # etcd keeps 5,000 entries for followers that lag. These push the values out of the log, and add nothing to the store.
    for _ in range(70):
        await client.burst(f"{KV}DeleteRange", [field(1, b"missing")] * 100)
    revision = (await cluster.status(cluster.leader)).revision
    for host in cluster.hosts:
        host.limit(mbit)
    began, received = time.monotonic(), cluster.follower.bytes_from_peers()
    cluster.members[cluster.follower].start()
    seconds = time.monotonic() - began if await until(has_caught_up) else math.inf
    return {"from its start until it has caught up, s": seconds, "x the link's time for the values": seconds * mbit * 125_000 / values / size,
            "received, MB": (cluster.follower.bytes_from_peers() - received) / 1e6}


async def remove_keys(cluster, server, by_lease=False, is_watched=False):
    async def watch(host):
        call = (await cluster.connect(host)).open(grpc.WATCH)
        await call.exchange([field(1, field(1, b"quiet/%d/" % number) + field(2, b"quiet/%d0" % number)) for number in range(100)])

    async def load():
        await asyncio.sleep(1)
        removal = (f"{grpc.LEASE}Revoke", field(1, lease)) if by_lease else (f"{KV}DeleteRange", events)
        began, revision = time.monotonic(), (await cluster.status(cluster.leader)).revision + 1
        # A request that takes longer than its timeout is still applied.
        with contextlib.suppress(*FAILURES):
            await client.call(*removal)
        for host in cluster.hosts:
            await until(lambda: has_applied(host, revision))
        seconds = time.monotonic() - began
        await asyncio.sleep(2)
        await until(lambda: client.call(f"{KV}Compact", field(1, revision)))
        await asyncio.sleep(5)
        return {"until all have applied it, s": seconds}

    async def has_applied(host, revision):
        return (await cluster.status(host)).revision >= revision

    events = field(1, b"events/") + field(2, b"events0")
    renewers, (client,) = await prepare(cluster, f"{server} --max-txn-ops 1000", 1)
    lease, = await grpc.grant(client, 1, 3600) if by_lease else [0]
    for first in range(0, options.keys, 1000):
        puts = (field(1, b"events/%09d" % number) + field(2, b"x") + field(3, lease) for number in range(first, first + 1000))
        request = b"".join(field(2, field(2, put)) for put in puts)
        await until(lambda: client.call(f"{KV}Txn", request))
    if is_watched:
        await asyncio.gather(*map(watch, cluster.hosts))
        # This watcher never reads its events, because this script would be too busy with them to time the renewals.
        watcher = await cluster.connect(cluster.leader)
        await watcher.open(grpc.WATCH).exchange([field(1, events)])
        watcher.reading.cancel()
    await asyncio.sleep(5)
    return await beside_renewals(cluster, renewers, 0.2, load)


async def inherit_leases(cluster, server):
    async def load():
        await asyncio.sleep(1)
        successor = parse(parse(await renewers[cluster.follower].call("etcdserverpb.Maintenance/Status", b""))[1])[2]
        await renewers[cluster.leader].call("etcdserverpb.Maintenance/MoveLeader", field(1, successor))
        await asyncio.sleep(5)
        return {}

    renewers, _ = await prepare(cluster, server, 0)
    for _ in range(0, options.keys, 1000):
        with contextlib.closing(await cluster.connect(cluster.leader)) as client:
            await grpc.grant(client, 1000)
    await asyncio.sleep(5)
    return await beside_renewals(cluster, renewers, 0.2, load)


async def count_bytes_written(cluster, server, puts=25_000):
    async def settled():
        last = -math.inf
        while (now := cluster.bytes_written()) - last > 1_000_000:
            last = now
            await asyncio.sleep(2.5)
        return now

    await cluster.start(server, "--snapshot-count", "10000")
    client = await cluster.connect(cluster.leader)
    for first in range(0, options.stored_mb * 1000 // 60, 10):
        await client.burst(f"{KV}Put", [field(1, b"object/%d" % number) + field(2, bytes(60_000)) for number in range(first, first + 10)])
    before = await settled()
    for first in range(0, puts, 50):
        await client.burst(f"{KV}Put", [field(1, b"node/%d" % (n % 500)) + field(2, bytes(500)) for n in range(first, first + 50)])
    return {"written by each member, MB": (await settled() - before) / 3e6}


SCENARIOS = {
    "import-20": (import_values, 20),
    "import-100": (import_values, 100),
    "import-slow-follower": (import_values, 100, 5),
    "watches-quiet": (resume_watches, 200_000, lambda number: b"quiet/%d" % number),
    "watches-busy": (resume_watches, 2000, lambda _: b"busy"),
    "snapshot": (send_snapshot,),
    "delete": (remove_keys,),
    "revoke": (remove_keys, True),
    "delete-watched": (remove_keys, False, True),
    "leases": (inherit_leases,),
    "bytes-written": (count_bytes_written,),
}


def cell(column, results):
    value = (max if column in WORST else statistics.median_high)(result[column] for result in results)
    return f"not within {options.limit} s" if value == math.inf else f"{value:.2f}" if isinstance(value, float) else f"{value:,}"


async def measure_once(server, scenario, *arguments):
    with Cluster() as cluster:
        return await scenario(cluster, server, *arguments)


async def measure(names):
    for name in names:
        rounds = [[await measure_once(server, *SCENARIOS[name]) for server in options.servers] for _ in range(options.rounds)]
        columns = list(rounds[0][0])
        print(f"| {name} |", " | ".join(columns), "|\n|" + " --- |" * (len(columns) + 1))
        for server, results in zip(options.servers, zip(*rounds)):
            print(f"| {server} |", " | ".join(cell(column, results) for column in columns), "|")
        print(flush=True)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("servers", nargs="+", metavar="SERVER")
    parser.add_argument("--only", default="", metavar="REGEX", help="measure only the scenarios whose names match")
    parser.add_argument("--rounds", type=int, default=3, help="of these, the worst counts for leases and terms, and else the median (3)")
    parser.add_argument("--limit", type=int, default=60, metavar="SECONDS", help="when a start, watches or a snapshot are given up (60)")
    parser.add_argument("--value-kib", type=int, default=64, metavar="KIB", help="the size of an imported value (64)")
    parser.add_argument("--writers", type=int, help="concurrent puts of an import (enough for two seconds of the link)")
    parser.add_argument("--streams", type=int, default=200, help="the streams that share the watches (200)")
    parser.add_argument("--keys", type=int, default=1_000_000, help="the keys to delete, or leases to inherit (1,000,000)")
    parser.add_argument("--stored-mb", type=int, default=300, metavar="MB", help="the size of the store for bytes-written (300)")
    parser.add_argument("--follower", action="store_true", help="import or watch through a follower, the slow one if there is one")
    parser.add_argument("--users", action="store_true", help="import or watch with users enabled, as root")
    parser.add_argument("--one-connection", action="store_true", help="import or watch on a connection that also carries renewals")
    options = grpc.options = parser.parse_args()
    if any(type(value) is int and value < 1 for value in vars(options).values()):
        parser.error("--rounds, --limit, --value-kib, --writers, --streams, --keys and --stored-mb must be at least 1")
    if not (chosen := list(filter(re.compile(options.only).search, SCENARIOS))):
        parser.error(f"--only must match one of {', '.join(SCENARIOS)}")
    new_namespace()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    asyncio.run(measure(chosen))
