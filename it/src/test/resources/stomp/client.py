"""Sends, nacks and acks with stomp.py in each protocol version. The argument is the STOMP port."""
import queue
import sys

import stomp


class Inbox(stomp.ConnectionListener):
    def __init__(self):
        self.frames = queue.Queue()

    def on_message(self, frame):
        self.frames.put(frame)

    on_error = on_message


for kind in (stomp.Connection10, stomp.Connection11, stomp.Connection12):
    client = kind([("127.0.0.1", int(sys.argv[1]))])
    client.transport.vhost = "/"
    inbox = Inbox()
    client.set_listener("", inbox)
    client.connect("guest", "guest", wait=True)
    destination = "/queue/python-" + client.version
    client.subscribe(destination, id="1", ack="client")
    for body, end in (("aborted", client.abort), ("committed", client.commit)):
        transaction = client.begin()
        client.send(destination, body, transaction=transaction, colour="red")
        end(transaction)
    frame = inbox.frames.get(timeout=60)
    subscription = ["1"] if client.version == "1.1" else []
    if client.version != "1.0":
        client.nack(frame.headers["message-id"], *subscription)
        frame = inbox.frames.get(timeout=60)
    client.ack(frame.headers["message-id"], *subscription)
    print(client.version, frame.body, frame.headers["colour"], frame.headers["redelivered"])
    client.disconnect()
