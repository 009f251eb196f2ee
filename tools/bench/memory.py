#!/usr/bin/env python3
"""Measures the memory of `tenure serve`, on Linux, through its JSON gateway.

    tools/bench/memory.py keys TENURE [KEYS [VALUE_BYTES]]   resident memory beside the accounted size, in ten steps
    tools/bench/memory.py soak TENURE [SECONDS [SEED]]       three members with 384 MiB each, hostile load and kills

The soak exits with 1 if a member ends by itself, runs out of memory, does not start again, or differs in the end.
"""
import base64
import collections
import http.client
import json
import os
import random
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time

MIB = 1 << 20
START_TIMEOUT = 120
FAILURES = (OSError, http.client.HTTPException, ValueError)


def b64(data):
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def prefix(name):
    return {"key": b64(name + "/"), "range_end": b64(name + "0")}


def put(key, value, **more):
    return {"key": b64(key), "value": value, **more}


class Member:
    def __init__(self, name, ports, folder, command, heap_bytes):
        self.name, (self.port, peer_port) = name, ports
        self.peer_url = f"http://127.0.0.1:{peer_port}"
        self.log = os.path.join(folder, name + ".log")
        self.command = [command, "serve", "--name", name, "--data-dir", os.path.join(folder, name),
                        "--listen-client-urls", f"http://127.0.0.1:{self.port}", "--listen-peer-urls", self.peer_url]
        self.environment = {**os.environ, **({"DOTNET_GCHeapHardLimit": f"{heap_bytes:X}"} if heap_bytes else {})}
        self.process = None

    def start(self):
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command, env=self.environment, stdout=log, stderr=log)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def request(self, path, body, timeout=20):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=timeout)
        connection.request("POST", "/v3/" + path, json.dumps(body))
        return connection.getresponse()

    def call(self, path, body):
        with self.request(path, body) as response:
            return json.load(response)

    def wait_until_it_reads(self):
        deadline = time.monotonic() + START_TIMEOUT
        while self.process.poll() is None and time.monotonic() < deadline:
            try:
                if "header" in self.call("kv/range", {"key": b64("none")}):
                    return
            except FAILURES:
                pass
            time.sleep(0.1)
        raise SystemExit(f"{self.name} does not start (exit code {self.process.poll()}); see {self.log}")

    def memory(self, field):
        with open(f"/proc/{self.process.pid}/status") as status:
            return next((int(line.split()[1]) * 1024 for line in status if line.startswith(field)), 0)


def create_cluster(size, folder, command, heap_bytes=None):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(2 * size)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    members = [Member(f"n{i}", ports[2 * i:2 * i + 2], folder, command, heap_bytes) for i in range(size)]
    for member in members:
        member.command += ["--initial-cluster", ",".join(f"{each.name}={each.peer_url}" for each in members)]
    return members


def measure_keys(members, keys=1_000_000, value_bytes=256):
    member, value, written = members[0], b64(b"v" * value_bytes), 0
    idle = member.memory("VmRSS")
    print(f"empty: {idle / MIB:.0f} MiB resident\n")
    print("| keys | accounted, MiB | resident, MiB | factor | without the empty process |\n| --- | --- | --- | --- | --- |")
    for step in range(1, 11):
        while written < keys * step // 10:
            puts = [{"request_put": put(f"key/{written + i:028}", value)} for i in range(100)]
            if "header" not in (response := member.call("kv/txn", {"success": puts})):
                raise SystemExit(f"a put failed: {response}")
            written += 100
        size, resident = int(member.call("maintenance/status", {})["dbSize"]), member.memory("VmRSS")
        print(f"| {written:,} | {size / MIB:.0f} | {resident / MIB:.0f} | {resident / size:.2f} | {(resident - idle) / size:.2f} |")


