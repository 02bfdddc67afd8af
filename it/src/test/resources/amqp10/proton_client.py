"""Uses a node with Qpid Proton, and exchanges messages with pika. The argument is the AMQP port."""
import sys
import unittest
import uuid

import pika
from proton import Array, Data, Delivery, Described, Message, UNDESCRIBED
from proton import char, decimal64, symbol, timestamp, ubyte, ulong
from proton.handlers import MessagingHandler, TransactionHandler
from proton.reactor import Container, Copy, Filter, Selector
from proton.utils import BlockingConnection

PORT = int(sys.argv.pop())
URL = f"amqp://127.0.0.1:{PORT}"


class AbortThenCommit(MessagingHandler, TransactionHandler):
    def __init__(self, address):
        super().__init__()
        self.address = address
        self.body = "aborted"

    def on_start(self, event):
        self.container = event.container
        self.connection = self.container.connect(URL, reconnect=False)
        self.sender = self.container.create_sender(self.connection, self.address)
        self.container.declare_transaction(self.connection, handler=self)

    def on_transaction_declared(self, event):
        self.transaction = event.transaction
        self.transaction.send(self.sender, Message(self.body))

    def on_settled(self, event):
        if self.body == "aborted":
            self.transaction.abort()
        else:
            self.transaction.commit()

    def on_transaction_aborted(self, event):
        self.body = "committed"
        self.container.declare_transaction(self.connection, handler=self)

    def on_transaction_committed(self, event):
        self.connection.close()


class ProtonTest(unittest.TestCase):
    def setUp(self):
        self.channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", PORT)).channel()
        self.addCleanup(self.channel.connection.close)
        self.connection = BlockingConnection(URL, timeout=20)
        self.addCleanup(self.connection.close)
        self.declare({})

    def declare(self, arguments):
        self.queue = str(uuid.uuid4())
        self.channel.queue_declare(self.queue, durable=True, arguments=arguments)
        self.address = "/queues/" + self.queue
        self.sender = self.connection.create_sender(self.address)

    def receiver(self, options=None):
        return self.connection.create_receiver(self.address, name=str(uuid.uuid4()), options=options)

    def test_values_keep_their_types(self):
        properties = {"a": ulong(2**64 - 1), "b": ubyte(200), "c": timestamp(-1), "d": symbol("s"),
                      "e": char("\U0001f600"), "f": None, "g": decimal64(7), "\u00e9": b"\0"}
        annotations = {symbol("x-empty"): Array(UNDESCRIBED, Data.INT), symbol("x-map"): {1: [None]},
                       symbol("x-symbols"): Array(UNDESCRIBED, Data.SYMBOL, symbol("a"))}
        receiver = self.receiver()
        for body in [None, "", "\u00e9", b"x" * 1_000_000, list(range(5000)), {"k": 1.5}, Described(symbol("d"), 1)]:
            sent = Message(body, id=uuid.uuid4(), properties=properties, annotations=annotations, durable=True)
            self.sender.send(sent)
            received = receiver.receive()
            receiver.accept()
            self.assertEqual((received.body, received.id), (body, sent.id))
            self.assertEqual(repr(received.properties), repr(properties))
            for key, value in annotations.items():
                self.assertEqual(received.annotations[key], value)

    def test_unusual_amqp_091_properties_are_delivered(self):
        receiver = self.receiver()
        for fields in [{"content_type": "t\u00e9xt", "content_encoding": "\u00e9"}, {"timestamp": 2**63 + 1},
                       {"headers": {"x-\u00e9": 1, "": None, "x-list": [None, {"a": []}], "JMSXGroupSeq": -1}},
                       {"headers": {"x-death": [1, {}]}}, {"headers": {"x-death": []}},
                       {"headers": {"x-mainstay-amqp10": b"\1"}}, {"reply_to": "topic://", "priority": 255},
                       {"content_type": "message/vnd.rabbitmq.amqp"}]:
            with self.subTest(fields):
                self.channel.basic_publish("", self.queue, b"m", pika.BasicProperties(**fields))
                self.assertEqual(receiver.receive().body, b"m")
                receiver.accept()

    def test_only_a_failed_delivery_is_counted(self):
        self.sender.send(Message("m"))
        receiver = self.receiver()
        counts = []
        for outcome, failed in [(Delivery.RELEASED, False), (Delivery.MODIFIED, False),
                                (Delivery.MODIFIED, True), (Delivery.ACCEPTED, False)]:
            counts.append(receiver.receive().delivery_count)
            receiver.fetcher.unsettled[0].local.failed = failed
            receiver.settle(outcome)
        self.assertEqual(counts, [0, 0, 0, 1])

    def test_released_message_reaches_the_delivery_limit(self):
        dead_letters = self.receiver()
        self.declare({"x-queue-type": "quorum", "x-delivery-limit": 1,
                      "x-dead-letter-exchange": "", "x-dead-letter-routing-key": self.queue})
        self.sender.send(Message("m"))
        receiver = self.receiver()
        for _ in range(2):
            receiver.receive()
            receiver.release(delivered=False)
        self.assertEqual(dead_letters.receive().annotations["x-first-death-reason"], "delivery_limit")

    def test_browser_and_selector(self):
        for n in range(2):
            self.sender.send(Message(n, properties={"n": n}))
        self.assertEqual(self.receiver(Copy()).receive().body, 0)
        self.assertEqual(self.receiver(Selector("n = 1")).receive().body, 1)
        self.assertEqual(self.receiver().receive().body, 0)

    def test_stream_has_offsets_and_selectors(self):
        self.declare({"x-queue-type": "stream"})
        for n in range(2):
            self.sender.send(Message(n, properties={"n": n}))
        name = symbol("rabbitmq:stream-offset-spec")
        self.assertEqual(self.receiver(Filter({name: Described(name, ulong(1))})).receive().body, 1)
        selector = Described(symbol("apache.org:selector-filter:string"), "n = 1")
        filters = Filter({name: Described(name, "first"), symbol("selector"): selector})
        self.assertEqual(self.receiver(filters).receive().body, 1)

    def test_anonymous_sender_reaches_a_dynamic_node(self):
        replies = self.connection.create_receiver(None, dynamic=True)
        self.connection.create_sender(None).send(Message("m", address=replies.remote_source.address))
        self.assertEqual(replies.receive().body, "m")

    def test_transactions(self):
        Container(AbortThenCommit(self.address)).run()
        self.assertEqual(self.receiver().receive().body, "committed")


unittest.main()
