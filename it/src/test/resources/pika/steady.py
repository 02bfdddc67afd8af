"""Runs one publisher, which waits for each confirm, and one consumer against nodes that stay up. Prints any anomalies at the end.

Usage: python3 steady.py PUBLISH_PORT CONSUME_PORT QUEUE. Stops when standard input is closed."""

import struct
import sys
import threading

import pika

publish_port, consume_port, queue = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
noticed = []
sent = 0
last = -1
again = 0
over = threading.Event()
all_came = threading.Event()


def connect(port):
    return pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", port))


def came(channel, method, properties, body):
    global last, again
    number = struct.unpack(">q", body)[0]
    if number <= last:
        again += 1
        if not method.redelivered:
            noticed.append("message %d comes again and is not marked" % number)
    elif number != last + 1:
        noticed.append("message %d comes after %d" % (number, last))
    last = max(last, number)
    channel.basic_ack(method.delivery_tag)
    if over.is_set() and last == sent - 1:
        all_came.set()


def consume():
    try:
        channel = connect(consume_port).channel()
        channel.basic_qos(prefetch_count=50)
        channel.add_on_cancel_callback(lambda frame: noticed.append("the consumer was cancelled"))
        channel.basic_consume(queue, came)
        channel.start_consuming()
    except Exception as failed:
        noticed.append("consuming failed: %r" % failed)
    all_came.set()


publisher = connect(publish_port).channel()
publisher.queue_declare(queue, durable=True)
publisher.confirm_delivery()
threading.Thread(target=consume, daemon=True).start()
threading.Thread(target=lambda: (sys.stdin.read(), over.set()), daemon=True).start()
persistent = pika.BasicProperties(delivery_mode=2)
try:
    while not over.is_set() or sent == 0:
        publisher.basic_publish("", queue, struct.pack(">q", sent), persistent)
        sent += 1
        publisher.connection.sleep(0.005)
    # A final message lets the consumer detect the end of the run.
    publisher.basic_publish("", queue, struct.pack(">q", sent), persistent)
    sent += 1
except Exception as failed:
    noticed.append("publishing failed: %r" % failed)
    all_came.set()
while not all_came.wait(1) and last != sent - 1:
    pass
print("confirmed %d, again %d" % (sent, again))
for one in noticed:
    print("noticed:", one)
