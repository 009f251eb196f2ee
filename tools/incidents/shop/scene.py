"""Makes one incident: starts three replicas, plants the fault, waits for the recovery, and stores the logs and the truth."""

import contextlib
import dataclasses
import json
import os
import shutil
import signal
import tempfile
import time

from lab import wait_until
from shop.otlp import Collector
from shop.plan import LEASE, REPLICAS
from shop.replica import Replica, whole_lines

PARTITIONS = 6
DEADLINE = 40
ORDERLY = ("resigned", "handed_over")


class Spoiled(Exception):
    """Something happened that the plan does not have, as on a busy machine."""


def make(plan, postgres, into):
    database = f"shop{plan.seed}"
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="incident-"))
        postgres.create(database)
        stack.callback(postgres.drop, database)
        collector = stack.enter_context(contextlib.closing(Collector(f"{folder}/otlp.json"))) if plan.logger == "otlp" else None
        replicas = {name: stack.enter_context(contextlib.closing(Replica(name, plan, folder, postgres, database, collector)))
                    for name in REPLICAS}
        truth = play(plan, replicas)
        # The logs are taken while everything runs, and before the facts, so that the facts cover every line.
        logs = {plan.files[name]: whole_lines(replica.log) for name, replica in replicas.items()}
        truth["closed"] = time.time()
        done = works(replicas)
        truth.update(holds=[work for work in done if "tick" not in work], runs=[work for work in done if "tick" in work],
                     leases=postgres.leases(database), losses=[loss for replica in replicas.values() for loss in replica.losses()])
    check(truth)
    shutil.rmtree(into, ignore_errors=True)
    os.makedirs(into)
    for name, content in {**logs, "truth.json": json.dumps(truth, indent=1).encode() + b"\n"}.items():
        with open(os.path.join(into, name), "wb") as file:
            file.write(content)
    return truth


def play(plan, replicas):
    truth = {**dataclasses.asdict(plan), "has_times": plan.has_times, "started": time.time(), "disturbance": None, "restart": None}
    for replica in replicas.values():
        replica.start()
    wait_until(lambda: is_healthy(replicas, 0), "the service has started", DEADLINE)
    time.sleep(plan.calm_seconds)
    if plan.disturbed:
        truth["disturbance"] = time.time()
        replicas[plan.disturbed].proxy.set("reset")
        time.sleep(plan.disturbance_seconds)
    held = wait_until(lambda: is_healthy(replicas, truth["disturbance"] or 0), "the service is healthy", DEADLINE)
    victim = replicas[plan.target or held["outbox"]]
    victims = list(replicas.values()) if plan.fault == "outage" else [victim]
    truth.update(victim=None if plan.fault == "outage" else victim.name, victims=[each.name for each in victims], begin=time.time())
    if plan.fault in ("kill", "stop"):
        victim.end(signal.SIGKILL if plan.fault == "kill" else signal.SIGTERM)
        truth["end"] = time.time()
        if plan.seconds is not None:
            time.sleep(plan.seconds)
            truth["restart"] = time.time()
            victim.start()
    else:
        interrupt(plan, victims)
        truth["end"] = time.time()
    wait_until(lambda: is_healthy(replicas, truth["end"]), "the service has recovered", DEADLINE)
    # A logger writes in the background, and the exporter of OTLP sends a batch every 200 ms.
    time.sleep(0.4)
    if sum(replica.runs() for replica in replicas.values()) != len(replicas) - (plan.seconds is None):
        raise Spoiled("a replica ended by itself")
    return truth


def interrupt(plan, victims):
    for victim in victims:
        victim.process.send_signal(signal.SIGSTOP) if plan.fault == "pause" else victim.proxy.set(plan.mode)
    time.sleep(plan.seconds)
    for victim in victims:
        victim.process.send_signal(signal.SIGCONT) if plan.fault == "pause" else victim.proxy.set("forward")


def works(replicas):
    return sorted((work for replica in replicas.values() for work in replica.works()), key=lambda work: work["since"])


def is_healthy(replicas, since):
    """The holders by name, if everything has one holder, the partitions are balanced, and a report has succeeded since then."""
    done = works(replicas)
    holds = [work for work in done if "tick" not in work and work["until"] is None]
    held = {work["name"]: work["holder"] for work in holds}
    alive = [name for name, replica in replicas.items() if replica.runs()]
    shares = [sum(holder == name for what, holder in held.items() if what != "outbox") for name in alive]
    reported = any(work["name"] == "report" and work["result"] == "succeeded" and work["since"] > since for work in done)
    return len(holds) == len(held) == PARTITIONS + 1 and max(shares) == min(shares) and (reported or not since) and held


def check(truth):
    """Only the fault may cost a lease. A restarted replica is not a victim any more."""
    def is_planted(holder, since, until):
        last_start = truth["end"] + (0.5 if truth["fault"] in ("pause", "cut", "outage") else 0)
        return holder in truth["victims"] and truth["fault"] != "stop" and since <= last_start and until >= truth["begin"]

    for loss in truth["losses"]:
        if loss["reason"] not in ORDERLY and not is_planted(loss["holder"], loss["time"] - LEASE, loss["time"]):
            raise Spoiled(f"{loss['holder']} had a loss ({loss['reason']}) {loss['time'] - truth['begin']:+.1f} s from the fault")
    for lease in truth["leases"]:
        if not lease["released"] and lease["until"] < truth["closed"] and not is_planted(lease["holder"], lease["since"], lease["until"]):
            raise Spoiled(f"{lease['holder']} let {lease['name']} expire {lease['until'] - truth['begin']:+.1f} s from the fault")
        is_voluntary = lease["until"] < truth["begin"] or lease["holder"] not in truth["victims"]
        if lease["released"] and lease["name"] == "outbox" and lease["until"] < truth["closed"] and is_voluntary:
            raise Spoiled(f"{lease['holder']} resigned from {lease['name']} {lease['until'] - truth['begin']:+.1f} s from the fault")
    # A pause that is too short for a loss can still make a replica log that it was paused.
    for run in truth["runs"]:
        if run["holder"] not in truth["victims"] and (run["until"] or truth["closed"]) - run["since"] > LEASE:
            raise Spoiled(f"{run['holder']} was too slow in {run['name']}")
