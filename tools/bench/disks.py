#!/usr/bin/env python3
"""Prints the longest gap in writes after the disk of a leader of three members stalls or fills up, beside etcd 3.5.
The disk is an ext4 image. This needs root, and a loop device.
"""
import argparse
import base64
import concurrent.futures
import contextlib
import importlib
import json
import os
import signal
import statistics
import subprocess
import sys
import time
import urllib.request

sys.dont_write_bytecode = True
bench = importlib.import_module("server")
http = urllib.request.build_opener(urllib.request.ProxyHandler({}))

SECONDS, INTERVAL = 6, 0.02
# Whether the disk stalls, and the length of a value. Large values soon use up the memory for entries that are not durable.
FAULTS = {"stalls, values of 256 B": (True, 256), "stalls, values of 128 KiB": (True, 128 << 10),
          "fills up, values of 128 KiB": (False, 128 << 10)}


def post(url, body):
    with http.open(url, json.dumps(body).encode(), timeout=2) as response:
        return json.load(response)


def put(url, value):
    """Returns when it succeeded, or None."""
    with contextlib.suppress(OSError):
        post(f"{url}/v3/kv/put", {"key": "aw==", "value": value})
        return time.monotonic()


def trial(name, server, stalls, length):
    with bench.Clusters() as clusters:
        image, disk = f"{clusters.folder}/image", f"{clusters.folder}/{name} 0"
        subprocess.run(["sh", "-ec", 'truncate -s 300M "$0"; mkfs.ext4 -qm0 "$0"; mkdir "$1"; mount -o loop "$0" "$1"; '
                        'chmod 700 "$1"', image, disk], check=True)
        clusters.callback(subprocess.run, ["umount", disk])
        clusters.start({name: server})
        victim, *followers = (member.url for member in clusters.members[name])
        target = post(f"{victim}/v3/maintenance/status", {})["header"]["member_id"]
        post(f"{clusters.leader(name)}/v3/maintenance/transfer-leadership", {"targetID": target})
        time.sleep(0.5)
        if stalls:
            clusters.callback(subprocess.run, ["fsfreeze", "-u", disk])
            subprocess.run(["fsfreeze", "-f", disk], check=True)
        else:
            subprocess.run(["fallocate", "-l", "300M", f"{disk}/ballast"], stderr=subprocess.DEVNULL)
        value, began, puts = base64.b64encode(os.urandom(length)).decode(), time.monotonic(), []
        with concurrent.futures.ThreadPoolExecutor(200) as pool:
            while (ended := time.monotonic()) < began + SECONDS:
                puts.append(pool.submit(put, followers[len(puts) % 2], value))
                time.sleep(INTERVAL)
        times = sorted([began, ended, *filter(None, (each.result() for each in puts))])
        return 1000 * max(later - earlier for earlier, later in zip(times, times[1:])), len(puts) + 2 - len(times)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tenure", help="the path of the native command")
    parser.add_argument("--rounds", type=bench.positive, default=3, help="interleaved rounds of each measurement (3)")
    options = bench.options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    servers = {"Tenure": ["env", f"DOTNET_GCHeapHardLimit={384 << 20:x}", options.tenure, "serve"],
               "etcd 3.5": bench.ETCD["etcd 3.5"]}
    rows = []
    for fault, shape in FAULTS.items():
        rounds = [[trial(name, server, *shape) for name, server in servers.items()] for _ in range(options.rounds)]
        rows.append([fault, *(f"{statistics.median(gap for gap, _ in runs):,.0f} / {sum(failed for _, failed in runs)}"
                              for runs in zip(*rounds))])
    bench.print_table(["median gap in ms / all failed puts", *servers], rows)