class Soak:
    """Each load returns the path and body of one request."""

    def __init__(self, members, seed):
        self.members, self.seed = members, seed
        self.counts, self.done = collections.Counter(), threading.Event()
        self.large = [b64(random.Random(seed).randbytes(size)) for size in (20_000, 100_000, 1_000_000, 1_400_000)]

    def small_put(self, draw):
        return "kv/put", put(f"small/{draw.randrange(5000)}", b64(draw.randbytes(draw.randrange(500))))

    def large_put(self, draw):
        return "kv/put", put(f"large/{draw.randrange(30)}", draw.choice(self.large), prev_kv=draw.random() < 0.2)

    def tiny_keys(self, draw):
        first = draw.randrange(100_000)
        return "kv/txn", {"success": [{"request_put": put(f"tiny/{first + i}", "")} for i in range(128)]}

    def lease(self, draw):
        return "lease/grant", {"TTL": draw.randrange(2, 60)}

    def hostile(self, draw):
        keys = prefix(draw.choice(["large", "tiny", "small"]))
        write = {"request_put": put("other", "")}
        return "kv/txn", {"success": draw.choice([
            [write] + [{"request_range": keys}] * 127,
            [write] + [{"request_range": {**keys, "keys_only": True}}] * 127,
            [{"request_range": keys}] * 50,
            [{"request_range": keys}],
            [{"request_put": put(f"large/{i}", "", ignore_value=True)} for i in range(10)],
            [{"request_delete_range": {**keys, "prev_kv": True}}] if draw.random() < 0.3 else [write]])}

    def send(self, load, draw):
        with draw.choice(self.members).request(*load(draw)) as response:
            if response.status != 200:
                self.counts[f"{load.__name__}: {json.load(response).get('message', '')[:70]}"] += 1
                time.sleep(0.1)
                return
            # A response may be gigabytes long. The client gives up after a part of it.
            response.read(64 * MIB)
            self.counts[f"{load.__name__}: ok"] += 1
        if load == self.hostile:
            time.sleep(0.5)

    def watch(self, draw):
        request = {"create_request": {"key": b64("\0"), "range_end": b64("\0"), "prev_kv": True}}
        with draw.choice(self.members).request("watch", request, timeout=5) as response:
            pause = draw.choice([0, 0.5])
            for _ in range(40):
                if self.done.wait(pause) or not response.read1(MIB):
                    break
        self.counts["watches"] += 1

    def recover_space(self, draw):
        """Does what an operator does after the alarm NOSPACE."""
        time.sleep(0.5)
        member = draw.choice(self.members)
        alarms = member.call("maintenance/alarm", {"action": "GET"}).get("alarms", [])
        if not alarms:
            return
        if draw.random() < 0.3:
            member.call("kv/deleterange", prefix(draw.choice(["large", "tiny"])))
        if header := member.call("kv/range", {"key": b64("none")}).get("header"):
            member.call("kv/compaction", {"revision": header["revision"]})
        member.call("maintenance/defragment", {})
        for alarm in alarms:
            member.call("maintenance/alarm", {**alarm, "action": "DEACTIVATE"})
        self.counts["recoveries from NOSPACE"] += 1

    def repeat(self, number, work):
        draw = random.Random(f"{self.seed} {number}")
        while not self.done.is_set():
            try:
                work(draw)
            except FAILURES:
                self.counts["broken connections"] += 1
                time.sleep(0.1)

    def run(self, seconds):
        loads = [self.small_put] * 3 + [self.large_put] * 8 + [self.tiny_keys] * 2 + [self.lease] + [self.hostile] * 3
        works = [lambda draw, load=load: self.send(load, draw) for load in loads] + [self.watch] * 3 + [self.recover_space]
        threads = [threading.Thread(target=self.repeat, args=each, daemon=True) for each in enumerate(works)]
        for thread in threads:
            thread.start()
        draw, end, peak = random.Random(self.seed), time.monotonic() + seconds, 0
        while time.monotonic() < end:
            time.sleep(draw.uniform(8, 20))
            self.check()
            peak = max(peak, *(member.memory("VmHWM") for member in self.members))
            self.restart(self.members if draw.random() < 0.15 else [draw.choice(self.members)], draw.uniform(0, 6))
        self.done.set()
        for thread in threads:
            thread.join()
        self.compare()
        self.check()
        for what, count in sorted(self.counts.items()):
            print(f"{count:>9,} {what}")
        print(f"no member ended by itself, and each restart succeeded; at most {peak / MIB:.0f} MiB were resident")

    def restart(self, members, pause):
        for member in members:
            member.kill()
        time.sleep(pause)
        for member in members:
            member.start()
        for member in members:
            member.wait_until_it_reads()
        self.counts["kills"] += len(members)

    def check(self):
        for member in self.members:
            if member.process.poll() is not None:
                raise SystemExit(f"{member.name} ended by itself with exit code {member.process.poll()}; see {member.log}")
            with open(member.log, errors="replace") as log:
                if "OutOfMemory" in log.read():
                    raise SystemExit(f"{member.name} ran out of memory; see {member.log}")

    def compare(self):
        for member in self.members:
            member.wait_until_it_reads()
        revision = min(int(member.call("maintenance/status", {})["header"]["revision"]) for member in self.members)
        hashes = {member.call("maintenance/hashkv", {"revision": revision})["hash"] for member in self.members}
        if len(hashes) != 1:
            raise SystemExit(f"the members differ at revision {revision}")


def soak(members, seconds=1200, seed=1):
    Soak(members, seed).run(seconds)


def main(arguments):
    modes = {"keys": (measure_keys, 1, None), "soak": (soak, 3, 384 * MIB)}
    if not 2 <= len(arguments) <= 4 or arguments[0] not in modes or not all(each.isdigit() for each in arguments[2:]):
        print(__doc__, file=sys.stderr)
        sys.exit(2)
    (run, size, heap_bytes), folder = modes[arguments[0]], tempfile.mkdtemp(prefix="tenure-memory-")
    members = create_cluster(size, folder, arguments[1], heap_bytes)
    try:
        for member in members:
            member.start()
        for member in members:
            member.wait_until_it_reads()
        run(members, *map(int, arguments[2:]))
    finally:
        for member in members:
            member.kill()
    # After a failure, the logs and directories stay.
    shutil.rmtree(folder)


if __name__ == "__main__":
    main(sys.argv[1:])
