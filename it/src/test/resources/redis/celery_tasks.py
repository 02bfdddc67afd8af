"""Runs a Celery worker and its client. Arguments: the Redis port and the Sentinel port."""
import sys

from celery import Celery, chord
from celery.contrib.testing.worker import start_worker

app = Celery(
    "tasks",
    broker=f"sentinel://127.0.0.1:{sys.argv[2]}/2",
    backend=f"redis://127.0.0.1:{sys.argv[1]}/3",
)
app.conf.broker_transport_options = {"master_name": "mymaster"}
app.conf.task_acks_late = True


@app.task
def total(numbers):
    return sum(numbers)


def report(name, result):
    print("=>", name, result, file=sys.__stdout__, flush=True)


with start_worker(app, perform_ping_check=False, shutdown_timeout=60):
    report("task", total.delay([1, 2]).get(60))
    report("countdown", total.apply_async([[3, 4]], countdown=0.2).get(60))
    report("chord", chord([total.s([i, i]) for i in range(5)])(total.s()).get(60))
    report("ping", len(app.control.ping(timeout=60, limit=1)))
