#!/usr/bin/env python3
"""Starts clusters of Tenure, etcd 3.4 and etcd 3.5 on loopback, and prints what `tenure bench` measures as Markdown.

  throughput  requests per second and latency, and the same ratios from h2load
  failover    the longest gap in writes after the leader got a signal
  growth      throughput with many keys, other values, TLS, five members, watchers and leases
  overload    ten times the puts that each cluster can serve
  counts      system calls, thread switches and CPU time for a request, in all members; needs perf, as root
  ceiling     serializable reads beside a Kestrel that returns a constant
"""
import argparse
import contextlib
import json
import os
import pathlib
import re
import resource
import shlex
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time

ETCD = {
    "etcd 3.4": ["etcd"],
    "etcd 3.5": [str(pathlib.Path(__file__).resolve().parents[2] / "artifacts/etcd-3.5/bin/etcd-3.5")],
}
START_TIMEOUT = 120
MAX_WRITE_MIB = 600
SCENARIOS = ["put 1x1", "put 16x1", "put 64x16", "read 1x1", "read 16x1", "read 64x16", "serializable-read 64x16",
             "lease-grant 64x16"]
KEY = b"\x0a\x20" + b"k" * 32
PUT, READ = ("Put", KEY + b"\x12\x80\x02" + b"v" * 256), ("Range", KEY)
# The method and the protobuf message that h2load sends. The puts come first, so that the reads find the value.
CROSS_CHECKS = {"put 1x1": PUT, "put 64x16": PUT, "read 1x1": READ, "read 64x16": READ}
# The events that perf counts, and the factor to the unit of their column.
EVENTS = {"system calls": ("raw_syscalls:sys_enter", 1), "switches": ("context-switches", 1),
          "futex": ("syscalls:sys_enter_futex", 1), "sched_yield": ("syscalls:sys_enter_sched_yield", 1),
          "µs of CPU": ("task-clock", 1000)}
# The clusters' options, and the benchmark's flags.
GROWTH = {
    "one key, 256 B": ({}, []),
    "100,000 keys": ({}, ["--keys", 100_000]),
    "values of 16 B": ({}, ["--value-size", 16]),
    "values of 16 KiB": ({}, ["--value-size", 16_384]),
    "TLS": ({"tls": True}, []),
    "five members": ({"size": 5}, []),
    "10,000 watchers on 10,000 keys": ({}, ["--keys", 10_000, "--watchers", 10_000]),
    "100,000 leases": ({}, ["--leases", 100_000]),
}


