#!/usr/bin/env python3
"""Counts the elections of healthy clusters. Each SERVER is a command with etcd's flags, such as etcd or
'tenure serve --election-timeout auto'.

    tools/bench/false-elections.py idle SECONDS SERVER...
    tools/bench/false-elections.py busy=30 SECONDS SERVER...     beside 30 busy loops, which all begin at once
    tools/bench/false-elections.py jitter=20 SECONDS SERVER...   a proxy delays each direction between members by 0 to 20 ms

The servers run at the same time, each with three members on loopback. The condition begins when they have run quietly
for ten seconds. The result is a Markdown table.
"""
import asyncio
import contextlib
import json
import random
import re
import shlex
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time

QUIET_SECONDS = 10
TIMEOUT = 120
CHANGES = "etcd_server_leader_changes_seen_total"


async def fetch(port, request):
    """Returns the body of a member's response, and retries while the member does not respond."""
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError, asyncio.TimeoutError):
            reader, writer = await asyncio.open_connection("127.0.0.1", port)
            with contextlib.closing(writer):
                writer.write(request.encode())
                head, _, body = (await asyncio.wait_for(reader.read(), 10)).decode().partition("\r\n\r\n")
            if " 200 " in head.partition("\n")[0]:
                return body
        await asyncio.sleep(0.2)
    raise SystemExit(f"The member at port {port} did not respond within {TIMEOUT} s.")


async def metric(port, name):
    found = re.search(rf"^{name} (\S+)", await fetch(port, "GET /metrics HTTP/1.0\r\n\r\n"), re.MULTILINE)
    return float(found[1]) if found else None


async def count(ports):
    """Returns the cluster's term, and how many leaders each member has seen."""
    request = "POST /v3/maintenance/status HTTP/1.0\r\nHost: 127.0.0.1\r\nContent-Length: 2\r\n\r\n{}"
    terms = [int(json.loads(await fetch(port, request)).get("raftTerm", 0)) for port in ports]
    return max(terms), [await metric(port, CHANGES) for port in ports]


class Proxy:
    """Delays what it forwards by a random time, and keeps the order, as TCP would."""
    min_delay = max_delay = 0

    async def serve(self, port, reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.CancelledError):
            member_reader, member_writer = await asyncio.open_connection("127.0.0.1", port)
            with contextlib.closing(member_writer):
                await asyncio.gather(self.forward(reader, member_writer), self.forward(member_reader, writer))

    async def forward(self, reader, writer):
        loop, due = asyncio.get_running_loop(), 0
        while data := await reader.read(65536):
            due = max(due + 1e-6, loop.time() + random.uniform(self.min_delay, self.max_delay))
            loop.call_at(due, lambda data=data: writer.is_closing() or writer.write(data))
        await asyncio.sleep(due - loop.time())
        writer.close()


def start(stack, command):
    process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
    stack.callback(process.kill)


async def start_cluster(stack, server, proxy):
    """Returns the client ports."""
    folder = stack.enter_context(tempfile.TemporaryDirectory())
    with contextlib.ExitStack() as sockets:
        ports = [sockets.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(6)]
        clients, peers, advertised = ports[:3], ports[3:], ports[3:]
        for i, port in enumerate(peers if proxy else []):
            listener = await asyncio.start_server(lambda *streams, port=port: proxy.serve(port, *streams), "127.0.0.1", 0)
            stack.callback(listener.close)
            advertised[i] = listener.sockets[0].getsockname()[1]
    url = "http://127.0.0.1:{}".format
    for i in range(3):
        start(stack, shlex.split(server) + [
            "--name", f"n{i}", "--data-dir", f"{folder}/n{i}",
            "--listen-client-urls", url(clients[i]), "--advertise-client-urls", url(clients[i]),
            "--listen-peer-urls", url(peers[i]), "--initial-advertise-peer-urls", url(advertised[i]),
            "--initial-cluster", ",".join(f"n{n}={url(advertised[n])}" for n in range(3))])
    for port in clients:
        await fetch(port, 'POST /v3/kv/put HTTP/1.0\r\nHost: 127.0.0.1\r\nContent-Length: 14\r\n\r\n{"key":"YQ=="}')
    return clients


async def measure(condition, amount, seconds, servers):
    proxy = Proxy() if condition == "jitter" else None
    with contextlib.ExitStack() as stack:
        clusters = [await start_cluster(stack, server, proxy) for server in servers]
        await asyncio.sleep(QUIET_SECONDS)
        before = [await count(ports) for ports in clusters]
        timeouts = [[] for _ in clusters]
        with contextlib.ExitStack() as loops:
            end = time.monotonic() + seconds
            if proxy:
                proxy.max_delay = amount / 1000
            for _ in range(amount if condition == "busy" else 0):
                start(loops, ["sh", "-c", "while :; do :; done"])
            while time.monotonic() < end:
                await asyncio.sleep(min(5, end - time.monotonic()))
                for ports, seen in zip(clusters, timeouts):
                    seen.extend(filter(None, [await metric(port, "tenure_election_timeout_seconds") for port in ports]))
        after = [await count(ports) for ports in clusters]

    print("| server | leader changes | new terms | election timeout in ms: min / median / max |\n| --- | --- | --- | --- |")
    for server, (first_term, first), (last_term, last), seen in zip(servers, before, after, timeouts):
        chosen = " / ".join(f"{1000 * pick(seen):,.0f}" for pick in (min, statistics.median, max)) if seen else "not reported"
        print(f"| {server} | {max(b - a for a, b in zip(first, last)):.0f} | {last_term - first_term} | {chosen} |")


if __name__ == "__main__":
    asked = len(sys.argv) > 3 and re.fullmatch(r"idle|(busy|jitter)=([1-9][0-9]{0,2})", sys.argv[1])
    if not asked or not re.fullmatch("[1-9][0-9]*", sys.argv[2]):
        print(__doc__, file=sys.stderr)
        sys.exit(2)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    asyncio.run(measure(asked[1], int(asked[2] or 0), int(sys.argv[2]), sys.argv[3:]))
