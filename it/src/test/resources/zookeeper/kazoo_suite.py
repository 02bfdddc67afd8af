"""Runs kazoo's test suite against a node instead of ZooKeeper.

Usage: kazoo_suite.py HOST:PORT PYTEST-ARGUMENT...
"""
import os
import sys
import unittest.mock

import pytest
from kazoo.testing import harness


class Node:
    """Stub of the server object that the tests expect. The caller starts and stops the real node."""

    running = True

    def __init__(self, address):
        self.address = address
        self.client_port = int(address.rsplit(":", 1)[1])

    def run(self):
        pass

    stop = reset = destroy = run


class Cluster(list):
    def start(self):
        pass

    stop = terminate = reset = start


# Excluded tests: Mainstay responds to an oversized request and keeps the connection open; it rejects
# dynamic reconfiguration and read-only mode; and two tests restart their server.
LEFT_OUT = ("large_value", "TestReconfig", "TestReadOnlyMode", "request_queuing")

address, arguments = sys.argv[1], sys.argv[2:]
# The tests import the backport of this module, which python3-kazoo does not depend on.
sys.modules["mock"] = unittest.mock
os.environ["ZOOKEEPER_VERSION"] = "3.9.4"
harness.get_global_cluster = lambda cluster=Cluster([Node(address)]): cluster
sys.exit(pytest.main(["-q", "-p", "no:cacheprovider", "--tb=short", "-k", "not " + " and not ".join(LEFT_OUT), *arguments]))