class Member:
    """A server's process. The files PORT.pid and PORT.restart let the commands of a failover signal and restart it."""

    def __init__(self, command, url, folder):
        self.command, self.url, self.files = command, url, f"{folder}/{url.rpartition(':')[2]}"
        self.start()

    def start(self):
        self.process = subprocess.Popen(self.command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        pathlib.Path(f"{self.files}.pid").write_text(str(self.process.pid))

    def kill(self):
        self.process.kill()
        self.process.wait()

    def restart_if_asked(self):
        if os.path.exists(f"{self.files}.restart"):
            self.kill()
            self.start()
            os.remove(f"{self.files}.restart")

    def cpu_seconds(self):
        # Linux has a clock for the CPU time of each process, which is more exact than the ticks in /proc.
        return time.clock_gettime(~self.process.pid << 3 | 2)

    def peak_mib(self):
        return int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{self.process.pid}/status").read_text())[1]) / 1024


class Clusters(contextlib.ExitStack):
    """One cluster for each server, all running at the same time."""

    def __init__(self):
        super().__init__()
        self.members = {}
        self.variables = {name: value for name, value in os.environ.items() if not name.startswith("ETCDCTL_")}
        self.folder = self.enter_context(tempfile.TemporaryDirectory())

    def start(self, servers, size=3, tls=False, mutual=False):
        flags = self.create_certificate(mutual) if tls else []
        for name, server in servers.items():
            with contextlib.ExitStack() as sockets:
                listeners = [sockets.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(2 * size)]
                urls = [f"{'https' if tls else 'http'}://127.0.0.1:{each.getsockname()[1]}" for each in listeners]
            self.members[name] = []
            for i in range(size):
                member = Member([
                    *server, *flags, "--name", f"n{i}", "--data-dir", f"{self.folder}/{name} {i}",
                    "--listen-client-urls", urls[i], "--advertise-client-urls", urls[i],
                    "--listen-peer-urls", urls[size + i], "--initial-advertise-peer-urls", urls[size + i],
                    "--initial-cluster", ",".join(f"n{n}={urls[size + n]}" for n in range(size))], urls[i], self.folder)
                self.members[name].append(member)
                self.callback(member.kill)
            self.leader(name)

    def create_certificate(self, mutual):
        certificate, key = f"{self.folder}/server.pem", f"{self.folder}/server.key"
        subprocess.run([
            "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=bench",
            "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key], check=True, capture_output=True)
        self.variables |= {"ETCDCTL_CACERT": certificate, "ETCDCTL_CERT": certificate, "ETCDCTL_KEY": key}
        checks = ["--client-cert-auth", "--trusted-ca-file", certificate, "--peer-client-cert-auth"] if mutual else []
        return ["--cert-file", certificate, "--key-file", key, *checks,
                "--peer-cert-file", certificate, "--peer-key-file", key, "--peer-trusted-ca-file", certificate]

    def endpoints(self, name):
        return ",".join(member.url for member in self.members[name])

    def leader(self, name):
        """Waits until all members respond, and returns the leader's URL."""
        deadline = time.monotonic() + START_TIMEOUT
        while time.monotonic() < deadline and all(member.process.poll() is None for member in self.members[name]):
            status = subprocess.run([options.tenure, "status", "--json", "--endpoints", self.endpoints(name)],
                                    capture_output=True, env=self.variables)
            members = [json.loads(line) for line in status.stdout.splitlines()]
            if status.returncode == 0 and all(member["reachable"] for member in members):
                return next(member["endpoint"] for member in members if member["leader"])
            time.sleep(0.2)
        raise SystemExit(f"The cluster did not start: {shlex.join(self.members[name][0].command)}")

    def bench(self, *flags):
        """Returns the results of `tenure bench`, in the order of the scenarios and then of the clusters."""
        command = [options.tenure, "bench", *map(str, flags), "--json", "--names", ",".join(self.members)]
        for index, name in enumerate(self.members):
            command += ["--against" if index else "--endpoints", self.endpoints(name)]
        with tempfile.TemporaryFile() as output:
            process = subprocess.Popen(command, stdout=output, env=self.variables)
            self.callback(process.kill)
            while process.poll() is None:
                for member in sum(self.members.values(), []):
                    member.restart_if_asked()
                time.sleep(0.1)
            if process.returncode:
                raise SystemExit(f"This failed: {shlex.join(command)}")
            output.seek(0)
            return [json.loads(line) for line in output]

    def load(self, operations, shape, *flags, rounds=None, seconds=None, max_write=MAX_WRITE_MIB):
        return self.bench("load", "--operations", operations, "--loads", shape, "--rounds", rounds or options.rounds,
                          "--duration", seconds or options.seconds, "--max-write", max_write, *flags)

    def h2load(self, name, shape, method, request, url=None, wrapper=()):
        """Returns the requests per second, and the microseconds of h2load's CPU time for each."""
        body, url = pathlib.Path(self.folder, "body"), f"{url or self.leader(name)}/etcdserverpb.KV/{method}"
        body.write_bytes(b"\0" + len(request).to_bytes(4, "big") + request)
        connections, streams = shape.split("x")
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        output = subprocess.check_output([
            *wrapper, "h2load", f"-c{connections}", f"-m{streams}", f"-D{options.seconds}", "-d", body,
            "-H", "content-type: application/grpc", "-H", "te: trailers", url], text=True)
        cpu = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before
        count = int(re.search(r"(\d+) succeeded", output)[1])
        # A gRPC error also has the status 200, but no body. A response has at least its header of 30 bytes.
        if not count or int(re.search(r"\((\d+)\) data", output)[1]) < count * 30:
            raise SystemExit(f"h2load failed:\n{output}")
        return count / options.seconds, 1e6 * cpu / count


def servers():
    return {"Tenure": [options.tenure, "serve"], **ETCD}


def selected(rows):
    return [row for row in rows if re.search(options.only, row)]


def rates(medians):
    """The cells with each cluster's rate, and with the ratio of the first to the best of the others."""
    return [*(f"{median:,.0f}" for median in medians), f"{medians[0] / max(medians[1:]):.2f}"]


def throughput():
    require("h2load", "Debian has it in nghttp2-client")
    rows, checks = [], []
    with Clusters() as clusters:
        clusters.start(servers())
        for scenario in selected(SCENARIOS):
            operation, shape = scenario.split()
            results = clusters.load(operation, shape)
            rows.append([scenario, *rates([result["median"] for result in results]),
                         ", ".join("{p50:.2f} / {p99:.1f}".format(**result["latencyMs"]) for result in results)])
            if scenario in CROSS_CHECKS:
                rounds = [[clusters.h2load(name, shape, *CROSS_CHECKS[scenario]) for name in servers()]
                          for _ in range(options.rounds)]
                checks.append([
                    scenario, *rates([statistics.median(rate for rate, _ in runs) for runs in zip(*rounds)]), rows[-1][-2],
                    f"{statistics.median(runs[0][1] for runs in rounds):.1f} / {results[0]['cpuMicroseconds']:.1f}"])
    print_table(["per second", *servers(), "ratio", "p50 / p99 in ms, in the same order"], rows)
    print_table(["per second, by h2load", *servers(), "ratio", "by `tenure bench`",
                 "µs of CPU for a request: h2load / `tenure bench`"], checks)


def failover():
    compared = {"Tenure": servers()["Tenure"], "Tenure auto": [*servers()["Tenure"], "--election-timeout", "auto"], **ETCD}
    rows = []
    with Clusters() as clusters:
        clusters.start(compared)
        files = shlex.quote(clusters.folder) + "/${TENURE_BENCH_LEADER##*:}"
        for name in selected(["SIGKILL", "SIGSTOP", "SIGTERM"]):
            results = clusters.bench(
                "failover", "--rounds", options.rounds, "--settle", options.seconds,
                "--stop", f"read pid <{files}.pid; kill -{name[3:]} $pid",
                "--start", f": >{files}.restart; while [ -e {files}.restart ]; do sleep 0.1; done")
            rows.append([name, *(f"{min(each['rounds']):,.0f} / {each['median']:,.0f} / {max(each['rounds']):,.0f}"
                                 for each in results)])
    print_table(["ms: min / median / max", *compared], rows)


def growth():
    compared = {name: servers()[name] for name in ("Tenure", "etcd 3.5")}
    rows = []
    for case in selected(GROWTH):
        shape, flags = GROWTH[case]
        with Clusters() as clusters:
            clusters.start(compared, **shape)
            medians = [result["median"] for result in clusters.load("put,read", "64x16", *flags)]
            rows.append([case, *rates(medians[:2]), *rates(medians[2:]), " / ".join(
                f"{max(member.peak_mib() for member in members):,.0f}" for members in clusters.members.values())])
    print_table(["per second, 64x16", "puts: Tenure", "etcd 3.5", "ratio", "reads: Tenure", "etcd 3.5", "ratio",
                 "peak MiB of a member"], rows)


def overload():
    rows = []
    for name in selected(servers()):
        with Clusters() as clusters:
            clusters.start({name: servers()[name]})
            [usual] = clusters.load("put", "64x16", rounds=1)
            before = max(member.peak_mib() for member in clusters.members[name])
            [result] = clusters.load(
                "put", "64x512", "--rate", round(10 * usual["median"]),
                rounds=1, seconds=4 * options.seconds, max_write=100 * MAX_WRITE_MIB)
            rows.append([
                name, f"{usual['median']:,.0f}", f"{result['median']:,.0f}",
                *(f"{result[field]:,}" for field in ("refused", "dropped", "unsent", "elections")),
                f"{before:,.0f} / {max(member.peak_mib() for member in clusters.members[name]):,.0f}"])
    print_table(["", "puts per second", "at ten times that rate", "refused", "dropped", "unsent", "elections",
                 "peak MiB of a member: before / after"], rows)


def counts():
    require("h2load", "Debian has it in nghttp2-client")
    require("perf", "Debian has it in linux-perf")
    rows = []
    for name in servers():
        with Clusters() as clusters:
            clusters.start({name: servers()[name]})
            totals = pathlib.Path(clusters.folder, "totals")
            perf = ["perf", "stat", "-x,", "-o", totals, "-e", ",".join(event for event, _ in EVENTS.values()),
                    "-p", ",".join(str(member.process.pid) for member in clusters.members[name]), "--"]
            for scenario in selected(CROSS_CHECKS):
                rate, _ = clusters.h2load(name, scenario.split()[1], *CROSS_CHECKS[scenario], wrapper=perf)
                counted = zip(re.findall(r"^([\d.]+),", totals.read_text(), re.MULTILINE), EVENTS.values(), strict=True)
                rows.append([scenario, name, *(
                    f"{float(total) * factor / rate / options.seconds:.1f}" for total, (_, factor) in counted)])
    print_table(["for one request", "", *EVENTS], sorted(rows))


def ceiling():
    require("h2load", "Debian has it in nghttp2-client")
    require(options.bare, "dotnet publish tools/bench/Tenure.BareKestrel -r linux-x64 builds it, and --bare names it")
    with Clusters() as clusters:
        bare = clusters.enter_context(subprocess.Popen([options.bare], stdout=subprocess.PIPE, text=True))
        clusters.callback(bare.kill)
        clusters.start({"Tenure": servers()["Tenure"]})
        clusters.h2load("Tenure", "1x1", *PUT)
        urls = [clusters.leader("Tenure"), bare.stdout.readline().strip()]
        rounds = [[clusters.h2load("Tenure", "64x16", "Range", KEY + b"\x38\x01", url)[0] for url in urls]
                  for _ in range(options.rounds)]
    print_table(["per second, by h2load", "Tenure", "bare Kestrel", "ratio"],
                [["serializable-read 64x16", *rates([statistics.median(runs) for runs in zip(*rounds)])]])


def print_table(header, rows):
    for row in header, ["---"] * len(header), *rows:
        print("| " + " | ".join(row) + " |")
    print()


def require(program, remedy):
    if not shutil.which(program):
        parser.error(f"{program} is missing: {remedy}")


def positive(text):
    if int(text) < 1:
        raise ValueError
    return int(text)


if __name__ == "__main__":
    modes = {mode.__name__: mode for mode in (throughput, failover, growth, overload, counts, ceiling)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mode", choices=modes)
    parser.add_argument("tenure", help="the path of the native command")
    parser.add_argument("--rounds", type=positive, default=3, help="interleaved rounds of each measurement (3)")
    parser.add_argument("--seconds", type=positive, default=2, help="the length of a round, or of the writes before a signal (2)")
    parser.add_argument("--only", default="", metavar="REGEX", help="measure only the rows whose names match")
    parser.add_argument("--bare", default="artifacts/publish/Tenure.BareKestrel/release_linux-x64/Tenure.BareKestrel",
                        help="the path of the native tools/bench/Tenure.BareKestrel")
    options = parser.parse_args()
    require(options.tenure, "./pack builds it")
    require(ETCD["etcd 3.4"][0], "Debian has it in etcd-server")
    require(ETCD["etcd 3.5"][0], "run tools/servers/get-etcd.sh artifacts")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    modes[options.mode]()
