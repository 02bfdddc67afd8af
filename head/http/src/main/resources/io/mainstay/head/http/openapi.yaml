openapi: 3.1.0
info:
  title: Mainstay admin API
  version: v1
  license:
    name: Apache-2.0
    identifier: Apache-2.0
  description: |
    The API on the `http` listener (port 8700), for operators and their tools. The `mainstay` CLI and the console use only this API.

    A node that listens on loopback and has no users requires no authentication. Once users exist, each request needs credentials:
    HTTP Basic, a Bearer token, or a session cookie. A MONITOR can read status and metrics, a VIEWER can also read stored data with its
    secrets masked, an OPERATOR can also change resources, and an ADMIN can also
    view and manage users. The SERVICE and CLIENT roles have no access, except as stated under the `coordination` tag.

    The routes and fields of one release keep working in the next, which may add new ones. A field whose name ends in `Ms` is a Unix time or a duration in milliseconds.

    Names in a path are percent-encoded. Write the names `.` and `..` as `=.` and `=..`.
servers:
  - url: http://127.0.0.1:8700
security:
  - basic: []
  - token: []
  - session: []
tags:
  - name: node
    description: Health, metrics, backup and access settings of the node.
  - name: cluster
    description: Cluster membership, replicas and leadership.
  - name: traffic
    description: Connections, request rates and the service map.
  - name: session
    description: Browser sign-in.
  - name: users
    description: Users, passwords and tokens.
  - name: namespaces
    description: Namespaces and their quotas.
  - name: registry
    description: Services and their instances.
  - name: kv
    description: The keys and leases of etcd and Consul. Keys are UTF-8 text in which `\xNN` stands for one byte.
  - name: redis
    description: The Redis keyspace. Keys and values are UTF-8 text in which `\xNN` stands for one byte.
  - name: documents
    description: Configuration documents. Their namespaces need not be created.
  - name: transactions
    description: Global transactions across services. Clients begin them on the `dtm` listener.
  - name: messaging
    description: Queues, exchanges, bindings, topics and their clients.
  - name: rocketmq
    description: Consumer groups and messages as RocketMQ clients see them. Topics have their RocketMQ names.
  - name: gateway
    description: Gateway routes.
  - name: coordination
    description: Znodes, locks and their sessions. The SERVICE role can use locks and counters.
paths:
  /livez:
    get:
      tags: [node]
      operationId: alive
      summary: Liveness probe. Needs no credentials, and also accepts HEAD.
      security: []
      responses:
        "200":
          description: The process is responding.
          content: { text/plain: { schema: { type: string } } }
  /readyz:
    get:
      tags: [node]
      operationId: ready
      summary: Readiness probe, which reports whether the node serves clients. Needs no credentials, and also accepts HEAD.
      security: []
      parameters:
        - name: local
          in: query
          description: Also succeeds without a quorum, when the node still serves the registry and the gateway, unless another node is known to serve all clients.
          schema: { type: boolean, default: false }
      responses:
        "200":
          description: Every raft group has a leader, the journal accepts writes, and the node can serve what the others can.
          content: { text/plain: { schema: { type: string } } }
        "503":
          description: The node is not ready yet, or is no longer ready.
          content: { text/plain: { schema: { type: string } } }
  /may-stop:
    get:
      tags: [node]
      operationId: awaitMayStop
      summary: Reports whether this node can stop without an outage, for a preStop hook. Needs no credentials.
      security: []
      parameters:
        - name: delay
          in: query
          description: Seconds before the first check.
          schema: { type: integer, minimum: 0, maximum: 3600, default: 0 }
        - name: wait
          in: query
          description: Seconds for which to repeat the check while the node may not stop.
          schema: { type: integer, minimum: 0, maximum: 3600, default: 0 }
      responses:
        "200":
          description: The cluster stays available without this node, or it is the only node.
          content: { text/plain: { schema: { type: string } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "503":
          description: The node may not stop.
          content: { text/plain: { schema: { type: string } } }
  /metrics:
    get:
      tags: [node]
      operationId: metrics
      summary: Returns metrics in the Prometheus text format. Requires the MONITOR role.
      responses:
        "200":
          description: The current metrics.
          content: { text/plain: { schema: { type: string } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/openapi.yaml:
    get:
      tags: [node]
      operationId: describe
      summary: Returns this OpenAPI document. Requires the MONITOR role.
      responses:
        "200":
          description: An OpenAPI 3.1 document.
          content: { application/yaml: { schema: { type: string } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/overview:
    get:
      tags: [node]
      operationId: overview
      summary: Returns the node's status and statistics. Requires the MONITOR role.
      responses:
        "200":
          description: Name, version, addresses, memory, journal, raft groups and registry totals.
          content: { application/json: { schema: { $ref: "#/components/schemas/Overview" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/history:
    get:
      tags: [node]
      operationId: history
      summary: Returns the node's statistics and events for up to the last 24 hours. Requires the MONITOR role.
      parameters:
        - { name: lastMs, in: query, description: "Length of the period, which ends now.", schema: { type: integer, minimum: 1, maximum: 86400000, default: 600000 } }
        - { name: stepMs, in: query, description: "Sampling interval: 5000 (kept for one hour) or 60000. Default: the shortest interval that covers the period.", schema: { type: integer, enum: [5000, 60000] } }
      responses:
        "200":
          description: The time series and the events of the period.
          content: { application/json: { schema: { $ref: "#/components/schemas/History" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/backup:
    get:
      tags: [node]
      operationId: backup
      summary: Streams a point-in-time backup of the whole node, for `mainstay restore`. It contains password hashes and all messages. Requires the ADMIN role.
      parameters:
        - { name: allow-partial, in: query, description: Omits the raft groups that have no leader instead of failing., schema: { type: boolean, default: false } }
      responses:
        "200":
          description: A sequence of checksummed frames. The backup is valid only if it includes the end frame.
          content: { application/octet-stream: { schema: { type: string, format: binary } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/access:
    get:
      tags: [node]
      operationId: access
      summary: Returns which ports require authentication, and which clients are connected without credentials. Requires the MONITOR role.
      responses:
        "200":
          description: The access rule of each port, and the unauthenticated clients by name.
          content: { application/json: { schema: { $ref: "#/components/schemas/Access" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
    put:
      tags: [node]
      operationId: changeAccess
      summary: Closes ports, so that they require credentials, or opens them to networks or to all local clients, even if users are created later. Requires the ADMIN role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: Specify exactly one of `close` and `open`.
              additionalProperties: false
              properties:
                close: { type: array, items: { $ref: "#/components/schemas/Protocol" }, description: "Without `networks`, also removes all network rules of these ports." }
                open: { type: array, items: { $ref: "#/components/schemas/Protocol" }, description: "Without `networks`, only eureka, grpc, http and zookeeper." }
                networks: { type: array, items: { type: string }, description: The CIDR blocks whose rules are added or removed., example: [10.1.0.0/16] }
                role: { type: string, enum: [OPERATOR, VIEWER, SERVICE, CLIENT, MONITOR], description: The role of clients without credentials. Required to open a port to networks. }
                namespace: { type: string, default: default, description: "Their home, and the only namespace that they may use." }
      responses:
        "200":
          description: The new state of these ports, and the revision of the user table.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedPorts" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409":
          description: The node is reachable from other machines, so a port can be opened only to networks.
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster:
    get:
      tags: [cluster]
      operationId: cluster
      summary: Returns the cluster's nodes and raft groups, as reported by all nodes that respond within two seconds. Requires the MONITOR role.
      responses:
        "200":
          description: The nodes, the raft groups, and the failures that the cluster can tolerate.
          content: { application/json: { schema: { $ref: "#/components/schemas/Cluster" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/invitations:
    post:
      tags: [cluster]
      operationId: invite
      summary: Creates an invitation with which one node can join within an hour. The first invitation opens the peer port. Requires the ADMIN role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                address: { type: string, description: The `host` or `host:port` at which other machines reach this node. Required for the first invitation., example: "10.0.0.7:7000" }
      responses:
        "200":
          description: The values for `mainstay start --join ADDRESS --token TOKEN` on the new machine. The token is returned only once.
          content: { application/json: { schema: { $ref: "#/components/schemas/Invitation" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/finalize:
    post:
      tags: [cluster]
      operationId: finalizeUpgrade
      summary: Finalizes an upgrade. The nodes then write formats that only the new release can read. Requires the ADMIN role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                dryRun: { type: boolean, description: Reports the effect without changing anything. }
      responses:
        "200":
          description: The previous and the new format level.
          content: { application/json: { schema: { $ref: "#/components/schemas/Upgrade" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/confirm-time:
    post:
      tags: [cluster]
      operationId: confirmTime
      summary: Confirms that a gap in time is real, so that retention and the pruning of backups follow it. Rejected if there is no gap. Requires the ADMIN role.
      responses:
        "200":
          description: Retention follows the clock again.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/groups/{group}/accept-damage:
    parameters:
      - name: group
        in: path
        required: true
        description: The number of the raft group.
        schema: { type: integer }
    post:
      tags: [cluster]
      operationId: acceptDamage
      summary: Lets a raft group be copied to other nodes although some of its messages are corrupt on every reachable replica. Requires the ADMIN role.
      responses:
        "200":
          description: The nodes with a replica have accepted the damage until they restart.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/settings:
    post:
      tags: [cluster]
      operationId: storeSettings
      summary: Stores the settings of a migration plan on all nodes, and opens closed listeners. Other keys are rejected. Requires the ADMIN role.
      parameters:
        - name: overwrite
          in: query
          description: Replaces values that were stored earlier.
          schema: { type: boolean, default: false }
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [settings]
              properties:
                settings: { type: object, additionalProperties: { type: string } }
      responses:
        "200":
          description: An outcome for each node and key.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [node, key, state, detail]
                      properties:
                        node: { type: string }
                        key: { type: string }
                        state:
                          type: string
                          enum: [UNCHANGED, APPLIED, PENDING, OVERRIDDEN, FAILED, STARTING]
                          description: PENDING needs a restart, and STARTING waits for the first poll of a Git mirror. OVERRIDDEN means that the node's own configuration has another value.
                        detail: { type: string }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/authority:
    post:
      tags: [cluster]
      operationId: replaceAuthority
      summary: Rotates the cluster CA and issues new certificates to all nodes. Responds when all nodes have them, which can take a minute. Requires the ADMIN role.
      responses:
        "200":
          description: The CA was replaced.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/nodes/{node}:
    parameters:
      - $ref: "#/components/parameters/Node"
    delete:
      tags: [cluster]
      operationId: removeNode
      summary: Permanently removes a node, whether it is up or down, and stops its process. Rejected if the remaining nodes could not continue without it. Requires the ADMIN role.
      parameters:
        - name: lose-data
          in: query
          description: If `true`, removes the node even if it holds the only replica of some data.
          schema: { type: boolean, default: false }
        - name: evacuate
          in: query
          description: If `true`, a running node stays until its replicas have moved, provided that another node accepts replicas.
          schema: { type: boolean, default: false }
      responses:
        "200":
          description: The removed node.
          content: { application/json: { schema: { $ref: "#/components/schemas/RemovedNode" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/nodes/{node}/drained:
    parameters:
      - $ref: "#/components/parameters/Node"
    put:
      tags: [cluster]
      operationId: drainNode
      summary: Drains a node by transferring its leaderships to other nodes. It leads no raft group until it restarts. Responds before the transfers complete. Requires the ADMIN role.
      responses:
        "200":
          description: The node.
          content: { application/json: { schema: { $ref: "#/components/schemas/Drained" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [cluster]
      operationId: undrainNode
      summary: Undrains a node, so that it can lead raft groups again. Requires the ADMIN role.
      responses:
        "200":
          description: The node.
          content: { application/json: { schema: { $ref: "#/components/schemas/Drained" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/nodes/{node}/replacement:
    parameters:
      - $ref: "#/components/parameters/Node"
    get:
      tags: [cluster]
      operationId: replacement
      summary: Returns the plan for replacing a node, or the progress of its replacement. Requires the MONITOR role.
      responses:
        "200":
          description: The plan.
          content: { application/json: { schema: { $ref: "#/components/schemas/Replacement" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/nodes/{node}/replaced:
    parameters:
      - $ref: "#/components/parameters/Node"
    put:
      tags: [cluster]
      operationId: replaceNode
      summary: Starts replacing a node. It keeps its replicas until another node has taken over, and is then removed. Responds before the replacement completes. Requires the ADMIN role.
      parameters:
        - name: lose-data
          in: query
          description: If `true`, replaces the node even if it holds the only replica of some queues.
          schema: { type: boolean, default: false }
      responses:
        "200":
          description: The plan. If `needsMachine` is true, invite a new node.
          content: { application/json: { schema: { $ref: "#/components/schemas/Replacement" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [cluster]
      operationId: keepNode
      summary: Cancels the replacement of a node that has not been removed yet. Requires the ADMIN role.
      responses:
        "200":
          description: The node number.
          content: { application/json: { schema: { $ref: "#/components/schemas/NodeNumber" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/copies:
    get:
      tags: [cluster]
      operationId: copies
      summary: Returns the placement of the data replicas (queues, topics and transactions) and the proposed moves. Requires the MONITOR role.
      parameters:
        - name: from
          in: query
          description: Name or number of the source node. Without `from` and `to`, the cluster chooses by free disk space and load.
          schema: { type: string }
        - name: to
          in: query
          description: The destination node.
          schema: { type: string }
      responses:
        "200":
          description: The plan.
          content: { application/json: { schema: { $ref: "#/components/schemas/CopiesPlan" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [cluster]
      operationId: moveCopies
      summary: Starts moving data replicas to another node. The source keeps them until the move completes, and stays in the cluster. Responds before the move completes. Requires the ADMIN role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: { type: string, description: "Name or number of the source node. Without `from` and `to`, the cluster chooses." }
                to: { type: string }
      responses:
        "200":
          description: The plan. Only its first move is carried out.
          content: { application/json: { schema: { $ref: "#/components/schemas/CopiesPlan" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/nodes/{node}/copies:
    parameters:
      - $ref: "#/components/parameters/Node"
    put:
      tags: [cluster]
      operationId: keepCopies
      summary: Cancels a move of replicas from this node, and lets it host replicas again. Requires the ADMIN role.
      responses:
        "200":
          description: The node number.
          content: { application/json: { schema: { $ref: "#/components/schemas/NodeNumber" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/rebalance:
    post:
      tags: [cluster]
      operationId: rebalance
      summary: Measures the load of each raft group, then transfers leaderships so that the nodes have about equal load. Requires the ADMIN role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                seconds: { type: integer, minimum: 1, maximum: 60, default: 10, description: How long to measure. The response is delayed by this time. }
                byTurns: { type: boolean, description: "Gives each node the same number of leaderships instead, regardless of load." }
                dryRun: { type: boolean, description: Reports the effect without changing anything. }
      responses:
        "200":
          description: The leadership transfers. The nodes perform them one group at a time, within seconds.
          content: { application/json: { schema: { $ref: "#/components/schemas/Rebalance" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/nodes/{node}/removal:
    parameters:
      - $ref: "#/components/parameters/Node"
    get:
      tags: [cluster]
      operationId: removal
      summary: Returns the plan for permanently removing a node, without removing it. Requires the MONITOR role.
      parameters:
        - name: evacuate
          in: query
          description: If `true`, a running node stays until its replicas have moved, provided that another node accepts replicas.
          schema: { type: boolean, default: false }
      responses:
        "200":
          description: The plan.
          content: { application/json: { schema: { $ref: "#/components/schemas/Removal" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/cluster/nodes/{node}/may-stop:
    parameters:
      - $ref: "#/components/parameters/Node"
    get:
      tags: [cluster]
      operationId: mayStop
      summary: Checks whether a node can be stopped now without causing an outage. Requires the MONITOR role.
      responses:
        "200":
          description: The result and its reason.
          content: { application/json: { schema: { $ref: "#/components/schemas/MayStop" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/session:
    get:
      tags: [session]
      operationId: whoAmI
      summary: Returns the caller's identity. Requires the MONITOR role.
      responses:
        "200":
          description: The user and role. The user is empty if no users exist.
          content: { application/json: { schema: { $ref: "#/components/schemas/Session" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
    post:
      tags: [session]
      operationId: signIn
      summary: Starts a 12-hour session and sets its HttpOnly cookie. Intended for browsers; tools send credentials with each request.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [user, password]
              properties:
                user: { type: string }
                password: { type: string, format: password }
      responses:
        "200":
          description: The session has started.
          headers:
            Set-Cookie: { schema: { type: string }, description: "`mainstay-<cluster id>`: HttpOnly, SameSite=Strict, and Secure with TLS." }
          content: { application/json: { schema: { $ref: "#/components/schemas/Session" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [session]
      operationId: signOut
      summary: Ends the session that the cookie or the Bearer token identifies, if there is one.
      security: []
      responses:
        "200":
          description: The caller has no session now.
          content: { application/json: { schema: { $ref: "#/components/schemas/SignedOut" } } }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/session/methods:
    get:
      tags: [session]
      operationId: signInMethods
      summary: Returns whether the node offers single sign-on.
      security: []
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/SignInMethods" } } }
  /api/v1/session/authorization:
    post:
      tags: [session]
      operationId: beginSingleSignOn
      summary: "Begins the authorization code flow at the OpenID provider."
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [redirectUri]
              properties:
                redirectUri: { type: string, description: "The URL of the console, as it is registered at the provider." }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Authorization" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/session/code:
    post:
      tags: [session]
      operationId: finishSingleSignOn
      summary: "Redeems an authorization code, starts a session and sets its cookie."
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [code, verifier, redirectUri]
              properties:
                code: { type: string }
                verifier: { type: string, format: password }
                redirectUri: { type: string, description: "The URL of the console, as it is registered at the provider." }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Session" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/session/device:
    post:
      tags: [session]
      operationId: beginDeviceLogin
      summary: "Begins the device flow at the OpenID provider."
      security: []
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/DeviceGrant" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/session/device/token:
    post:
      tags: [session]
      operationId: finishDeviceLogin
      summary: "Starts a session once the user has confirmed the code. Until then it responds with 409 and the code authorization-pending or slow-down."
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [deviceCode]
              properties:
                deviceCode: { type: string, format: password }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/DeviceSession" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { description: The login has not been confirmed yet., content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } } }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/users:
    get:
      tags: [users]
      operationId: users
      summary: Lists all users, sorted by name and without secrets. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The users.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/User" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/users/{user}:
    parameters:
      - $ref: "#/components/parameters/User"
    get:
      tags: [users]
      operationId: user
      summary: Returns a user. Requires the ADMIN role.
      responses:
        "200":
          description: The user.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/User" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
    put:
      tags: [users]
      operationId: putUser
      summary: Creates a user, or updates the role, password, namespaces and home of an existing one. Requires the ADMIN role.
      description: |
        The first user is an ADMIN, and once it exists every request needs credentials. A new user without `password` gets a random one,
        which is returned in this response only. Omitted fields are unchanged; a new user without `namespaces` can access all namespaces.
        An ADMIN cannot be bound to namespaces, so promoting a user to ADMIN removes its binding. With `If-None-Match: *`, an existing
        user is not changed.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                role: { $ref: "#/components/schemas/Role" }
                password: { type: string, format: password, minLength: 1, maxLength: 256, description: At least 8 characters without `allowWeakPassword`. }
                allowWeakPassword: { type: boolean, default: false, description: "Accepts a short password. `mainstay doctor` names the user while its password is short or well known." }
                namespaces: { $ref: "#/components/schemas/Namespaces" }
                home: { $ref: "#/components/schemas/Home" }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedUser" } } }
        "201":
          description: Created. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/CreatedUser" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [users]
      operationId: removeUser
      summary: Deletes a user and its tokens. The last ADMIN can be deleted only after all other users, and not at all if the node is reachable from other machines. Requires the ADMIN role.
      responses:
        "200":
          description: Removed. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/users/{user}/password:
    parameters:
      - $ref: "#/components/parameters/User"
    put:
      tags: [users]
      operationId: changePassword
      summary: Changes a password. An ADMIN can change any password. Other users can change their own, and must send the old one as `current`.
      description: Ends the user's sessions; tokens stay valid. Without `password`, the node generates one and returns it in this response only.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                password: { $ref: "#/components/schemas/Password" }
                current: { type: string, format: password }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedUser" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/users/{user}/tokens/{label}:
    parameters:
      - $ref: "#/components/parameters/User"
      - name: label
        in: path
        required: true
        description: The purpose of the token. Labels follow the same rules as user names.
        schema: { type: string, maxLength: 64 }
    put:
      tags: [users]
      operationId: putToken
      summary: Creates a token, replacing any token with the same label. The token is returned in this response only. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      responses:
        "200":
          description: Created. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/CreatedToken" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [users]
      operationId: removeToken
      summary: Revokes a token. Requires the ADMIN role.
      responses:
        "200":
          description: Removed. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/access-keys:
    get:
      tags: [users]
      operationId: accessKeys
      summary: "Lists the access keys of RocketMQ clients, without their secrets. Requires the ADMIN role."
      parameters:
        - { name: user, in: query, description: "Selects the keys of one user.", schema: { type: string } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/AccessKey" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/access-keys/{id}:
    parameters:
      - { name: id, in: path, required: true, schema: { type: string } }
    get:
      tags: [users]
      operationId: accessKey
      summary: Returns an access key, without its secret. Requires the ADMIN role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/AccessKey" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
    put:
      tags: [users]
      operationId: putAccessKey
      summary: "Creates an access key, or replaces its secret. Requires the ADMIN role."
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [user]
              properties:
                user: { type: string, description: "The user whose permissions the key has." }
                secret: { type: string, description: "7 to 256 characters; generated if absent." }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedAccessKey" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [users]
      operationId: removeAccessKey
      summary: "Revokes an access key. Requires the ADMIN role."
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/role-mappings:
    get:
      tags: [users]
      operationId: roleMappings
      summary: "Lists the roles of the groups and service accounts of identity providers. Requires the ADMIN role."
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/RoleMapping" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/role-mappings/{subject}:
    parameters:
      - { name: subject, in: path, required: true, schema: { type: string } }
    get:
      tags: [users]
      operationId: roleMapping
      summary: Returns a role mapping. Requires the ADMIN role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/RoleMapping" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
    put:
      tags: [users]
      operationId: putRoleMapping
      summary: "Creates or replaces a role mapping. Requires the ADMIN role."
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [role]
              properties:
                subject: { type: string, description: "`oidc:GROUP`, `ldap:GROUP` or `client:ID`." }
                role: { $ref: "#/components/schemas/Role" }
                namespaces: { type: array, items: { type: string }, description: "Empty for all." }
                home: { type: string, description: "Empty for the first namespace, or `default`." }
                vhosts: { type: array, items: { type: string }, description: "The virtual hosts with all permissions; empty for those named after the namespaces, or after the home." }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [users]
      operationId: removeRoleMapping
      summary: "Deletes a role mapping. Requires the ADMIN role."
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/groups:
    get:
      tags: [rocketmq]
      operationId: rocketMqGroups
      summary: "Lists the consumer groups. Requires the VIEWER role."
      parameters:
        - $ref: "#/components/parameters/Namespace"
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/RocketMqGroup" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/groups/{group}:
    parameters:
      - { name: group, in: path, required: true, schema: { type: string } }
    get:
      tags: [rocketmq]
      operationId: rocketMqGroup
      summary: "Shows a group's progress and members. Requires the VIEWER role."
      parameters:
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RocketMqGroupDetails" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/groups/{group}/dead-letters:
    parameters:
      - { name: group, in: path, required: true, schema: { type: string } }
    get:
      tags: [rocketmq]
      operationId: rocketMqDeadLetters
      summary: "Lists a group's dead letters, oldest first. Requires the OPERATOR role."
      parameters:
        - { name: cursor, in: query, description: "The `next` of the previous page.", schema: { type: string } }
        - { name: limit, in: query, description: "1 to 100; default 50.", schema: { type: integer } }
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RocketMqMessages" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [rocketmq]
      operationId: resendRocketMqDeadLetters
      summary: "Moves the oldest dead letters back to the group. After an error, some may have been resent and still be listed. Requires the OPERATOR role."
      parameters:
        - { name: limit, in: query, description: "1 to 1000; default 1000.", schema: { type: integer } }
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RocketMqDrained" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [rocketmq]
      operationId: deleteRocketMqDeadLetters
      summary: "Deletes all dead letters of a group. Requires the OPERATOR role."
      parameters:
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RocketMqDrained" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/groups/{group}/dead-letters/{id}:
    parameters:
      - { name: group, in: path, required: true, schema: { type: string } }
      - { name: id, in: path, required: true, schema: { type: string } }
    post:
      tags: [rocketmq]
      operationId: resendRocketMqDeadLetter
      summary: "Moves one dead letter back to its group. Requires the OPERATOR role."
      parameters:
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/topics:
    get:
      tags: [rocketmq]
      operationId: rocketMqTopics
      summary: "Lists the topics with their pending messages. Requires the VIEWER role."
      parameters:
        - $ref: "#/components/parameters/Namespace"
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/RocketMqTopic" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/topics/{topic}/pending:
    parameters:
      - { name: topic, in: path, required: true, schema: { type: string } }
    get:
      tags: [rocketmq]
      operationId: rocketMqPending
      summary: "Lists delayed or half messages, queue by queue. A group's scheduled retries are the delayed messages of `%RETRY%group`. Requires the OPERATOR role."
      parameters:
        - { name: half, in: query, description: "Selects the half messages.", schema: { type: boolean } }
        - { name: cursor, in: query, description: "The `next` of the previous page.", schema: { type: string } }
        - { name: limit, in: query, description: "1 to 100; default 50.", schema: { type: integer } }
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RocketMqMessages" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/topics/{topic}/pending/{id}/{action}:
    parameters:
      - { name: topic, in: path, required: true, schema: { type: string } }
      - { name: id, in: path, required: true, schema: { type: string } }
      - { name: action, in: path, required: true, schema: { type: string } }
    post:
      tags: [rocketmq]
      operationId: resolveRocketMqPending
      summary: "Applies `commit`, `rollback` or `check` to a half message, or `deliver` or `cancel` to a delayed one. Requires the OPERATOR role."
      parameters:
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/topics/{topic}/messages:
    parameters:
      - { name: topic, in: path, required: true, schema: { type: string } }
    get:
      tags: [rocketmq]
      operationId: findRocketMqMessages
      summary: "Finds up to 64 messages. Requires the OPERATOR role."
      parameters:
        - { name: key, in: query, description: "A key, a message id or an offset message id.", schema: { type: string } }
        - { name: untilMs, in: query, description: "Searches backward from this Unix time.", schema: { type: integer } }
        - { name: pending, in: query, description: "Also searches the delayed and half messages, for one second.", schema: { type: boolean, default: false } }
        - { name: whole, in: query, description: "Returns the whole bodies, except of the matches that `pending` adds.", schema: { type: boolean, default: false } }
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RocketMqMatches" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/topics/{topic}/messages/{id}/trace:
    parameters:
      - { name: topic, in: path, required: true, schema: { type: string } }
      - { name: id, in: path, required: true, schema: { type: string } }
    get:
      tags: [rocketmq]
      operationId: traceRocketMqMessage
      summary: "Traces the message with this message id or offset message id. Requires the OPERATOR role."
      parameters:
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RocketMqTrace" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/rocketmq/metadata:
    post:
      tags: [rocketmq]
      operationId: importRocketMqMetadata
      summary: "Creates or updates the topics and groups in a file of `mqadmin exportMetadata`. Requires the OPERATOR role."
      parameters:
        - $ref: "#/components/parameters/Namespace"
      requestBody:
        content: { application/json: { schema: { type: object } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RocketMqImport" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/namespaces:
    get:
      tags: [namespaces]
      operationId: createdNamespaces
      summary: Lists `default` and the namespaces that were created, if the caller can access them. Requires the VIEWER or SERVICE role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The namespaces, sorted by name.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/NamespaceQuotas" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/namespaces/{namespace}:
    parameters:
      - { name: namespace, in: path, required: true, schema: { type: string, maxLength: 64 } }
    get:
      tags: [namespaces]
      operationId: namespace
      summary: Returns a namespace with its quotas and usage. Requires the MONITOR role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/NamespaceQuotas" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [namespaces]
      operationId: putNamespace
      summary: Creates a namespace, or changes its quotas. Omitted quotas are unchanged. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                quotas:
                  type: object
                  description: The limit of each kind; `null` removes it.
                  propertyNames: { enum: [topics, partitions, consumer-groups, transactions, jobs, znodes, locks, counters, routes, documents, redis-bytes, kv-bytes, disk-bytes] }
                  additionalProperties: { type: [integer, "null"], minimum: 0 }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [namespaces]
      operationId: removeNamespace
      summary: Deletes a namespace that has no data and is no user's home. Requires the ADMIN role.
      responses:
        "200":
          description: Removed. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/registry/namespaces:
    get:
      tags: [registry]
      operationId: namespaces
      summary: Lists the namespaces that the caller can access. Requires the MONITOR role.
      description: |
        A user who is bound to namespaces gets those. Any other caller gets `default` and every namespace that contains services.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The namespaces, sorted by name.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Namespace" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/registry/services:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [registry]
      operationId: services
      summary: Lists the services of a namespace. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The services, sorted by name.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Service" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/registry/services/{service}:
    parameters:
      - $ref: "#/components/parameters/Service"
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [registry]
      operationId: service
      summary: Lists the instances of a service, with their leases. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The instances, sorted by id.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Instance" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
  /api/v1/registry/events:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [registry]
      operationId: events
      summary: Streams registry changes as server-sent events until the client disconnects. At most 256 streams can be open. Requires the VIEWER role.
      responses:
        "200":
          description: One `change` event per change. Its data is JSON with the schema `RegistryChange`.
          content: { text/event-stream: { schema: { type: string } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/registry/subscribers:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - name: service
        in: query
        description: "Default: all services."
        schema: { type: string, maxLength: 256 }
      - name: limit
        in: query
        description: Maximum number of subscribers. Cannot be combined with `page`.
        schema: { type: integer, minimum: 1, maximum: 1000, default: 100 }
    get:
      tags: [registry]
      operationId: subscribers
      summary: Lists the subscribers of the streaming protocol, those with the longest lag first. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The first `limit` subscribers, and the totals.
          content: { application/json: { schema: { $ref: "#/components/schemas/Subscribers" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /api/v1/registry/protection:
    get:
      tags: [registry]
      operationId: protection
      summary: Returns whether protection (self-preservation) has suspended evictions, and why. Requires the MONITOR role.
      responses:
        "200":
          description: Whether protection is enabled, the state of the global rule, and the services whose own rule has suspended evictions.
          content: { application/json: { schema: { $ref: "#/components/schemas/Protection" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
    put:
      tags: [registry]
      operationId: protect
      summary: Enables or disables protection. Requires the OPERATOR role.
      parameters:
        - name: enabled
          in: query
          required: true
          schema: { type: boolean }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/registry/protection/release:
    post:
      tags: [registry]
      operationId: release
      summary: Evicts the instances that have stopped sending heartbeats and whose eviction is suspended. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/Namespace"
        - name: service
          in: query
          description: "Limits the release to one service. Default: all services in the namespace."
          schema: { type: string }
      responses:
        "200":
          description: Eviction of these instances has resumed.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/registry/instances/{service}/{id}:
    parameters:
      - $ref: "#/components/parameters/Service"
      - $ref: "#/components/parameters/Instance"
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [registry]
      operationId: instance
      summary: Returns an instance, with its lease. Requires the VIEWER role.
      responses:
        "200":
          description: The instance.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/InstanceDetails" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
    put:
      tags: [registry]
      operationId: register
      summary: Registers or re-registers an instance manually. Requires the OPERATOR role.
      description: |
        The instance needs no heartbeats: its lease lasts 24 hours, the maximum, unless the body sets a shorter one. Repeating the request
        renews the lease. Eureka heartbeats for the instance are also accepted. The service name is converted to upper case.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/Registration" } } }
      responses:
        "200":
          description: Registered. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [registry]
      operationId: cancel
      summary: Deregisters an instance. A running client registers again after its next heartbeat. Requires the OPERATOR role.
      responses:
        "200":
          description: Removed. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/registry/instances/{service}/{id}/status:
    parameters:
      - $ref: "#/components/parameters/Service"
      - $ref: "#/components/parameters/Instance"
      - $ref: "#/components/parameters/Namespace"
    put:
      tags: [registry]
      operationId: override
      summary: Sets a status override, which takes precedence over the instance's own UP or OUT_OF_SERVICE. Requires the OPERATOR role.
      parameters:
        - name: value
          in: query
          required: true
          schema: { $ref: "#/components/schemas/Status" }
      responses:
        "200":
          description: The override is set and durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [registry]
      operationId: clearOverride
      summary: Removes the status override, so that the instance's own status applies again. Requires the OPERATOR role.
      description: |
        Without `value`, restores the status that the instance last reported. If that is not known, an instance that sends
        heartbeats is UNKNOWN until the next one, and any other is UP.
      parameters:
        - name: value
          in: query
          description: The status of the instance until it reports another one.
          schema: { $ref: "#/components/schemas/Status" }
      responses:
        "200":
          description: The override is removed. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/registry/instances/{service}/{id}/weight:
    parameters:
      - $ref: "#/components/parameters/Service"
      - $ref: "#/components/parameters/Instance"
      - $ref: "#/components/parameters/Namespace"
    put:
      tags: [registry]
      operationId: weigh
      summary: Sets a weight override, which is kept when the instance re-registers. Requires the OPERATOR role.
      parameters:
        - name: value
          in: query
          required: true
          schema: { type: integer, minimum: 0, maximum: 10000 }
      responses:
        "200":
          description: The override is set and durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [registry]
      operationId: clearWeight
      summary: Removes the weight override, which restores the weight that the instance registered with. Requires the OPERATOR role.
      responses:
        "200":
          description: The override is removed. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Changed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [documents]
      operationId: documents
      summary: Lists the documents without their contents. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/OnlyGroup"
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The main version of each document, or a gray one if it has no other.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/DocumentVersion" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents/{group}/{document}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/DocumentGroup"
      - $ref: "#/components/parameters/DocumentName"
    get:
      tags: [documents]
      operationId: document
      summary: Returns the current versions of a document. Requires the OPERATOR or SERVICE role.
      responses:
        "200":
          description: The versions with their contents.
          content: { application/json: { schema: { $ref: "#/components/schemas/DocumentDetails" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [documents]
      operationId: publishDocument
      summary: Checks the syntax and publishes the main version or a gray one. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/IfDocumentRevision"
        - $ref: "#/components/parameters/SkipCheck"
        - $ref: "#/components/parameters/DocumentSource"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/DocumentDraft" } } }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedDocument" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [documents]
      operationId: deleteDocument
      summary: Deletes a document with its gray versions, and keeps its history. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/IfDocumentRevision"
        - $ref: "#/components/parameters/DocumentSource"
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedDocument" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents/{group}/{document}/preview:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/DocumentGroup"
      - $ref: "#/components/parameters/DocumentName"
    post:
      tags: [documents]
      operationId: previewDocument
      summary: Checks a draft and compares it, without publishing it. Requires the OPERATOR role.
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/DocumentDraft" } } }
      responses:
        "200":
          description: The diff and the first syntax error.
          content: { application/json: { schema: { $ref: "#/components/schemas/DocumentPreview" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents/{group}/{document}/versions:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/DocumentGroup"
      - $ref: "#/components/parameters/DocumentName"
    get:
      tags: [documents]
      operationId: documentVersions
      summary: Lists the retained versions, also of a deleted document. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The versions without their contents, newest first.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/DocumentVersion" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents/{group}/{document}/versions/{revision}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/DocumentGroup"
      - $ref: "#/components/parameters/DocumentName"
      - $ref: "#/components/parameters/DocumentRevision"
    get:
      tags: [documents]
      operationId: documentVersion
      summary: Returns one version. Requires the OPERATOR or SERVICE role.
      responses:
        "200":
          description: The version with its content.
          content: { application/json: { schema: { $ref: "#/components/schemas/DocumentVersion" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [documents]
      operationId: rollBackDocument
      summary: Publishes the content and metadata of this version as the main version. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/IfDocumentRevision"
        - $ref: "#/components/parameters/DocumentSource"
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedDocument" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents/{group}/{document}/versions/{revision}/diff:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/DocumentGroup"
      - $ref: "#/components/parameters/DocumentName"
      - $ref: "#/components/parameters/DocumentRevision"
    get:
      tags: [documents]
      operationId: documentDiff
      summary: Compares the contents of two versions. Requires the OPERATOR or SERVICE role.
      parameters:
        - { name: from, in: query, description: "The old revision; 0 for an empty content. Default: the main version before this one.", schema: { type: integer } }
      responses:
        "200":
          description: The changes that lead to this version.
          content: { application/json: { schema: { $ref: "#/components/schemas/DocumentDiff" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents/{group}/{document}/gray/{gray}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/DocumentGroup"
      - $ref: "#/components/parameters/DocumentName"
      - $ref: "#/components/parameters/GrayName"
    delete:
      tags: [documents]
      operationId: endGrayRelease
      summary: Removes a gray version. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/DocumentSource"
        - { name: ifRevision, in: query, description: The revision that the gray version must have., schema: { type: integer } }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedDocument" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents/{group}/{document}/gray/{gray}/promote:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/DocumentGroup"
      - $ref: "#/components/parameters/DocumentName"
      - $ref: "#/components/parameters/GrayName"
    post:
      tags: [documents]
      operationId: promoteGrayRelease
      summary: Makes a gray version the main version. Requires the OPERATOR role.
      description: Here, `ifRevision` is the higher of the revisions of the gray and the main version.
      parameters:
        - $ref: "#/components/parameters/IfDocumentRevision"
        - $ref: "#/components/parameters/DocumentSource"
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedDocument" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/documents/{group}/{document}/clients:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/DocumentGroup"
      - $ref: "#/components/parameters/DocumentName"
    get:
      tags: [documents]
      operationId: documentClients
      summary: Lists the clients that listen to a document, on all nodes. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Up to 1,000 clients of each node, outdated ones first.
          content: { application/json: { schema: { $ref: "#/components/schemas/DocumentClients" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/document-archive:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [documents]
      operationId: exportDocuments
      summary: Exports the main versions as a zip file in Nacos's format. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/OnlyGroup"
      responses:
        "200":
          description: The zip file.
          content: { application/zip: { schema: { type: string, format: binary } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [documents]
      operationId: importDocuments
      summary: Imports a zip file in Nacos's format atomically. Requires the OPERATOR role.
      parameters:
        - { name: onConflict, in: query, description: For documents that exist and differ., schema: { enum: [abort, skip, overwrite], default: abort } }
        - { name: dryRun, in: query, description: Changes nothing., schema: { type: boolean } }
        - $ref: "#/components/parameters/SkipCheck"
        - $ref: "#/components/parameters/DocumentSource"
      requestBody:
        required: true
        content: { application/zip: { schema: { type: string, format: binary } } }
      responses:
        "200":
          description: The outcome of each document.
          content: { application/json: { schema: { $ref: "#/components/schemas/ImportedDocuments" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/document-namespaces:
    get:
      tags: [documents]
      operationId: documentNamespaces
      summary: Lists the caller's namespaces that have documents or a title. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The namespaces.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/DocumentNamespace" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/document-namespaces/title:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    put:
      tags: [documents]
      operationId: putNamespaceTitle
      summary: Sets the display name of a namespace. Requires the OPERATOR role.
      requestBody:
        required: true
        content: { application/json: { schema: { type: object, required: [title], properties: { title: { type: string }, description: { type: string } } } } }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedDocument" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/document-namespaces/nacos-default:
    put:
      tags: [documents]
      operationId: separateNacosDefault
      summary: Makes the Nacos id `default` a namespace of its own, `nacos-default`, and sets its title. Requires the OPERATOR role.
      description: Needs `confirm` if the id is in use as an alias of `public`, or if `nacos-default` exists.
      requestBody:
        required: true
        content: { application/json: { schema: { type: object, required: [title], properties: { title: { type: string }, description: { type: string }, confirm: { type: boolean } } } } }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedDocument" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/kv/keys:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/KvStore"
    get:
      tags: [kv]
      operationId: kvKeys
      summary: Lists keys in byte order, with the first 100 bytes of each value. Requires the OPERATOR or SERVICE role.
      parameters:
        - { name: prefix, in: query, description: The start of the keys., schema: { type: string } }
        - { name: cursor, in: query, description: The cursor of the previous response., schema: { type: string } }
        - { name: pageSize, in: query, description: The max number of items., schema: { type: integer, minimum: 1, maximum: 500, default: 100 } }
      responses:
        "200":
          description: One page.
          content: { application/json: { schema: { $ref: "#/components/schemas/KvKeys" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/kv/keys/{key}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/KvStore"
      - { name: key, in: path, required: true, description: The key., schema: { type: string } }
    get:
      tags: [kv]
      operationId: kvKey
      summary: Returns a key with its whole value. Requires the OPERATOR or SERVICE role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/KvKey" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [kv]
      operationId: putKvKey
      summary: Writes a value. An existing key keeps its lease and flags. Requires the OPERATOR or SERVICE role.
      parameters:
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/OnlyNew"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/KvValue" } } }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [kv]
      operationId: deleteKvKey
      summary: Deletes a key. Requires the OPERATOR or SERVICE role.
      parameters:
        - $ref: "#/components/parameters/IfMatch"
      responses:
        "200":
          description: The key is deleted.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/kv/leases:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/KvStore"
    get:
      tags: [kv]
      operationId: kvLeases
      summary: Lists etcd's leases or Consul's sessions. Requires the VIEWER or SERVICE role.
      parameters:
        - { name: cursor, in: query, description: The cursor of the previous response., schema: { type: string } }
        - { name: pageSize, in: query, description: The max number of items., schema: { type: integer, minimum: 1, maximum: 500, default: 100 } }
      responses:
        "200":
          description: One page.
          content: { application/json: { schema: { $ref: "#/components/schemas/KvLeases" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/kv/leases/{id}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/KvStore"
      - { name: id, in: path, required: true, description: The id in hexadecimal., schema: { type: string } }
    delete:
      tags: [kv]
      operationId: revokeKvLease
      summary: Ends a lease or a session, and deletes or releases its keys. Requires the OPERATOR or SERVICE role.
      responses:
        "200":
          description: The lease is revoked.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/kv/import:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/KvStore"
    post:
      tags: [kv]
      operationId: importKvKeys
      summary: Writes another server's keys with their revisions, and compacts the history. Requires the OPERATOR role.
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/KvImportBatch" } } }
      responses:
        "200":
          description: The batch is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/KvImport" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [redis]
      operationId: redisStatus
      summary: Returns the memory of the keyspace and the namespace's databases. Requires the MONITOR role.
      responses:
        "200":
          description: The status.
          content: { application/json: { schema: { $ref: "#/components/schemas/RedisStatus" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis/memory:
    put:
      tags: [redis]
      operationId: setRedisMemoryLimit
      summary: Sets the memory limit of all namespaces together. Requires an OPERATOR that is not bound to namespaces.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [maxBytes]
              properties:
                maxBytes: { type: integer, minimum: 0, description: 0 for the memory that other stored state leaves. }
      responses:
        "200":
          description: The limit is set.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis/shards:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [redis]
      operationId: redisShards
      summary: Returns the raft groups that hold the namespace's keys, as this node knows them. Requires the MONITOR role.
      responses:
        "200":
          description: The shards.
          content: { application/json: { schema: { $ref: "#/components/schemas/RedisShards" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [redis]
      operationId: setRedisShards
      summary: Splits the namespace by hash slot, or merges it. Requires an OPERATOR that is not bound to namespaces.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [count]
              properties:
                count: { type: integer, minimum: 1, maximum: 64, description: "The number of shards. Above 1, clients must use Redis Cluster's protocol." }
      responses:
        "200":
          description: The number is stored, and slots move in the background.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis/notifications:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags: [redis]
      operationId: addRedisNotifications
      summary: Adds event classes to notify-keyspace-events. Requires the OPERATOR role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [classes]
              properties:
                classes: { type: string, description: "Redis's letters, such as Ex." }
      responses:
        "200":
          description: All classes of the namespace.
          content:
            application/json:
              schema:
                type: object
                required: [classes, changed]
                properties:
                  classes: { type: string }
                  changed: { type: boolean }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis/databases/{database}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: database, in: path, required: true, description: The database number., schema: { type: integer, minimum: 0, maximum: 15 } }
    put:
      tags: [redis]
      operationId: setRedisEviction
      summary: Sets the eviction policy of a database. Requires the OPERATOR role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [eviction]
              properties:
                eviction: { type: string, enum: [noeviction, allkeys-lru, allkeys-lfu, volatile-lru, volatile-lfu, allkeys-lrm, allkeys-random, volatile-lrm, volatile-random, volatile-ttl] }
      responses:
        "200":
          description: The policy is set.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis/databases/{database}/keys:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: database, in: path, required: true, description: The database number., schema: { type: integer, minimum: 0, maximum: 15 } }
    get:
      tags: [redis]
      operationId: redisKeys
      summary: Lists keys as SCAN does. Requires the VIEWER or SERVICE role.
      parameters:
        - { name: cursor, in: query, description: The cursor of the previous response., schema: { type: string } }
        - { name: name, in: query, description: "Looks up this one key instead of scanning. Excludes `match` and `cursor`.", schema: { type: string } }
        - { name: match, in: query, description: A glob pattern., schema: { type: string, default: "*" } }
        - { name: count, in: query, description: The approximate number of keys to examine., schema: { type: integer, default: 100, maximum: 1000 } }
      responses:
        "200":
          description: The matches among the examined keys, which may be none although more follow.
          content: { application/json: { schema: { $ref: "#/components/schemas/RedisKeys" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis/databases/{database}/key:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: database, in: path, required: true, description: The database number., schema: { type: integer, minimum: 0, maximum: 15 } }
      - { name: name, in: query, required: true, description: The key., schema: { type: string } }
    get:
      tags: [redis]
      operationId: redisValue
      summary: Returns a key with about 100 of its elements. Requires the VIEWER or SERVICE role.
      parameters:
        - { name: whole, in: query, description: "Truncates only after 16 MiB, instead of 64 KiB of a string or 4 KiB of an element.", schema: { type: boolean, default: false } }
        - { name: cursor, in: query, description: The cursor of the previous response., schema: { type: string } }
      responses:
        "200":
          description: One page of the value.
          content: { application/json: { schema: { $ref: "#/components/schemas/RedisValue" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [redis]
      operationId: deleteRedisKey
      summary: Deletes a key. Requires the OPERATOR or SERVICE role.
      responses:
        "200":
          description: The key is deleted.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [redis]
      operationId: editRedisKey
      summary: Creates a key, or changes one element or the TTL unless it was changed meanwhile. Requires the OPERATOR or SERVICE role.
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/RedisEdit" } } }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis/databases/{database}/command:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: database, in: path, required: true, description: The database number., schema: { type: integer, minimum: 0, maximum: 15 } }
    post:
      tags: [redis]
      operationId: runRedisCommand
      summary: Runs one command that neither blocks nor needs a connection. Requires the VIEWER or SERVICE role, and for writes and EVAL the OPERATOR or SERVICE role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [arguments]
              properties:
                arguments: { type: array, items: { type: string }, description: 'The command and its arguments, in which `\xNN` stands for one byte. The body may have 256 KiB.' }
      responses:
        "200":
          description: The reply, which may be an error.
          content: { application/json: { schema: { $ref: "#/components/schemas/RedisReply" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/redis/databases/{database}/import:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: database, in: path, required: true, description: The database number., schema: { type: integer, minimum: 0, maximum: 15 } }
    post:
      tags: [redis]
      operationId: importRedisKeys
      summary: Runs a batch of `mainstay redis import`. As in EXEC, a command that fails does not undo the others. Requires the OPERATOR or SERVICE role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [commands]
              properties:
                commands:
                  type: array
                  maxItems: 10000
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: { type: string, enum: [DEL, COPY, APPEND, HSET, SADD, RPUSH, ZADD, XADD, XSETID, XGROUP, XCLAIM, PEXPIREAT, DBSIZE, STRLEN, HLEN, SCARD, LLEN, ZCARD, XLEN] }
                      arguments: { type: array, items: { type: string, contentEncoding: base64 } }
      responses:
        "200":
          description: All commands succeeded.
          content: { application/json: { schema: { $ref: "#/components/schemas/RedisImport" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/jobs:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [transactions]
      operationId: jobs
      summary: Lists the jobs, which are scheduled calls to services. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The jobs as `items`, each with the time of its next and its last run.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Job" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/jobs/resolve:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags: [transactions]
      operationId: resolveJobs
      summary: Runs or skips one-time jobs that a restore has parked. Requires the OPERATOR role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [action, names]
              properties:
                action: { type: string, enum: [run, skip] }
                names: { type: array, maxItems: 1000, items: { type: string }, description: The jobs. }
      responses:
        "200":
          description: The result for each name.
          content: { application/json: { schema: { $ref: "#/components/schemas/Resolution" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/jobs/{job}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: job, in: path, required: true, description: The job name., schema: { type: string } }
    get:
      tags: [transactions]
      operationId: job
      summary: Returns a job. Requires the VIEWER role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Job" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [transactions]
      operationId: putJob
      summary: Creates a job, or replaces the job with that name. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [schedule, target]
              properties:
                schedule: { type: string, description: "A cron expression (minute, hour, day, month, day of week), or a single point in time." }
                zone: { type: string, default: UTC }
                target: { type: string, description: The endpoint to call. The call is retried until it responds. }
                payload: { type: string, default: "{}", description: The body of the call. }
      responses:
        "200":
          description: The job is saved.
          content: { application/json: { schema: { $ref: "#/components/schemas/Named" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [transactions]
      operationId: deleteJob
      summary: Deletes a job. A call that has already started continues. Requires the OPERATOR role.
      responses:
        "200":
          description: The job is deleted.
          content: { application/json: { schema: { $ref: "#/components/schemas/Named" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transaction-differences:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [transactions]
      operationId: transactionDifferences
      summary: Lists the differences between the transaction log and the state that services last reported to this node. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The differences as `items`, each with the service, gid, branch and a description.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Discrepancy" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transactions:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [transactions]
      operationId: listTransactions
      summary: Lists transactions, newest first. Requires the VIEWER role.
      parameters:
        - { name: status, in: query, schema: { type: string, enum: [prepared, submitted, aborting, succeeded, failed] } }
        - { name: mode, in: query, schema: { type: string, enum: [saga, tcc, xa, message, workflow] } }
        - { name: state, in: query, description: "`held_up`: stalled, because a branch call had no result. `parked`: retries have stopped, and an operator must act.", schema: { type: string, enum: [open, held_up, parked] } }
        - { name: search, in: query, description: "A substring of the gid, of an address, or of the client's custom data.", schema: { type: string } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 1000, default: 100 } }
        - { name: after, in: query, description: The `next` value of the previous response., schema: { type: string } }
      responses:
        "200":
          description: One page of transactions. `next` is present if there may be more.
          content: { application/json: { schema: { $ref: "#/components/schemas/Transactions" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transactions/{gid}/history:
    get:
      tags: [transactions]
      operationId: callHistory
      summary: Returns the payloads and errors of a transaction's calls. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Gid"
        - $ref: "#/components/parameters/Namespace"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/CallHistory" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transactions/{gid}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [transactions]
      operationId: showTransaction
      summary: Returns a transaction, with its branch calls. Requires the VIEWER role.
      parameters: [{ $ref: "#/components/parameters/Gid" }]
      responses:
        "200":
          description: The current state of the transaction.
          content: { application/json: { schema: { $ref: "#/components/schemas/Transaction" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transactions/{gid}/retry:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags: [transactions]
      operationId: retryTransaction
      summary: Immediately retries the calls that are waiting for a retry. Requires the OPERATOR role.
      parameters: [{ $ref: "#/components/parameters/Gid" }]
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: { type: string, maxLength: 500, description: Recorded for auditing. }
      responses:
        "200":
          description: The transaction after the operation.
          content: { application/json: { schema: { $ref: "#/components/schemas/Transaction" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transactions/{gid}/compensate:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags: [transactions]
      operationId: compensateTransaction
      summary: Rolls back an undecided transaction, or compensates a running saga. Requires the OPERATOR role.
      parameters: [{ $ref: "#/components/parameters/Gid" }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: { type: string, maxLength: 500, description: Recorded for auditing. }
      responses:
        "200":
          description: The transaction after the operation.
          content: { application/json: { schema: { $ref: "#/components/schemas/Transaction" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transactions/{gid}/skip:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags: [transactions]
      operationId: skipBranch
      summary: Skips the pending call of an unresponsive branch, treating it as successful. Requires the OPERATOR role.
      parameters: [{ $ref: "#/components/parameters/Gid" }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [branch, reason]
              properties:
                reason: { type: string, maxLength: 500, description: Recorded for auditing. }
                branch: { type: string, description: The branch id. }
      responses:
        "200":
          description: The transaction after the operation.
          content: { application/json: { schema: { $ref: "#/components/schemas/Transaction" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transactions/resolve:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags: [transactions]
      operationId: resolveTransactions
      summary: Commits or compensates transactions that a restore has parked. Requires the OPERATOR role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [action, names, reason]
              properties:
                action: { type: string, enum: [commit, compensate], description: A commit resumes a saga or workflow. }
                names: { type: array, maxItems: 1000, items: { type: string }, description: The gids. }
                reason: { type: string, maxLength: 500, description: Recorded for auditing. }
      responses:
        "200":
          description: The result for each name.
          content: { application/json: { schema: { $ref: "#/components/schemas/Resolution" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/transactions/{gid}/stop:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags: [transactions]
      operationId: stopTransaction
      summary: Ends a transaction as failed, regardless of the state of its branches. Requires the OPERATOR role.
      parameters: [{ $ref: "#/components/parameters/Gid" }]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: { type: string, maxLength: 500, description: Recorded for auditing. }
      responses:
        "200":
          description: The transaction after the operation.
          content: { application/json: { schema: { $ref: "#/components/schemas/Transaction" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/vhosts:
    get:
      tags: [messaging]
      operationId: vhosts
      summary: Lists the virtual hosts. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/VhostSummary" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/vhosts/{vhost}:
    parameters:
      - $ref: "#/components/parameters/VhostName"
    get:
      tags: [messaging]
      operationId: vhost
      summary: Returns a virtual host. Requires the MONITOR role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/VhostSummary" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putVhost
      summary: Creates a virtual host, or updates its description and default queue type. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Vhost" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteVhost
      summary: Deletes a virtual host and everything in it. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/topics:
    get:
      tags: [messaging]
      operationId: topics
      summary: Lists the topics, with their sizes. Requires the MONITOR role.
      parameters:
        - { name: hideInternal, in: query, description: Omits the topics of consumer offsets and transaction state., schema: { type: boolean, default: false } }
        - $ref: "#/components/parameters/Namespace"
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Topic" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/topics/{topic}:
    parameters:
      - { name: topic, in: path, required: true, description: The topic name., schema: { type: string } }
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [messaging]
      operationId: topic
      summary: Returns the partitions and settings of a topic. Requires the MONITOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/TopicDetails" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putTopic
      summary: Creates a topic, or adds partitions to an existing topic and updates the given settings. Requires the OPERATOR role.
      parameters:
        - { name: If-None-Match, in: header, description: "With `*`, fails with 409 if the topic exists.", schema: { type: string } }
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                partitions: { type: integer, minimum: 1 }
                replicationFactor: { type: integer, minimum: 1, maximum: 5, description: "Default 3. Raised to 1, 3 or 5, and to the cluster's minimum. It cannot be changed later." }
                reset: { type: array, items: { type: string }, description: The settings that return to their defaults. }
                settings: { type: object, additionalProperties: { type: string } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Named" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { description: "The change would exceed the namespace's quota, or the topic was created concurrently." }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteTopic
      summary: Deletes a topic and all its records. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Named" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/topics/{topic}/scan:
    post:
      tags: [messaging]
      operationId: scanTopic
      summary: Reads a page of records from all partitions, merged by timestamp, without changing the offset of any consumer. Requires the OPERATOR role.
      parameters:
        - { name: topic, in: path, required: true, description: The topic name., schema: { type: string } }
        - $ref: "#/components/parameters/Namespace"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/TopicScan" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ScannedRecords" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/topics/{topic}/records:
    post:
      tags: [messaging]
      operationId: produceRecords
      summary: Produces records, as with `acks=all`. Check the outcome of each. Requires the OPERATOR role.
      parameters:
        - { name: topic, in: path, required: true, description: The topic name., schema: { type: string } }
        - $ref: "#/components/parameters/Namespace"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/NewRecords" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ProducedRecords" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/topic-settings:
    get:
      tags: [messaging]
      operationId: topicSettings
      summary: Describes the settings that a topic can have. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/TopicSetting" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/acls:
    get:
      tags: [messaging]
      operationId: kafkaAcls
      summary: Lists the Kafka ACLs of a namespace. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/Namespace"
        - { name: topic, in: query, description: Returns only the ACLs that apply to this topic., schema: { type: string } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/KafkaAcl" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [messaging]
      operationId: changeKafkaAcls
      summary: Adds and removes Kafka ACLs atomically. A resource that loses its last ALLOW stays closed. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/Namespace"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/KafkaAclChange" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/acls/closed:
    get:
      tags: [messaging]
      operationId: closedKafkaResources
      summary: Lists the resources that have lost their last ALLOW, and stay closed until they are opened. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/Namespace"
        - { name: topic, in: query, description: Returns only those that apply to this topic., schema: { type: string } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/AclPattern" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/acls/open:
    post:
      tags: [messaging]
      operationId: openKafkaResource
      summary: Opens a closed resource to all users, within their roles and other ACLs. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/Namespace"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/AclPattern" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/quotas:
    get:
      tags: [messaging]
      operationId: clientQuotas
      summary: Lists the quotas of Kafka clients, which apply in all namespaces. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/ClientQuota" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putClientQuota
      summary: Replaces the quotas of a user, a client id or a pair. An omitted rate is removed. Requires the ADMIN role.
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/ClientQuota" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/topics/{topic}/partitions/{partition}/records:
    parameters:
      - { name: topic, in: path, required: true, description: The topic name., schema: { type: string } }
      - { name: partition, in: path, required: true, description: The partition number., schema: { type: integer } }
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [messaging]
      operationId: records
      summary: Reads records without changing the offset of any consumer. Requires the OPERATOR role.
      parameters:
        - { name: from, in: query, description: "`earliest`, `latest`, an offset or a time.", schema: { type: string, default: latest } }
        - { name: key, in: query, description: Returns only records with this key., schema: { type: string } }
        - { name: count, in: query, description: Maximum number of records., schema: { type: integer, minimum: 1, maximum: 100, default: 20 } }
        - { name: bodyBytes, in: query, description: Maximum number of bytes returned per record., schema: { type: integer, minimum: 1, maximum: 65536, default: 1024 } }
      responses:
        "200":
          description: The records as `items`. `next` is the first offset that was not scanned.
          content: { application/json: { schema: { $ref: "#/components/schemas/TopicRecords" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { description: "The offset does not exist, or the records cannot be read." }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/groups:
    get:
      tags: [messaging]
      operationId: groups
      summary: Lists the consumer groups. Requires the MONITOR role.
      parameters:
        - { name: topic, in: query, description: "Selects the groups with an offset in this topic, and their lag in it.", schema: { type: string } }
        - $ref: "#/components/parameters/Namespace"
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/ConsumerGroup" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/groups/{group}:
    parameters:
      - { name: group, in: path, required: true, description: The consumer group name., schema: { type: string } }
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [messaging]
      operationId: group
      summary: Returns the members, committed offsets and lag of a consumer group. Requires the MONITOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ConsumerGroupDetails" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteGroup
      summary: Deletes a consumer group and its committed offsets. The group must have no active consumers. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Named" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { description: The group has active consumers. }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/groups/{group}/topics/{topic}:
    parameters:
      - { name: group, in: path, required: true, description: The consumer group name., schema: { type: string } }
      - { name: topic, in: path, required: true, description: The topic name., schema: { type: string } }
      - $ref: "#/components/parameters/Namespace"
    put:
      tags: [messaging]
      operationId: resetGroup
      summary: Resets a consumer group's offsets for a topic. The group must have no active consumers. Requires the OPERATOR role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                to: { type: string, description: "`earliest`, `latest`, an offset, or a time. A time selects the first record at or after it. Required without `offsets`." }
                offsets:
                  type: array
                  description: An offset for each partition, such as those of a dry run.
                  items: { type: object, required: [partition, offset], properties: { partition: { type: integer }, offset: { type: integer, format: int64 } } }
                dryRun: { type: boolean, default: false, description: Reports the effect without changing anything. }
      responses:
        "200":
          description: The `partitions`, each with its old and new offset.
          content: { application/json: { schema: { $ref: "#/components/schemas/OffsetReset" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { description: "The group has active consumers, or is new and would exceed the namespace's quota." }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [messaging]
      operationId: initializeGroupOffsets
      summary: Commits a consumer group's offsets in the partitions where it has none, and keeps the others. Requires the OPERATOR role.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [offsets]
              properties:
                offsets:
                  type: array
                  items: { type: object, required: [partition, offset], properties: { partition: { type: integer }, offset: { type: integer, format: int64 } } }
      responses:
        "200":
          description: The `partitions`, each with its old and new offset.
          content: { application/json: { schema: { $ref: "#/components/schemas/OffsetReset" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { description: "Kafka members of the group consume the topic, or the group is new and would exceed the namespace's quota." }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/exchanges:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: exchanges
      summary: Lists the exchanges of a virtual host. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/ExchangeSummary" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/exchanges/{exchange}:
    parameters:
      - $ref: "#/components/parameters/Exchange"
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: exchange
      summary: Returns an exchange. The default exchange has no name, so it appears only in the list. Requires the MONITOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ExchangeDetails" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putExchange
      summary: Declares an exchange. Requires the OPERATOR role.
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Exchange" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteExchange
      summary: Deletes an exchange. With `ifUnused=true`, deletes it only if nothing is bound to it. Requires the OPERATOR role.
      parameters:
        - { name: ifUnused, in: query, description: "Only if it has no bindings.", schema: { type: boolean, default: false } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/bindings:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: bindings
      summary: Lists the bindings of a virtual host. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
        - { name: source, in: query, description: Returns only bindings from this exchange., schema: { type: string } }
        - { name: destination, in: query, description: Returns only bindings to this queue or exchange., schema: { type: string } }
        - { name: toExchange, in: query, description: Whether `destination` is an exchange., schema: { type: boolean, default: false } }
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/BindingSummary" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [messaging]
      operationId: bind
      summary: Binds a queue or an exchange to an exchange. Requires the OPERATOR role.
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Binding" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/bindings/remove:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    post:
      tags: [messaging]
      operationId: unbind
      summary: Removes a binding. Requires the OPERATOR role.
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Binding" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/policies:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: policies
      summary: Lists the policies of a virtual host, including operator policies. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/PolicySummary" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/policies/{policy}:
    parameters:
      - $ref: "#/components/parameters/Policy"
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: policy
      summary: Returns a policy, or an operator policy if `operator=true`. Requires the MONITOR role.
      parameters:
        - { name: operator, in: query, schema: { type: boolean, default: false } }
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/PolicySummary" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putPolicy
      summary: Creates or updates a policy. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Policy" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deletePolicy
      summary: Deletes a policy, or an operator policy if `operator=true`. Requires the OPERATOR role.
      parameters:
        - { name: operator, in: query, description: "Deletes the operator policy with this name.", schema: { type: boolean, default: false } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/permissions:
    get:
      tags: [messaging]
      operationId: permissions
      summary: Lists the permissions of all users. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/PermissionSummary" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/permissions/{user}:
    parameters:
      - $ref: "#/components/parameters/User"
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: permission
      summary: Returns the permissions of a user in a virtual host. Requires the ADMIN role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/PermissionSummary" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putPermission
      summary: Sets the permissions of a user in a virtual host. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Permission" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deletePermission
      summary: Revokes the permissions of a user in a virtual host. Requires the ADMIN role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/vhost-limits:
    get:
      tags: [messaging]
      operationId: vhostLimits
      summary: Lists the limits of all virtual hosts. Each has `vhost`, `limit` and its maximum, `most`. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/VhostLimit" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/vhost-limits/{vhost}/{limit}:
    parameters:
      - $ref: "#/components/parameters/VhostName"
      - $ref: "#/components/parameters/VhostLimit"
    get:
      tags: [messaging]
      operationId: vhostLimit
      summary: Returns a virtual host limit. Requires the MONITOR role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/VhostLimit" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putVhostLimit
      summary: Sets a virtual host limit. Existing connections or queues above the limit are kept. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Limit" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteVhostLimit
      summary: Removes a virtual host limit. Requires the ADMIN role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/user-limits:
    get:
      tags: [messaging]
      operationId: userLimits
      summary: Lists the limits of all users. Each has `user`, `limit` and its maximum, `most`. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/UserLimit" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/user-limits/{user}/{limit}:
    parameters:
      - $ref: "#/components/parameters/User"
      - $ref: "#/components/parameters/UserLimit"
    get:
      tags: [messaging]
      operationId: userLimit
      summary: Returns a user limit. Requires the ADMIN role.
      responses:
        "200":
          description: Success.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/UserLimit" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putUserLimit
      summary: Sets a user limit. Existing connections or channels above the limit are kept. Requires the ADMIN role.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Limit" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteUserLimit
      summary: Removes a user limit. Requires the ADMIN role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/mqtt/sessions:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: mqttSessions
      summary: Lists MQTT sessions, ordered by client id. Requires the MONITOR role.
      parameters:
        - { name: prefix, in: query, description: "The start of the client ids.", schema: { type: string } }
        - { name: cursor, in: query, description: "The `cursor` of the previous page.", schema: { type: string } }
        - $ref: "#/components/parameters/PageSize"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/MqttSessions" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/mqtt/sessions/{clientId}:
    parameters:
      - { name: clientId, in: path, required: true, schema: { type: string } }
      - $ref: "#/components/parameters/Vhost"
    delete:
      tags: [messaging]
      operationId: deleteMqttSession
      summary: Deletes an MQTT session with its subscriptions and messages, closes its connection and publishes its will. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/mqtt/retained:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: retainedMessages
      summary: Lists retained MQTT messages, ordered by topic. Requires the OPERATOR role.
      parameters:
        - { name: prefix, in: query, description: "The start of the topics.", schema: { type: string } }
        - { name: cursor, in: query, description: "The `cursor` of the previous page.", schema: { type: string } }
        - $ref: "#/components/parameters/PageSize"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RetainedMessages" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/mqtt/retained/{topic}:
    parameters:
      - { name: topic, in: path, required: true, schema: { type: string } }
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: retainedMessage
      summary: Returns the retained message of one topic, with its whole payload. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RetainedMessage" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteRetainedMessage
      summary: Deletes the retained message of one topic, whose slashes are percent-encoded. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/jms/subscriptions:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: durableSubscriptions
      summary: Lists durable JMS subscriptions. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/DurableSubscription" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/jms/subscriptions/{subscription}:
    parameters:
      - { name: subscription, in: path, required: true, schema: { type: string } }
      - $ref: "#/components/parameters/Vhost"
    delete:
      tags: [messaging]
      operationId: deleteDurableSubscription
      summary: Deletes a durable JMS subscription with its messages. Requires the OPERATOR role.
      parameters:
        - { name: clientId, in: query, description: "Omitted for a subscription without a client id.", schema: { type: string } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Count" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409":
          description: The subscription has a consumer.
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/jms/xa:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: xaBranches
      summary: Lists unfinished XA branches. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/XaBranch" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/jms/xa/{name}:
    parameters:
      - { name: name, in: path, required: true, schema: { type: string } }
      - $ref: "#/components/parameters/Vhost"
    delete:
      tags: [messaging]
      operationId: rollBackXaBranch
      summary: Rolls back an XA branch. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Named" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409":
          description: The state of the branch does not allow this.
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [messaging]
      operationId: commitXaBranch
      summary: Commits a prepared XA branch. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Named" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409":
          description: The state of the branch does not allow this.
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/jms/scheduled:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: scheduledMessages
      summary: Lists scheduled messages, earliest first. Requires the OPERATOR role.
      parameters:
        - { name: exchange, in: query, description: "An exchange of the type `x-delayed-message`.", schema: { type: string, default: amq.scheduler } }
        - { name: cursor, in: query, description: "The `cursor` of the previous page.", schema: { type: string } }
        - $ref: "#/components/parameters/PageSize"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ScheduledMessages" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/jms/scheduled/{id}:
    parameters:
      - { name: id, in: path, required: true, schema: { type: string } }
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: scheduledMessage
      summary: Returns a scheduled message with its whole payload, up to 16 MiB. Requires the OPERATOR role.
      parameters:
        - { name: exchange, in: query, description: "An exchange of the type `x-delayed-message`.", schema: { type: string, default: amq.scheduler } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ScheduledMessage" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteScheduledMessage
      summary: Deletes a scheduled message. Requires the OPERATOR role.
      parameters:
        - { name: exchange, in: query, description: "An exchange of the type `x-delayed-message`.", schema: { type: string, default: amq.scheduler } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409":
          description: The message is being delivered.
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/queues:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: queues
      summary: Lists the queues of a virtual host, with their statistics. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/QueueList" }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/queues/{queue}:
    parameters:
      - $ref: "#/components/parameters/Queue"
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: queue
      summary: Returns a queue, with its statistics. Requires the MONITOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Queue" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [messaging]
      operationId: putQueue
      summary: Declares a queue. Requires the OPERATOR role.
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/NewQueue" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: deleteQueue
      summary: Deletes a queue. With `ifUnused=true` it must be unused, and with `ifEmpty=true` it must be empty. Requires the OPERATOR role.
      parameters:
        - { name: ifUnused, in: query, description: "Only if it has no consumers.", schema: { type: boolean, default: false } }
        - { name: ifEmpty, in: query, description: "Only if it has no messages.", schema: { type: boolean, default: false } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Count" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/queues/{queue}/purge:
    parameters:
      - $ref: "#/components/parameters/Queue"
      - $ref: "#/components/parameters/Vhost"
    post:
      tags: [messaging]
      operationId: purgeQueue
      summary: Purges the ready messages of a queue. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Count" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/queues/{queue}/messages:
    parameters:
      - $ref: "#/components/parameters/Queue"
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: peek
      summary: Returns the next messages without consuming them. No message is marked as redelivered, counted as delivered or withheld from consumers. Requires the OPERATOR role.
      parameters:
        - { name: count, in: query, description: Maximum number of messages. Fewer are returned if their bodies exceed 16 MiB., schema: { type: integer, minimum: 1, maximum: 100, default: 1 } }
        - name: find
          in: query
          description: |
            A substring of the payload, routing key, exchange, headers or other properties. The case of ASCII letters is ignored. The search
            covers the next 5,000 messages or 16 MiB; `looked` in the response is the number of messages scanned.
          schema: { type: string }
        - { name: bodyBytes, in: query, description: Maximum number of bytes returned per body., schema: { type: integer, minimum: 1, maximum: 16777216, default: 1048576 } }
        - { name: id, in: query, description: "Selects one message by its `id`, within the limits of a search.", schema: { type: string } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Messages" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: take
      summary: Removes messages from a queue and returns them. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/Count"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Messages" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/queues/{queue}/move:
    parameters:
      - $ref: "#/components/parameters/Queue"
      - $ref: "#/components/parameters/Vhost"
    post:
      tags: [messaging]
      operationId: moveMessages
      summary: Moves messages, in order and unchanged, to another queue of the virtual host, or returns dead letters to their origins. Each batch is a transaction. The move stops when the target is full, also if it would drop its oldest messages. Requires the OPERATOR role.
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Move" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Moved" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/queues/{queue}/export:
    parameters:
      - $ref: "#/components/parameters/Queue"
      - $ref: "#/components/parameters/Vhost"
    get:
      tags: [messaging]
      operationId: exportMessages
      summary: Streams the ready and unacked messages of a queue without consuming them, for `mainstay queue copy`. Requires the ADMIN role.
      responses:
        "200":
          description: The queue's id (8 bytes), then a frame for each message with its length (4), its sequence number (8) and the stored message. The export is complete only if it ends with the length -1.
          content: { application/octet-stream: { schema: { type: string, format: binary } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/queues/{queue}/import:
    parameters:
      - $ref: "#/components/parameters/Queue"
      - $ref: "#/components/parameters/Vhost"
    post:
      tags: [messaging]
      operationId: importMessages
      summary: Appends up to 1,000 frames of an export in one transaction, as far as the queue's limits allow. Requires the ADMIN role.
      parameters:
        - { name: publisher, in: query, required: true, description: The name under which the queue deduplicates the sequence numbers., schema: { type: string } }
      requestBody:
        required: true
        content: { application/octet-stream: { schema: { type: string, format: binary } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ImportedMessages" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "413": { $ref: "#/components/responses/TooMuch" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/publish:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    post:
      tags: [messaging]
      operationId: publish
      summary: Publishes a message. Responds when it is durable in every queue that it was routed to. Requires the OPERATOR role.
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Message" } } }
      responses:
        "200":
          description: The message is durable. `queues` is 0 if it was unroutable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Published" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/publish/batch:
    parameters:
      - $ref: "#/components/parameters/Vhost"
    post:
      tags: [messaging]
      operationId: publishBatch
      summary: Publishes up to 1,000 messages in order. Responds when each is durable in every queue that it was routed to. Requires the OPERATOR role.
      description: If any message is invalid, the request is rejected and nothing is published.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                messages: { type: array, maxItems: 1000, items: { $ref: "#/components/schemas/Message" } }
      responses:
        "200":
          description: The number of messages with each outcome.
          content: { application/json: { schema: { $ref: "#/components/schemas/PublishedBatch" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/connections:
    get:
      tags: [messaging]
      operationId: connections
      summary: Lists the client connections of all nodes. Requires the MONITOR role.
      parameters:
        - { name: vhost, in: query, description: "Filters by virtual host. Default: all virtual hosts.", schema: { type: string } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ConnectionList" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/connections/{connection}:
    parameters:
      - $ref: "#/components/parameters/Connection"
    get:
      tags: [messaging]
      operationId: connection
      summary: Returns a connection, with its channels and their consumers. Requires the MONITOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ConnectionDetails" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [messaging]
      operationId: closeConnection
      summary: Closes a connection with its protocol's error, such as AMQP's reply code 320. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/Reason"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/connections/{connection}/channels/{channel}:
    parameters:
      - $ref: "#/components/parameters/Connection"
      - { name: channel, in: path, required: true, schema: { type: integer } }
    delete:
      tags: [messaging]
      operationId: closeChannel
      summary: Closes a channel with AMQP reply code 406. Its connection stays open. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/Reason"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedTopology" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/channels:
    get:
      tags: [messaging]
      operationId: channels
      summary: Lists the channels of all connections. Requires the MONITOR role.
      parameters:
        - { name: vhost, in: query, description: "Filters by virtual host. Default: all virtual hosts.", schema: { type: string } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChannelList" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/consumers:
    get:
      tags: [messaging]
      operationId: consumers
      summary: Lists the consumers of all channels. Requires the MONITOR role.
      parameters:
        - { name: vhost, in: query, description: "Filters by virtual host. Default: all virtual hosts.", schema: { type: string } }
        - { name: queue, in: query, description: Filters by queue., schema: { type: string } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ConsumerList" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/messaging/definitions:
    get:
      tags: [messaging]
      operationId: exportDefinitions
      summary: Exports users, password hashes and topology in RabbitMQ's definitions format. Requires the ADMIN role.
      responses:
        "200":
          description: A definitions file that RabbitMQ can also import.
          content: { application/json: { schema: { type: object } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [messaging]
      operationId: importDefinitions
      summary: Imports definitions that were exported by RabbitMQ 3.8 to 4.x or by this node. Requires the ADMIN role.
      requestBody:
        content: { application/json: { schema: { type: object } } }
      responses:
        "200":
          description: The result of the import.
          content: { application/json: { schema: { $ref: "#/components/schemas/ImportedDefinitions" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/routes:
    get:
      tags: [gateway]
      operationId: routes
      summary: Lists the gateway routes in matching order, with per-route and total statistics of this node since its start. `times` is a latency histogram with buckets up to 0.25 ms, 0.5 ms, 1 ms and so on. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/ClusterStats"
        - $ref: "#/components/parameters/DiscoveredRoutes"
        - $ref: "#/components/parameters/RouteNamespace"
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - { name: name, in: query, description: "A substring of the id, target or predicates.", schema: { type: string } }
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RouteList" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/routes/{route}:
    parameters:
      - $ref: "#/components/parameters/Route"
      - $ref: "#/components/parameters/RouteNamespace"
    get:
      tags: [gateway]
      operationId: route
      summary: Returns a route, with its timeouts. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/ClusterStats"
        - $ref: "#/components/parameters/DiscoveredRoutes"
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RouteDetails" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [gateway]
      operationId: putRoute
      parameters: [{ $ref: "#/components/parameters/IfRevision" }, { $ref: "#/components/parameters/OnlyNew" }]
      summary: Creates a route, or replaces the route with that id. Requires the OPERATOR role.
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Route" } } }
      responses:
        "200":
          description: The route is in effect.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedRoutes" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [gateway]
      operationId: deleteRoute
      parameters: [{ $ref: "#/components/parameters/IfRevision" }]
      summary: Deletes a route. Requests in flight complete on the old route. Requires the OPERATOR role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedRoutes" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/import:
    post:
      tags: [gateway]
      operationId: importRoutes
      summary: Replaces the gateway routes with those of a file. If the file has errors, they are reported with line numbers and nothing changes. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/RouteNamespace"
        - { name: file, in: query, description: "The file name, for error messages. A name that ends in `.properties` selects that format instead of YAML.", schema: { type: string, default: routes.yaml } }
        - { name: add, in: query, description: Keeps existing routes that are not in the file., schema: { type: boolean, default: false } }
        - { name: dryRun, in: query, description: Validates the file without changing anything., schema: { type: boolean, default: false } }
        - { name: set, in: query, description: "NAME=value for the placeholder ${NAME} in the file. Repeatable. spring.profiles.active=NAME selects profiles.", schema: { type: array, items: { type: string } } }
      requestBody:
        description: The unmodified application.yml or application.properties of a Spring Cloud Gateway.
        content: { application/octet-stream: {} }
      responses:
        "200":
          description: The routes are in effect.
          content: { application/json: { schema: { oneOf: [{ $ref: "#/components/schemas/ChangedRoutes" }, { $ref: "#/components/schemas/CheckedRoutes" }] } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/explain:
    post:
      tags: [gateway]
      operationId: explainRequest
      summary: Explains which route a request would match, what each filter would change, and where it would be forwarded. No request is sent. Requires the VIEWER role.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [url]
              properties:
                method: { type: string, default: GET }
                url: { type: string, example: "http://shop.example/orders/42" }
                headers: { type: object, additionalProperties: { type: string } }
                client: { type: string, default: 127.0.0.1 }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RouteExplanation" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/policies/{service}:
    parameters:
      - $ref: "#/components/parameters/RouteNamespace"
      - { name: service, in: path, required: true, schema: { type: string } }
    get:
      tags: [gateway]
      operationId: callPolicy
      summary: Returns the call policy of a service (retries, concurrency limit, circuit breaker), taken from the first route to it. The Java client applies this policy. Requires the VIEWER role.
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/CallPolicy" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/routes/{route}/preview:
    post:
      tags: [gateway]
      operationId: previewRoute
      summary: Validates a route and compares it with the stored one, without changing anything. Requires the OPERATOR role.
      parameters:
        - $ref: "#/components/parameters/Route"
        - $ref: "#/components/parameters/RouteNamespace"
        - $ref: "#/components/parameters/IfRevision"
        - $ref: "#/components/parameters/OnlyNew"
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/Route" } } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/RoutePreview" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "412": { $ref: "#/components/responses/Exists" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/versions/{revision}/diff:
    get:
      tags: [gateway]
      operationId: routeDiff
      summary: Lists the parts in which a version differs from another. Requires the VIEWER role.
      parameters:
        - { name: revision, in: path, required: true, schema: { type: integer } }
        - { name: from, in: query, description: "The revision to compare with; by default, the previous one.", schema: { type: integer } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/RouteDiff" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/versions:
    get:
      tags: [gateway]
      operationId: routeVersions
      summary: Lists recent versions of the routes, the current one first. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: Success.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/RouteVersion" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/gateway/versions/{revision}:
    post:
      tags: [gateway]
      operationId: restoreRoutes
      summary: Restores the routes of an earlier revision, in all namespaces. Requires the OPERATOR role, without a binding to namespaces.
      parameters:
        - { name: revision, in: path, required: true, schema: { type: integer } }
        - { name: ifRevision, in: query, description: Fails with 409 unless this is still the current revision., schema: { type: integer } }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedRoutes" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/znodes/export:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: tree, in: query, description: The tree number., schema: { type: integer, minimum: 1, maximum: 8, default: 1 } }
    post:
      tags: [coordination]
      operationId: exportZnodes
      summary: Exports one page of a subtree with data, ACLs and full stats, parents first. Requires the VIEWER role.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                path: { type: string, default: / }
                after: { type: string, description: The last path of the previous page. }
      responses:
        "200":
          description: "`items` contains znodes in the format of `importZnodes`, and is empty after the last page. Ephemeral znodes include their `session`. `maxRequestBytes` is the node's request size limit."
          content: { application/json: { schema: { $ref: "#/components/schemas/ExportedZnodes" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/znodes/import:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: tree, in: query, description: The tree number., schema: { type: integer, minimum: 1, maximum: 8, default: 1 } }
    post:
      tags: [coordination]
      operationId: importZnodes
      summary: Atomically imports znodes with the stats that they had in another ZooKeeper. Requires the OPERATOR role.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                zxid: { type: integer, format: int64, description: The last zxid of the source. Later changes to the tree get higher zxids. }
                items:
                  type: array
                  maxItems: 1000
                  description: Parents first. An existing znode is overwritten, but its `childrenCreated` never decreases.
                  items:
                    type: object
                    required: [path, access]
                    properties:
                      path: { type: string }
                      base64: { type: string }
                      access: { type: array, items: { type: object } }
                      czxid: { type: integer, format: int64 }
                      mzxid: { type: integer, format: int64 }
                      pzxid: { type: integer, format: int64 }
                      createdMs: { type: integer, format: int64 }
                      changedMs: { type: integer, format: int64 }
                      version: { type: integer }
                      aclVersion: { type: integer }
                      childrenCreated: { type: integer, description: The sequence number of the next sequential child. }
                      container: { type: boolean }
                      ttlMs: { type: integer, format: int64 }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ImportedZnodes" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409":
          description: A znode cannot be imported. The message gives its path and the reason.
          content: { application/json: { schema: { type: object } } }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/traffic/protocols:
    get:
      tags: [traffic]
      operationId: protocols
      summary: Lists the connections, requests and errors of each protocol, summed over all nodes. Requires the MONITOR role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The traffic of the nodes that responded.
          content: { application/json: { schema: { $ref: "#/components/schemas/Protocols" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/traffic/connections:
    get:
      tags: [traffic]
      operationId: clientConnections
      summary: Lists the connections of all protocols and nodes. Requires the MONITOR role.
      parameters:
        - { name: protocol, in: query, description: "Only this protocol, such as kafka.", schema: { type: string } }
        - { name: search, in: query, description: "Like `name`, but applied by each node before the limit on its connections. `total` then counts the matches.", schema: { type: string } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The traffic of the nodes that responded.
          content: { application/json: { schema: { $ref: "#/components/schemas/ClientConnections" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/traffic/map:
    get:
      tags: [traffic]
      operationId: serviceMap
      summary: Returns the service map of a namespace. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Namespace"
        - { name: name, in: query, description: "Only the vertices whose name contains this, and their edges.", schema: { type: string } }
        - { name: limit, in: query, description: "Maximum number of edges and unconnected services. Edges are ordered by error rate, lag and rate.", schema: { type: integer, minimum: 1, maximum: 20000, default: 5000 } }
      responses:
        "200":
          description: The traffic of the nodes that responded.
          content: { application/json: { schema: { $ref: "#/components/schemas/ServiceMap" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/znodes:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: path, in: query, description: "The znode path, such as /name/name.", schema: { type: string, default: / } }
      - { name: tree, in: query, description: The tree number. All coordination routes accept this parameter; see zookeeper.tree-ports., schema: { type: integer, minimum: 1, maximum: 8, default: 1 } }
    get:
      tags: [coordination]
      operationId: znode
      summary: Returns a znode and one page of its children, sorted by name. Requires the VIEWER role.
      parameters:
        - { name: after, in: query, description: Returns the children that sort after this name., schema: { type: string } }
        - { name: limit, in: query, description: Maximum number of children., schema: { type: integer, minimum: 1, maximum: 10000, default: 100 } }
      responses:
        "200":
          description: The data is in `text`, or in `base64` if it is binary. `items` contains the children.
          content: { application/json: { schema: { $ref: "#/components/schemas/Znode" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [coordination]
      operationId: putZnode
      summary: Creates a znode or updates its data. Requires the OPERATOR role.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                text: { type: string }
                base64: { type: string, description: Binary data. }
                version: { type: integer, description: "The expected version of an existing znode, or -1 to update any version or create it.", default: -1 }
                czxid: { type: integer, format: int64, default: -1, description: "The expected creation zxid, or -1 for any. The response is 409 if the znode was deleted and created again." }
                parents: { type: boolean, description: Creates missing parent znodes., default: false }
                access: { type: array, items: { type: object }, description: "The ACL, in the format in which a znode is returned. Default: open to all." }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedZnodes" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [coordination]
      operationId: deleteZnode
      summary: Deletes a znode. Requires the OPERATOR role.
      parameters:
        - { name: version, in: query, description: "The expected version of the znode itself, or -1 for any version.", schema: { type: integer, minimum: -1, default: -1 } }
        - { name: czxid, in: query, description: "The expected creation zxid, or -1 for any. The response is 409 if the znode was deleted and created again.", schema: { type: integer, format: int64, default: -1 } }
        - { name: all, in: query, description: "Also deletes all descendants, atomically.", schema: { type: boolean, default: false } }
      responses:
        "200":
          description: The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangedZnodes" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/sessions:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [coordination]
      operationId: coordinationSessions
      summary: Lists the sessions of ZooKeeper clients and lock holders. Requires the VIEWER role.
      parameters:
        - { name: limit, in: query, description: Maximum number of sessions. Cannot be combined with `page`., schema: { type: integer, minimum: 1, maximum: 100000, default: 100000 } }
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/ClientSession" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [coordination]
      operationId: beginSession
      summary: Creates a session. If no heartbeat arrives within its timeout, it expires and everything that it holds is released.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                timeoutMs: { type: integer, default: 15000, description: The requested timeout. The node can lower or raise it; the response has the negotiated value. }
      responses:
        "201":
          description: "`session` is a secret that only its owner should know."
          content: { application/json: { schema: { $ref: "#/components/schemas/OpenedSession" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/sessions/{session}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: session, in: path, required: true, schema: { type: string } }
    get:
      tags: [coordination]
      operationId: clientSession
      summary: Returns a session by its `id` in the list, with its ephemeral znodes and the paths that it watches on this node. Requires the VIEWER role.
      responses:
        "200":
          description: The session. `znodes` and `watches` each contain at most 1,000 paths.
          content: { application/json: { schema: { $ref: "#/components/schemas/ClientSessionDetails" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [coordination]
      operationId: beat
      summary: Sends a session heartbeat. Any other request with the session also counts as a heartbeat.
      responses:
        "200":
          description: The session is still active.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [coordination]
      operationId: endSession
      summary: Closes a session and releases everything that it holds.
      responses:
        "200":
          description: The session is closed.
          content: { application/json: { schema: { $ref: "#/components/schemas/Empty" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/ids:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags: [coordination]
      operationId: ids
      summary: Generates unique, time-ordered ids (Snowflake ids).
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                count: { type: integer, minimum: 1, maximum: 10000, default: 1 }
                spanMs: { type: integer, minimum: 0, maximum: 60000, default: 0, description: "If not 0, reserves a time range of this many milliseconds, from which the caller generates ids. The range can be shorter in the first minute after a restore." }
      responses:
        "200":
          description: "`ids` as strings, or the `worker`, `fromMs` and `untilMs` of a reserved range."
          content: { application/json: { schema: { oneOf: [{ $ref: "#/components/schemas/Ids" }, { $ref: "#/components/schemas/IdSpan" }] } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/locks:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [coordination]
      operationId: locks
      summary: Lists the locks that are held. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Lock" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/locks/{lock}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: lock, in: path, required: true, schema: { type: string } }
    get:
      tags: [coordination]
      operationId: lock
      summary: Returns the holders and waiters of a lock.
      parameters:
        - { name: changedAfter, in: query, description: "Long polling: responds when `changed` exceeds this value, or after `waitMs`.", schema: { type: integer } }
        - { name: waitMs, in: query, schema: { type: integer, minimum: 1, maximum: 30000, default: 30000 } }
      responses:
        "200":
          description: The lock. It is free if `held` is empty.
          content: { application/json: { schema: { $ref: "#/components/schemas/Lock" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [coordination]
      operationId: acquire
      summary: Acquires a lock, immediately or after waiting in its queue.
      description: |
        The request is idempotent: a retry neither restarts the wait nor acquires the lock a second time.
        A 409 response means that others hold the lock and that the request was withdrawn.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [session]
              properties:
                session: { type: string }
                holder: { type: string, description: Distinguishes several requests of one session., default: "-" }
                of: { type: integer, description: Total number of permits of a semaphore. All callers must send the same value. }
                permits: { type: integer, description: "Number of permits to acquire. Default: all. 1 without `of` acquires a shared lock. With 0, `of` callers acquire it together, as at a barrier." }
                data: { type: string, description: Data that other clients can read. }
                waitMs: { type: integer, minimum: 0, maximum: 30000, default: 0 }
      responses:
        "200":
          description: The lock is held. `token` is a fencing token that increases with each grant. The protected resource should reject a token that is lower than one it has seen.
          content: { application/json: { schema: { $ref: "#/components/schemas/Granted" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [coordination]
      operationId: releaseLock
      summary: Releases a lock.
      parameters:
        - { name: session, in: query, schema: { type: string } }
        - { name: holder, in: query, schema: { type: string, default: '-' } }
      responses:
        "200":
          description: "`released` is false if there was nothing to release."
          content: { application/json: { schema: { $ref: "#/components/schemas/Released" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/barriers/{barrier}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: barrier, in: path, required: true, schema: { type: string } }
    put:
      tags: [coordination]
      operationId: meet
      summary: Waits until `size` sessions have reached the barrier.
      description: |
        All participants get their responses together, and stay at the barrier until they leave. A later caller waits for the next round.
        A 409 response means that not all participants arrived and that the caller has left the barrier.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [session]
              properties:
                session: { type: string }
                holder: { type: string, description: Distinguishes several participants of one session., default: "-" }
                size: { type: integer, minimum: 1, description: Number of participants. All callers must send the same value. }
                waitMs: { type: integer, minimum: 0, maximum: 30000, default: 0 }
      responses:
        "200":
          description: All participants have arrived. They get the same `token`, which increases with each round.
          content: { application/json: { schema: { $ref: "#/components/schemas/Granted" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [coordination]
      operationId: leaveBarrier
      summary: Leaves a barrier. The next round can start when all participants have left.
      parameters:
        - { name: session, in: query, schema: { type: string } }
        - { name: holder, in: query, schema: { type: string, default: '-' } }
      responses:
        "200":
          description: "`released` is false if the caller was not at the barrier."
          content: { application/json: { schema: { $ref: "#/components/schemas/Released" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/groups/{group}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: group, in: path, required: true, schema: { type: string } }
    get:
      tags: [coordination]
      operationId: members
      summary: Lists the members of a group, in the order in which they joined.
      parameters:
        - { name: changedAfter, in: query, description: "Long polling: responds when `changed` exceeds this value, or after `waitMs`.", schema: { type: integer } }
        - { name: waitMs, in: query, schema: { type: integer, minimum: 1, maximum: 30000, default: 30000 } }
      responses:
        "200":
          description: The `members`, each with its data.
          content: { application/json: { schema: { $ref: "#/components/schemas/MembershipGroup" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [coordination]
      operationId: join
      summary: Joins a group. The membership lasts until the session ends.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [session]
              properties:
                session: { type: string }
                member: { type: string, description: Distinguishes several members of one session., default: "-" }
                data: { type: string, description: "Data that other clients can read, such as an address." }
      responses:
        "200":
          description: The caller is a member.
          content: { application/json: { schema: { $ref: "#/components/schemas/Granted" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [coordination]
      operationId: leaveGroup
      summary: Leaves a group.
      parameters:
        - { name: session, in: query, schema: { type: string } }
        - { name: member, in: query, schema: { type: string, default: '-' } }
      responses:
        "200":
          description: "`released` is false if the caller was not a member."
          content: { application/json: { schema: { $ref: "#/components/schemas/Released" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /commands:
    get:
      tags: [coordination]
      operationId: serverCommands
      summary: Lists the supported ZooKeeper AdminServer commands. Requires the MONITOR role.
      responses:
        "200":
          description: The names, as `commands`.
          content: { application/json: { schema: { $ref: "#/components/schemas/ServerCommands" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
  /commands/{command}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: command, in: path, required: true, description: "A command name such as `monitor`, or its four-letter word.", schema: { type: string } }
    get:
      tags: [coordination]
      operationId: serverCommand
      summary: Runs a ZooKeeper AdminServer command and responds in ZooKeeper's format. Requires the VIEWER role, or MONITOR for `ruok`, `isro`, `srvr` and `mntr`.
      responses:
        "200":
          description: "`command`, `error` (null) and the command's output."
          content: { application/json: { schema: { type: object } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404":
          description: The command is unknown. `error` contains the message.
          content: { application/json: { schema: { type: object } } }
        "503":
          description: The node is not serving requests. `error` contains the message.
          content: { application/json: { schema: { type: object } } }
  /api/v1/coordination/filters:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [coordination]
      operationId: filters
      summary: Lists the Bloom filters, with the number of additions to each. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/BloomFilter" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/filters/{filter}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: filter, in: path, required: true, schema: { type: string } }
    get:
      tags: [coordination]
      operationId: mayHave
      summary: Tests whether a key may have been added to a Bloom filter.
      parameters:
        - { name: key, in: query, schema: { type: string } }
      responses:
        "200":
          description: "`mayHave`. False is definite; the false positive rate is 1%."
          content: { application/json: { schema: { $ref: "#/components/schemas/FilterMatch" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [coordination]
      operationId: addToFilter
      summary: Adds keys to a Bloom filter. The first request creates the filter.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                add: { type: array, maxItems: 10000, items: { type: string } }
                expected: { type: integer, minimum: 1, maximum: 5000000, default: 100000, description: Expected number of keys. Applies only when the filter is created. }
      responses:
        "200":
          description: The number of additions. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/BloomFilter" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [coordination]
      operationId: removeFilter
      summary: Deletes a Bloom filter.
      responses:
        "200":
          description: Whether the filter existed.
          content: { application/json: { schema: { $ref: "#/components/schemas/Removed" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/caches:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [coordination]
      operationId: caches
      summary: Lists the caches, with the number of keys in each. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Cache" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/caches/{cache}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: cache, in: path, required: true, schema: { type: string } }
    get:
      tags: [coordination]
      operationId: cacheKeys
      summary: Lists the keys of a cache. Requires the SERVICE role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/CacheKey" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/caches/{cache}/{key}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: cache, in: path, required: true, schema: { type: string } }
      - { name: key, in: path, required: true, schema: { type: string } }
    get:
      tags: [coordination]
      operationId: peekIntoCache
      summary: Returns a cached value, if the key is present.
      responses:
        "200":
          description: "`value` is a string, or null if the absence of a value is cached."
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/CachedValue" } } }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "404": { $ref: "#/components/responses/NotFound" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [coordination]
      operationId: findInCache
      summary: Returns a cached value. On a miss, one caller is asked to load the value while the others wait.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                ttlMs: { type: integer, minimum: 1000, default: 600000, description: Time to live of the value. }
                loadMs: { type: integer, minimum: 100, maximum: 600000, default: 30000, description: "Timeout for loading the value. After it, another caller can load the value." }
                waitMs: { type: integer, minimum: 0, maximum: 25000, default: 0, description: How long to wait while another caller loads the value. }
      responses:
        "200":
          description: Either `value`, or a `load` token. With a token, the caller must load the value and PUT it together with the token.
          content: { application/json: { schema: { oneOf: [{ $ref: "#/components/schemas/CachedValue" }, { $ref: "#/components/schemas/LoadToken" }] } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "409": { $ref: "#/components/responses/Conflict" }
        "503": { $ref: "#/components/responses/Unavailable" }
    put:
      tags: [coordination]
      operationId: putIntoCache
      summary: Stores a value. It expires after 90 to 100% of its TTL.
      parameters:
        - $ref: "#/components/parameters/OnlyNew"
        - $ref: "#/components/parameters/IfMatch"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                value: { type: string, nullable: true, description: "A string of up to 512 KiB, or null to cache the absence of a value." }
                ttlMs: { type: integer, minimum: 1000, default: 600000 }
                load: { type: string, description: "The token from the POST response. With it, the value is not stored if the key was invalidated meanwhile. Without it, the value is stored unconditionally." }
      responses:
        "200":
          description: "`kept` is true if the value was stored."
          content: { application/json: { schema: { $ref: "#/components/schemas/Stored" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "412": { $ref: "#/components/responses/ConditionFailed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    delete:
      tags: [coordination]
      operationId: removeFromCache
      summary: Invalidates a key. The result of a load in progress is not stored.
      parameters:
        - { name: load, in: query, schema: { type: string }, description: "The token from the POST response. Reports that the caller cannot load the value, so that another caller can try." }
      responses:
        "200":
          description: Success.
          content: { application/json: { schema: { $ref: "#/components/schemas/Removed" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/counters:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags: [coordination]
      operationId: counters
      summary: Lists the counters whose value is not 0. Requires the VIEWER role.
      parameters:
        - $ref: "#/components/parameters/Page"
        - $ref: "#/components/parameters/PageSize"
        - $ref: "#/components/parameters/NamePart"
        - $ref: "#/components/parameters/Sort"
        - $ref: "#/components/parameters/Reverse"
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema:
                allOf:
                  - { $ref: "#/components/schemas/Page" }
                  - { type: object, required: [items], properties: { items: { type: array, items: { $ref: "#/components/schemas/Counter" } } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
  /api/v1/coordination/counters/{counter}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - { name: counter, in: path, required: true, schema: { type: string } }
    get:
      tags: [coordination]
      operationId: counter
      summary: Returns the value of a counter.
      parameters:
        - { name: atMost, in: query, description: "Long polling, for use as a latch: responds when the value is at most this, or after `waitMs`.", schema: { type: integer } }
        - { name: waitMs, in: query, schema: { type: integer, minimum: 1, maximum: 30000, default: 30000 } }
      responses:
        "200":
          description: The counter.
          content: { application/json: { schema: { $ref: "#/components/schemas/Counter" } } }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      tags: [coordination]
      operationId: count
      summary: Adds to a counter, unless the result would be less than `least`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                add: { type: integer, default: 1 }
                least: { type: integer, description: "The minimum value. If the result would be lower, the counter is unchanged and the response is 409." }
      responses:
        "200":
          description: The new value. The change is durable.
          content: { application/json: { schema: { $ref: "#/components/schemas/Counter" } } }
        "409": { $ref: "#/components/responses/Conflict" }
        "400": { $ref: "#/components/responses/BadRequest" }
        "401": { $ref: "#/components/responses/Credentials" }
        "403": { $ref: "#/components/responses/Forbidden" }
        "503": { $ref: "#/components/responses/Unavailable" }
components:
  securitySchemes:
    basic: { type: http, scheme: basic }
    token: { type: http, scheme: bearer }
    session: { type: apiKey, in: cookie, name: mainstay-CLUSTER, description: CLUSTER in the cookie name is the cluster's id. }
  parameters:
    KvStore: { name: store, in: query, description: The protocol whose store is meant., schema: { type: string, enum: [etcd, consul], default: etcd } }
    Gid: { name: gid, in: path, required: true, description: The global transaction id., schema: { type: string, maxLength: 128 } }
    Node: { name: node, in: path, required: true, description: The node name or number., schema: { type: string } }
    Vhost:
      { name: vhost, in: query, description: "The virtual host. Default: /.", schema: { type: string } }
    VhostLimit: { name: limit, in: path, required: true, schema: { enum: [max-connections, max-queues] } }
    UserLimit: { name: limit, in: path, required: true, schema: { enum: [max-connections, max-channels] } }
    VhostName: { name: vhost, in: path, required: true, schema: { type: string } }
    ClusterStats: { name: cluster, in: query, description: Sums the stats of all nodes that respond., schema: { type: boolean, default: false } }
    DiscoveredRoutes: { name: discovered, in: query, description: Includes the routes of the discovery locator that have had requests., schema: { type: boolean, default: false } }
    RouteNamespace:
      name: namespace
      in: query
      description: |
        Limits the request to the routes of this namespace, and puts new routes into it. Default: the caller's home; if that is
        `default`, all namespaces that the caller can access.
      schema: { type: string, maxLength: 64 }
    Route: { name: route, in: path, required: true, schema: { type: string } }
    IfRevision: { name: ifRevision, in: query, description: "Fails with 409 unless the route is as it was in this revision, which must be among the last 20.", schema: { type: integer } }
    DocumentGroup: { name: group, in: path, required: true, schema: { type: string } }
    DocumentName: { name: document, in: path, required: true, description: Nacos's `dataId`., schema: { type: string } }
    DocumentRevision: { name: revision, in: path, required: true, schema: { type: integer } }
    DocumentSource: { name: source, in: query, description: A URL that the history shows instead of the caller's address., schema: { type: string } }
    GrayName: { name: gray, in: path, required: true, schema: { type: string } }
    IfDocumentRevision: { name: ifRevision, in: query, description: "Fails with 409 unless the version that is replaced, deleted or promoted has this revision; 0 if there must be none.", schema: { type: integer } }
    OnlyGroup: { name: group, in: query, description: Selects one group of documents., schema: { type: string } }
    SkipCheck: { name: skipCheck, in: query, description: Accepts syntax errors., schema: { type: boolean } }
    Exchange: { name: exchange, in: path, required: true, schema: { type: string } }
    Policy: { name: policy, in: path, required: true, schema: { type: string } }
    Queue: { name: queue, in: path, required: true, schema: { type: string } }
    Connection: { name: connection, in: path, required: true, description: The connection id., schema: { type: string } }
    Reason: { name: reason, in: query, description: The reason that is sent to the client., schema: { type: string, maxLength: 200 } }
    Page: { name: page, in: query, description: "The page number, starting at 1. Without it, the whole list is returned, up to `limit` if the operation has that parameter.", schema: { type: integer, minimum: 1 } }
    PageSize: { name: pageSize, in: query, schema: { type: integer, minimum: 1, maximum: 500, default: 100 } }
    NamePart: { name: name, in: query, description: "A case-insensitive substring of the name. Also matches the user or client of a connection, and the routing key or destination of a binding.", schema: { type: string } }
    Sort: { name: sort, in: query, description: The field to sort by. The error for an unknown field lists the valid ones., schema: { type: string } }
    Reverse: { name: reverse, in: query, description: Sorts in descending order., schema: { type: boolean, default: false } }
    Count:
      { name: count, in: query, description: Maximum number of messages., schema: { type: integer, minimum: 1, maximum: 1000 } }
    User:
      name: user
      in: path
      required: true
      description: 1 to 64 letters, digits, '.', '_', '-' or '@', beginning with a letter or digit.
      schema: { type: string, maxLength: 64 }
    Service:
      name: service
      in: path
      required: true
      schema: { type: string, maxLength: 256 }
    Instance:
      name: id
      in: path
      required: true
      schema: { type: string, maxLength: 1024 }
    Namespace:
      name: namespace
      in: query
      description: |
        Default: the caller's home. The response is 403 if the user is bound to other namespaces, and 400 if the namespace does not
        exist. The service registry accepts every name that the `Namespaces` schema allows.
      schema: { type: string, maxLength: 256 }
    OnlyNew:
      name: If-None-Match
      in: header
      description: With `*`, an existing resource is not changed and the response is 412.
      schema: { const: "*" }
    IfMatch:
      name: If-Match
      in: header
      description: The `ETag` of a GET, or `*` for any version. If the resource has changed or does not exist, the response is 412.
      schema: { type: string }
  headers:
    ETag:
      description: The version of the resource's settings, for `If-Match`. It does not cover statistics.
      schema: { type: string }
  responses:
    ConditionFailed:
      description: The resource exists despite If-None-Match (code `exists`), or does not satisfy If-Match (code `changed`).
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    BadRequest:
      description: The request is invalid. The error states what is allowed.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Credentials:
      description: Credentials are missing or invalid. WWW-Authenticate lists the accepted schemes.
      headers: { WWW-Authenticate: { schema: { type: string } } }
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Forbidden:
      description: The role lacks the permission, the user is bound to other namespaces, the request is cross-site, or the Host header names another machine.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    NotFound:
      description: The resource does not exist.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Conflict:
      description: The request conflicts with the current state.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Exists:
      description: The resource already exists, and If-None-Match was sent.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    TooMuch:
      description: The body is too large, or the limit on users, tokens or instances is reached.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Unavailable:
      description: The node is temporarily unavailable, or the outcome is unknown. It is safe to retry the request.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  schemas:
    # Request bodies and shared values
    Route:
      type: object
      required: [uri]
      properties:
        uri: { type: string, example: "lb://orders" }
        order: { type: integer, default: 0 }
        predicates: { type: array, items: { $ref: "#/components/schemas/Clause" } }
        filters: { type: array, items: { $ref: "#/components/schemas/Clause" } }
        metadata: { type: object, additionalProperties: { type: string } }
    Clause:
      description: "A predicate or filter in Spring Cloud Gateway syntax: a shortcut such as Path=/orders/**, or a `name` with `args`."
      oneOf:
        - { type: string }
        - { type: object, required: [name], properties: { name: { type: string }, args: { type: object } } }
    Vhost:
      type: object
      properties:
        description: { type: string }
        defaultQueueType: { enum: [classic, quorum, stream], description: "The type of queues that are declared without one. If absent, the setting is unchanged." }
    Exchange:
      type: object
      properties:
        type: { type: string, default: direct }
        durable: { type: boolean, default: true }
        autoDelete: { type: boolean, default: false }
        internal: { type: boolean, default: false }
        arguments: { type: object }
    Page:
      description: The position of a page in its list. The list is in `items`.
      type: object
      properties:
        total: { type: integer, description: "Total number of items. Present only if `page` was given, and always for coordination sessions." }
        found: { type: integer, description: Number of items that match `name`. Present only if `page` was given. }
        page: { type: integer, description: The page returned. It is the last page if the requested number is too high. }
        pages: { type: integer }
    Move:
      type: object
      properties:
        target: { type: string, description: Another queue in the same virtual host. Required without `toOrigin`. }
        toOrigin: { type: boolean, default: false, description: "Returns each dead letter to the queue in the latest entry of its `x-death` header, with the exchange and routing key that it had there." }
        id: { type: string, description: "Moves only the peeked message with this `id`." }
        limit: { type: integer, minimum: 1, maximum: 10000, default: 10000, description: "Maximum number of messages. One request moves no more than were ready at its start, and at most about 64 MiB. Repeat it to move more." }
    NewQueue:
      type: object
      properties:
        durable: { type: boolean, default: true }
        autoDelete: { type: boolean, default: false }
        arguments: { type: object }
    Limit:
      type: object
      required: [most]
      properties:
        most: { type: integer, minimum: 0 }
    Binding:
      type: object
      required: [source, destination]
      properties:
        source: { type: string }
        destination: { type: string }
        toExchange: { type: boolean, default: false }
        routingKey: { type: string }
        arguments: { type: object }
    Policy:
      type: object
      required: [pattern]
      properties:
        pattern: { type: string }
        applyTo: { type: string, default: all }
        priority: { type: integer, default: 0 }
        definition: { type: object }
        operator: { type: boolean, default: false }
    Permission:
      type: object
      properties:
        configure: { type: string, description: A regular expression. An empty string permits nothing. }
        write: { type: string }
        read: { type: string }
    Message:
      type: object
      properties:
        exchange: { type: string, description: An empty string selects the default exchange. }
        routingKey: { type: string }
        payload: { type: string }
        encoding: { enum: [text, base64], default: text }
        contentType: { type: string }
        correlationId: { type: string }
        replyTo: { type: string }
        messageId: { type: string }
        type: { type: string }
        headers: { type: object }
        priority: { type: integer, minimum: 0, maximum: 255 }
        ttlMs: { type: integer, minimum: 0 }
        persistent: { type: boolean, default: true }
    Role: { enum: [ADMIN, OPERATOR, VIEWER, SERVICE, CLIENT, MONITOR] }
    Password: { type: string, format: password, minLength: 8, maxLength: 256 }
    Status: { enum: [UP, DOWN, STARTING, OUT_OF_SERVICE, UNKNOWN] }
    Port:
      enum: [eureka, grpc, http, zookeeper]
      description: "`http` covers the admin API, the console and metrics. The routes for users and messaging are an exception: they require credentials as soon as a user exists."
    Home:
      type: string
      maxLength: 64
      description: |
        The namespace of the user's requests that name none; `default` unless it was set. Setting it creates the namespace.
        A bound user's home must be `default` or one of its namespaces.
    Namespaces:
      type: array
      maxItems: 32
      items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$" }
      description: The namespaces that the user is bound to. If empty, the user can access all namespaces.
    Registration:
      type: object
      additionalProperties: false
      required: [host]
      properties:
        host: { type: string, maxLength: 256 }
        ip: { type: string, maxLength: 256, description: "Default: the host." }
        port: { type: integer, minimum: 0, maximum: 65535, description: The plaintext port; 0 or absent for none. Either `port` or `securePort` is required. }
        securePort: { type: integer, minimum: 0, maximum: 65535, description: The TLS port. }
        vip: { type: string, maxLength: 1024, description: "Comma-separated virtual addresses. Default: the service name." }
        secureVip: { type: string, maxLength: 1024, description: The equivalent of `vip` for TLS. }
        zone: { type: string, maxLength: 256 }
        weight: { type: integer, minimum: 0, maximum: 10000, default: 100 }
        status: { $ref: "#/components/schemas/Status" }
        leaseDurationMs: { type: integer, minimum: 100, maximum: 86400000, default: 86400000 }
        leaseIntervalMs: { type: integer, minimum: 100, maximum: 3600000, description: "Expected heartbeat interval; at most the lease duration. Default: the maximum allowed." }
        metadata: { $ref: "#/components/schemas/Texts" }
        labels: { $ref: "#/components/schemas/Texts" }
        attributes: { $ref: "#/components/schemas/Texts" }
    Texts:
      type: object
      description: At most 1,000 entries and 64 KiB.
      additionalProperties: { type: string }
    # Responses
    Error:
      description: The body of an error response.
      type: object
      required: [code, message, allowed]
      properties:
        code: { type: string, description: A machine-readable error code. }
        message: { type: string, description: A human-readable error message. }
        allowed: { type: string, description: The values that would have been accepted; can be empty. }
        problems: { type: array, items: { type: string }, description: "Every problem, if a change of gateway routes is rejected." }
    Empty:
      description: The body of a response that has only a status to report.
      type: object
      properties: {}
    NodeSummary:
      description: The status of one node.
      type: object
      required: [node, version, commit, uptimeMs, addresses, health, memory, journal, groups]
      properties:
        node: { type: string }
        version: { type: string }
        commit: { type: string, description: The seven-character id of the commit that was built. A trailing + means that there were uncommitted changes. }
        uptimeMs: { type: integer }
        addresses: { type: object, additionalProperties: { type: string }, description: "The URL of each listener, by name." }
        health: { $ref: "#/components/schemas/Health" }
        memory: { $ref: "#/components/schemas/Memory" }
        journal: { $ref: "#/components/schemas/Journal" }
        groups: { type: array, items: { $ref: "#/components/schemas/RaftGroup" }, description: The raft groups that have a replica on this node. }
    Health:
      description: "Whether the node is healthy and, if not, the problems with advice."
      type: object
      required: [state, problems, notes]
      properties:
        state: { type: string, enum: [HEALTHY, DEGRADED, NOT_SERVING] }
        problems: { type: array, items: { $ref: "#/components/schemas/Problem" } }
        notes: { type: array, items: { type: string }, description: Observations that deserve attention although the node is healthy. }
    Problem:
      description: A health problem of a node.
      type: object
      required: [code, problem, advice]
      properties:
        code: { type: string, description: "A stable, machine-readable identifier." }
        problem: { type: string, description: "What is wrong, and why." }
        advice: { type: string, description: What to do. }
    Memory:
      description: The memory use of a node.
      type: object
      required: [neededBytes, heapUsedBytes, heapMaxBytes, roomBytes, state, stores, buffers, direct, pools]
      properties:
        neededBytes: { type: integer, description: "The memory in use, excluding garbage." }
        heapUsedBytes: { type: integer }
        heapMaxBytes: { type: integer }
        roomBytes: { type: integer, description: "The size that any store can still add, unless its own max is lower." }
        state: { $ref: "#/components/schemas/MemoryUse" }
        stores:
          type: object
          description: The stores that share `state`, by name.
          additionalProperties: { $ref: "#/components/schemas/MemoryUse" }
        buffers: { $ref: "#/components/schemas/MemoryUse" }
        direct: { $ref: "#/components/schemas/MemoryUse" }
        pools:
          type: object
          description: The pools that hold memory, by name, and the part of each protocol or state machine as `pool/owner`. Those on the heap share `buffers`, and the others `direct`.
          additionalProperties: { $ref: "#/components/schemas/MemoryUse" }
    MemoryUse:
      description: The estimated memory of stored state or of buffers.
      type: object
      required: [usedBytes, limitBytes]
      properties:
        usedBytes: { type: integer }
        limitBytes: { type: integer, description: The size above which requests that need more wait or are rejected. }
    Journal:
      description: The stats of a node's journal.
      type: object
      required: [end, synced, segments, spareSegments, segmentBytes, records, syncs, syncNanos, bytesCutAtStart, full, failed]
      properties:
        end: { type: integer }
        synced: { type: integer }
        segments: { type: integer }
        spareSegments: { type: integer }
        segmentBytes: { type: integer }
        records: { type: integer }
        syncs: { type: integer }
        syncNanos: { type: integer }
        bytesCutAtStart: { type: integer }
        full: { type: boolean }
        failed: { type: boolean }
    RaftGroup:
      description: The state of a node's replica of a raft group.
      type: object
      required: [id, name, role, term, leader, voters, appliedOffset, highWatermark, endOffset, snapshotOffset, logStartOffset, bytesUnderWay, rebuilds, appendedBytes]
      properties:
        id: { type: integer }
        name: { type: string }
        role: { type: string }
        term: { type: integer }
        leader: { type: integer, description: The leader's node number; -1 if there is no leader. }
        voters: { type: array, items: { type: integer } }
        appliedOffset: { type: integer }
        highWatermark: { type: integer }
        endOffset: { type: integer }
        snapshotOffset: { type: integer }
        logStartOffset: { type: integer }
        bytesUnderWay: { type: integer, description: Bytes of pending proposals. }
        rebuilds: { type: integer }
        appendedBytes: { type: integer }
    History:
      description: The recorded metrics and events of a node.
      type: object
      required: [nowMs, stepMs, atMs, series, events]
      properties:
        nowMs: { type: integer, description: The node's current time. }
        stepMs: { type: integer }
        atMs: { type: array, description: "The start time of each step, in ascending order. Steps during which the node was not running are omitted.", items: { type: integer } }
        series: { type: object, description: "For each metric, an array of the same length as `atMs`, with null for unknown values. In one-minute steps, rates are averages and gauges are the worst value.", additionalProperties: { type: array, items: { type: [number, "null"] } } }
        events: { type: array, items: { $ref: "#/components/schemas/HistoryEvent" }, description: "Oldest first, at most 2,000." }
    HistoryEvent:
      description: An event in a node's history.
      type: object
      required: [atMs, kind, text]
      properties:
        atMs: { type: integer }
        kind: { type: string, description: "NODE, ALARM, RAFT_GROUP, REGISTRY or PROTECTION. More values may be added." }
        text: { type: string }
    Cluster:
      description: "The nodes and raft groups of the cluster, and the failures that it can tolerate."
      type: object
      required: [cluster, state, verdict, clocks, zones, moving, movingFrom, format, balanced, underReplicated, moves, nodes, groups]
      properties:
        cluster: { type: string, description: The cluster id. }
        state: { enum: [HEALTHY, DEGRADED, HALTED], description: "`DEGRADED`: everything works, but the cluster tolerates fewer failures than with all nodes up. `HALTED`: some writes are not possible." }
        verdict: { type: string, description: The failures that the cluster can currently tolerate. }
        clocks: { type: string, description: The clocks that differ by more than one second; empty if there are none. }
        zones: { type: string, description: Whether the cluster can tolerate the loss of a whole zone; empty if fewer than two zones are named. }
        moving: { type: string, description: "A summary of the replica moves, with advice if they stall; empty if no move is in progress." }
        movingFrom: { type: integer, description: The source node of a move that an operator started; 0 if there is none. }
        format: { type: integer, description: The format level that the nodes write. See `mainstay cluster finalize`. }
        balanced: { type: boolean, description: Whether no replica or leader of a data group is left to move. }
        underReplicated: { type: integer, description: Number of under-replicated raft groups. }
        moves: { type: array, items: { $ref: "#/components/schemas/GroupMove" } }
        nodes: { type: array, items: { $ref: "#/components/schemas/ClusterNode" } }
        groups: { type: array, items: { $ref: "#/components/schemas/ClusterGroup" } }
    GroupMove:
      description: A change of the nodes that host a data group.
      type: object
      required: [group, from, to, phase, bytes, percent]
      properties:
        group: { type: string }
        from: { type: array, items: { type: integer }, description: The nodes from which the replica is removed. }
        to: { type: array, items: { type: integer }, description: "The nodes whose new replica is not a voter yet. In the phase `demoting`, all nodes that keep a replica." }
        phase: { enum: [copying, promoting, demoting, deleting], description: "The new replica copies the data and becomes a voter. Then the old one stops voting and is deleted." }
        bytes: { type: integer, description: The size of one replica. }
        percent: { type: integer, description: An estimate of how much the slowest new replica has copied. }
    ClusterNode:
      description: A node of the cluster. The fields from `address` on are absent if it has no membership record.
      type: object
      required: [node, name, state, impairments, leads, copies, queueVotes, mayStop, stopSentence]
      properties:
        node: { type: integer }
        name: { type: string }
        state: { enum: [up, away] }
        impairments: { type: array, items: { enum: [disk-low, memory-low, slow, partitioned] }, description: Conditions that keep the node from leading any raft group that a healthier node can lead. }
        leads: { type: integer, description: Number of raft groups that the node leads. }
        copies: { type: boolean, description: Whether the node has replicas of the data groups. }
        queueVotes: { type: integer, description: Number of data groups in which the node is a voter. }
        bytes: { type: integer, description: "Size of the live messages and snapshots of the node's replicas. Absent while the node is down; so are the next two fields." }
        writeBytesPerSecond: { type: integer, description: "Write rate of the node's replicas, averaged over about ten seconds." }
        copiedBytes: { type: integer, description: "Bytes that new replicas received before they became voters, since the node started." }
        freeBytes: { type: integer, description: Free disk space. Absent if unknown. }
        busyPercent: { type: integer, description: The machine's load average as a percentage of its CPU count. Absent while the node is down. }
        behind: { type: integer, description: "Number of entries that the node has not applied yet, summed over all raft groups. Absent while the node is down." }
        clockMs: { type: integer, description: "How far the node's clock is ahead of the responding node's clock, in milliseconds." }
        mayStop: { type: boolean, description: Whether the other nodes can continue without this node. }
        stopSentence: { type: string, description: "`mayStop` as a message, with the reason." }
        address: { type: string, description: The address for connections from other nodes. }
        clients: { type: object, additionalProperties: { type: string }, description: The addresses for client connections. }
        drained: { type: boolean, description: Whether the node leads no raft group until it restarts. }
        leaving: { type: boolean, description: Whether the node is being replaced or removed. }
        excluded: { type: boolean, description: Whether the node takes no data replicas because an operator moved them off it. }
        zone: { type: string }
        roles: { type: array, items: { type: string }, description: The features for which the node is reserved; absent if it has all roles. }
        namespace: { type: string, description: "The namespace for which the node is reserved, if any." }
        release: { type: string }
    ClusterGroup:
      description: "A raft group, as reported by all its replicas."
      type: object
      required: [name, leader, voters, endOffset, behind, inSync, underReplicated]
      properties:
        name: { type: string }
        leader: { type: integer, description: The leader's node number; -1 if there is no leader. }
        voters: { type: array, items: { type: integer } }
        endOffset: { type: integer }
        behind: { type: object, additionalProperties: { type: integer }, description: "Number of entries that each replica has not applied yet, keyed by node number." }
        inSync: { type: array, items: { type: integer }, description: The voters that are up and have caught up. }
        underReplicated: { type: boolean, description: Whether fewer voters are in sync than the group should have in this cluster. }
        factor: { type: integer, description: "The replication factor of a data group." }
        bytes: { type: integer, description: The size of one replica. Absent if unknown. }
        writeBytesPerSecond: { type: integer, description: "The write rate, averaged over about ten seconds. Absent if unknown." }
    MayStop:
      description: Whether a node can be stopped now without an outage.
      type: object
      required: [mayStop, sentence]
      properties:
        mayStop: { type: boolean }
        sentence: { type: string, description: "The result as a message, with the reason." }
    Invitation:
      description: The values with which a new node joins.
      type: object
      required: [address, token, note]
      properties:
        address: { type: string }
        token: { type: string }
        note: { type: string, description: Further steps that the operator must take. }
    Drained:
      description: A node after it was drained or undrained.
      type: object
      required: [node, name, drained]
      properties:
        node: { type: integer }
        name: { type: string }
        drained: { type: boolean }
    Upgrade:
      description: A change of the cluster's format level.
      type: object
      required: [from, to, sentence]
      properties:
        from: { type: integer }
        to: { type: integer }
        sentence: { type: string, description: The change as a message. }
    Removal:
      description: The plan for permanently removing a node.
      type: object
      required: [node, name, objection, losesData, steps]
      properties:
        node: { type: integer }
        name: { type: string }
        objection: { type: string, description: Why the operation is not possible; empty if it is possible. }
        losesData: { type: boolean, description: Whether the node holds the only replica of some data. }
        steps: { type: array, items: { type: string } }
    RemovedNode:
      description: A node that was removed, or is about to be.
      type: object
      required: [node, name, pending]
      properties:
        node: { type: integer }
        name: { type: string }
        pending: { type: boolean, description: Whether the node is still a member and must keep running until its replicas have moved. }
    Replacement:
      description: The plan for replacing a node.
      type: object
      required: [node, name, objection, needsMachine, losesData, votes, steps]
      properties:
        node: { type: integer }
        name: { type: string }
        objection: { type: string, description: Why the operation is not possible; empty if it is possible. }
        needsMachine: { type: boolean, description: Whether a new node must join first. }
        losesData: { type: boolean, description: Whether the node holds the only replica of some queues. }
        votes: { type: integer, description: Number of raft groups in which the node is still a voter. }
        steps: { type: array, items: { type: string } }
    NodeNumber:
      description: The node that a request applied to.
      type: object
      required: [node]
      properties:
        node: { type: integer }
    Rebalance:
      description: Leadership transfers that even out the load of the nodes.
      type: object
      required: [moves, nodes]
      properties:
        moves: { type: array, items: { $ref: "#/components/schemas/LeaderMove" } }
        nodes: { type: array, items: { $ref: "#/components/schemas/NodeLoad" } }
    LeaderMove:
      description: A transfer of the leadership of a raft group.
      type: object
      required: [group, from, to, percent]
      properties:
        group: { type: string }
        from: { type: string }
        to: { type: string }
        percent: { type: integer, description: The group's share of the total load. }
    NodeLoad:
      description: "A node's share of the load, before and after a rebalance."
      type: object
      required: [node, name, percentBefore, percentAfter]
      properties:
        node: { type: integer }
        name: { type: string }
        percentBefore: { type: integer }
        percentAfter: { type: integer }
    CopiesPlan:
      description: "The placement of the data replicas, and the proposed moves."
      type: object
      required: [objection, moves, nodes]
      properties:
        objection: { type: string, description: Why the operation is not possible; empty if it is possible. }
        moves: { type: array, items: { $ref: "#/components/schemas/ReplicaMove" } }
        nodes: { type: array, items: { $ref: "#/components/schemas/NodeCapacity" } }
    ReplicaMove:
      description: A move of data replicas between two nodes. The node number 0 stands for the nodes that the cluster chooses.
      type: object
      required: [from, fromName, to, toName, why, steps]
      properties:
        from: { type: integer }
        fromName: { type: string }
        to: { type: integer }
        toName: { type: string }
        why: { type: string }
        steps: { type: array, items: { type: string } }
    NodeCapacity:
      description: The disk space and load of a node.
      type: object
      required: [node, name, copies, freeBytes, journalBytes, busyPercent]
      properties:
        node: { type: integer }
        name: { type: string }
        copies: { type: boolean }
        freeBytes: { type: integer, description: Free disk space; -1 if unknown. }
        journalBytes: { type: integer }
        busyPercent: { type: integer }
    RegistryStats:
      description: "The totals of the registry, over all namespaces."
      type: object
      required: [services, instances, statuses, beats, changes, protection]
      properties:
        services: { type: integer }
        instances: { type: integer }
        statuses: { type: object, additionalProperties: { type: integer } }
        beats: { type: integer }
        changes: { type: integer }
        protection: { $ref: "#/components/schemas/ProtectionStats" }
    ProtectionStats:
      description: The state of eviction protection.
      type: object
      required: [state, services, silent, expected]
      properties:
        state: { type: string }
        services: { type: integer }
        silent: { type: integer, description: Number of instances whose heartbeats are missing. }
        expected: { type: integer }
    MessagingStats:
      description: "The totals of messaging, over all virtual hosts."
      type: object
      required: [connections, queues, consumers, ready, unacked, bytes, published, delivered, acked, redelivered, duplicates]
      properties:
        connections: { type: integer }
        queues: { type: integer }
        consumers: { type: integer }
        ready: { type: integer }
        unacked: { type: integer }
        bytes: { type: integer }
        published: { type: integer }
        delivered: { type: integer }
        acked: { type: integer }
        redelivered: { type: integer }
        duplicates: { type: integer }
    TopicStats:
      description: The totals of the topics that have replicas on this node.
      type: object
      required: [topics, partitions, records, bytes]
      properties:
        topics: { type: integer }
        partitions: { type: integer }
        records: { type: integer }
        bytes: { type: integer }
    CoordinationStats:
      description: The totals of all znode trees.
      type: object
      required: [znodes, dataBytes, sessions, watches]
      properties:
        znodes: { type: integer }
        dataBytes: { type: integer }
        sessions: { type: integer }
        watches: { type: integer }
    KeyspaceStats:
      description: The Redis keys of all namespaces. Those on other nodes may lag.
      type: object
      required: [keys, bytes]
      properties:
        keys: { type: integer }
        bytes: { type: integer }
    ConfigurationStats:
      description: The documents of all namespaces.
      type: object
      required: [documents]
      properties:
        documents: { type: integer }
    GatewayStats:
      description: The totals of this node's gateway.
      type: object
      required: [routes, requests, running]
      properties:
        routes: { type: integer }
        requests: { type: integer }
        running: { type: integer }
    TransactionStats:
      description: The totals of global transactions.
      type: object
      required: [open, heldUp, parked, oldestMs, succeeded, failed]
      properties:
        open: { type: integer }
        heldUp: { type: integer }
        parked: { type: integer }
        oldestMs: { type: integer }
        succeeded: { type: integer }
        failed: { type: integer }
    Overview:
      description: "The status of the node, and the stats of each feature that it serves."
      allOf:
        - { $ref: "#/components/schemas/NodeSummary" }
        - type: object
          required: [access]
          properties:
            access: { type: object, additionalProperties: { type: string }, description: The same as `openTo` in `/api/v1/access`. }
            registry: { $ref: "#/components/schemas/RegistryStats" }
            messaging: { $ref: "#/components/schemas/MessagingStats", description: Omitted if users exist and the caller sent no credentials. }
            log: { $ref: "#/components/schemas/TopicStats" }
            coordination: { $ref: "#/components/schemas/CoordinationStats" }
            gateway: { $ref: "#/components/schemas/GatewayStats" }
            kv: { $ref: "#/components/schemas/KvStats" }
            keyspace: { $ref: "#/components/schemas/KeyspaceStats" }
            configuration: { $ref: "#/components/schemas/ConfigurationStats" }
            transactions: { $ref: "#/components/schemas/TransactionStats" }
    Session:
      description: The identity of the caller.
      type: object
      required: [user, role, namespaces, home, users, session]
      properties:
        user: { type: string, description: Empty if the caller sent no credentials and none were required. }
        role: { $ref: "#/components/schemas/Role" }
        namespaces: { $ref: "#/components/schemas/Namespaces" }
        home: { $ref: "#/components/schemas/Home" }
        users: { type: boolean, description: Whether any users exist. }
        session: { type: boolean, description: Whether the request was authenticated by a session cookie. }
    SignInMethods:
      description: "The ways to sign in besides a password."
      type: object
      required: [singleSignOn]
      properties:
        singleSignOn: { type: boolean }
    Authorization:
      description: "A sign-in that has begun at the OpenID provider."
      type: object
      required: [url, state, verifier]
      properties:
        url: { type: string, description: "The page that the browser opens." }
        state: { type: string, description: "Must equal the parameter with which the browser returns." }
        verifier: { type: string, description: "The secret of PKCE, which the browser keeps." }
    DeviceGrant:
      description: "A device's login that awaits confirmation."
      type: object
      required: [deviceCode, userCode, url, intervalSeconds, expiresInSeconds]
      properties:
        deviceCode: { type: string }
        userCode: { type: string }
        url: { type: string, description: "The page at which the user confirms the code." }
        intervalSeconds: { type: integer, description: "The min time between two polls." }
        expiresInSeconds: { type: integer }
    DeviceSession:
      description: "The session of a device."
      type: object
      required: [token, user, role]
      properties:
        token: { type: string, description: "Send it as a Bearer token." }
        user: { type: string }
        role: { $ref: "#/components/schemas/Role" }
    RoleMapping:
      description: "The role of a group or a service account."
      type: object
      required: [subject, role, namespaces, home, vhosts]
      properties:
        subject: { type: string, description: "`oidc:GROUP`, `ldap:GROUP` or `client:ID`." }
        role: { $ref: "#/components/schemas/Role" }
        namespaces: { type: array, items: { type: string }, description: "Empty for all." }
        home: { type: string, description: "Empty for the first namespace, or `default`." }
        vhosts: { type: array, items: { type: string }, description: "The virtual hosts with all permissions; empty for those named after the namespaces, or after the home." }
    SignedOut:
      description: The result of signing out.
      type: object
      required: [session]
      properties:
        session: { type: boolean, const: false }
    Access:
      description: "The access rule of each port, and the clients that connected without credentials."
      type: object
      required: [users, openTo, keptOpen, networks, clients, warnings]
      properties:
        users: { type: boolean, description: Whether any users exist. }
        openTo: { type: object, description: "For each port and for `messaging`: `users`, `users and open networks`, or a description of the clients that are accepted without credentials.", additionalProperties: { type: string } }
        keptOpen: { type: array, items: { $ref: "#/components/schemas/Port" }, description: Ports that were opened explicitly. Creating users does not close them. }
        networks: { type: array, items: { $ref: "#/components/schemas/NetworkRule" }, maxItems: 255, description: "The network rules of the caller's namespaces." }
        clients: { type: array, items: { $ref: "#/components/schemas/AnonymousClient" }, maxItems: 1000, description: The clients that connected to an open port or from an open network. }
        warnings: { type: array, items: { type: string }, description: "The reasons why `clients` is incomplete; empty if it is complete." }
    Protocol:
      description: A protocol that clients log in to, on any of its ports.
      type: string
      enum: [http, eureka, grpc, amqp, rabbitmq, rabbitmq-metrics, kafka, zookeeper, dtm, seata, nacos, redis, spring-config, apollo, consul, rocketmq, openwire, stomp, mqtt, etcd]
    NetworkRule:
      description: A network whose clients use a listener without credentials.
      type: object
      required: [port, network, role, namespace]
      properties:
        port: { $ref: "#/components/schemas/Protocol" }
        network: { type: string, example: 10.1.0.0/16 }
        role: { $ref: "#/components/schemas/Role" }
        namespace: { type: string }
    AnonymousClient:
      description: The clients with one name that need no credentials, on an open port or by a network rule.
      type: object
      required: [port, protocol, name, count, listener, networks]
      properties:
        port: { type: string, description: A key of `openTo`. }
        protocol: { type: string, description: "The protocol, as in the list of connections." }
        name: { type: string, description: "For instances their service, prefixed with its namespace and a slash unless the namespace is `default`. For connections the client's name or else its address; for `messaging`, a user name." }
        count: { type: integer, description: Number of instances or connections. }
        listener: { type: string, description: The name by which a request to close ports knows their protocol. }
        networks: { type: array, items: { type: string }, description: The networks of the rules that admit them. }
    ChangedPorts:
      description: The ports that were closed or opened.
      type: object
      required: [revision]
      properties:
        closed: { type: array, items: { $ref: "#/components/schemas/Protocol" } }
        open: { type: array, items: { $ref: "#/components/schemas/Protocol" } }
        revision: { type: integer }
    User:
      description: "A user, without secrets."
      type: object
      required: [name, role, namespaces, home, tokens, createdMs, changedMs]
      properties:
        name: { type: string }
        role: { $ref: "#/components/schemas/Role" }
        namespaces: { $ref: "#/components/schemas/Namespaces" }
        home: { $ref: "#/components/schemas/Home" }
        tokens: { type: array, items: { type: string }, description: The token labels. }
        createdMs: { type: integer }
        changedMs: { type: integer, description: "Time of the last change to the role, password, namespaces or home." }
    CreatedUser:
      description: A user that was just created.
      type: object
      required: [name, role, namespaces, home, first, closed, revision]
      properties:
        name: { type: string }
        role: { $ref: "#/components/schemas/Role" }
        namespaces: { $ref: "#/components/schemas/Namespaces" }
        home: { $ref: "#/components/schemas/Home" }
        first: { type: boolean, description: Whether this is the first user. }
        closed: { type: array, items: { $ref: "#/components/schemas/Port" }, description: The ports that require credentials from now on because this user was created. }
        password: { type: string, description: Present only if the node generated the password. }
        revision: { type: integer, description: Raft offset of the change. }
    ChangedUser:
      description: A user that was changed.
      type: object
      required: [name, revision]
      properties:
        name: { type: string }
        password: { type: string, description: Present only if the node generated the password. }
        revision: { type: integer, description: Raft offset of the change. }
    AccessKey:
      description: "An access key, without its secret."
      type: object
      required: [id, user, changedMs]
      properties:
        id: { type: string }
        user: { type: string }
        changedMs: { type: integer, description: "The Unix time at which the secret was set." }
    ChangedAccessKey:
      description: "An access key that was just created or changed."
      type: object
      required: [id, user, revision]
      properties:
        id: { type: string }
        user: { type: string }
        secret: { type: string, description: "Present only if the node generated it. It cannot be read again." }
        revision: { type: integer }
    RocketMqGroup:
      description: "The progress of a RocketMQ consumer group."
      type: object
      required: [name, members, lag, lagMs, retries, deadLetters, conflicts]
      properties:
        name: { type: string }
        members: { type: integer }
        lag: { type: integer, description: "The unread messages, without retries; -1 if unknown." }
        lagMs: { type: integer, description: "The age of the oldest unread message; -1 if unknown." }
        retries: { type: integer, description: "The messages that wait for another attempt." }
        deadLetters: { type: integer }
        conflicts: { type: array, items: { type: string }, description: "The topics that its members subscribe to differently." }
    RocketMqQueue:
      description: "A consumer group's position in one queue."
      type: object
      required: [topic, queue, offset, end, lag, lagMs]
      properties:
        topic: { type: string }
        queue: { type: integer }
        offset: { type: integer }
        end: { type: integer, description: "-1 if unknown, as are the lags then." }
        lag: { type: integer }
        lagMs: { type: integer }
    RocketMqConsumer:
      description: "A connected RocketMQ consumer."
      type: object
      required: [clientId, address, kind, broadcast, subscriptions]
      properties:
        clientId: { type: string }
        address: { type: string }
        kind: { type: string, description: "`push`, `pull` or `pop`." }
        broadcast: { type: boolean }
        subscriptions: { type: object, additionalProperties: { type: string }, description: "The filter expression of each topic." }
    RocketMqGroupDetails:
      description: "A RocketMQ consumer group with its queues and members."
      type: object
      required: [summary, consumeEnabled, queues, consumers]
      properties:
        summary: { $ref: "#/components/schemas/RocketMqGroup" }
        consumeEnabled: { type: boolean }
        queues: { type: array, items: { $ref: "#/components/schemas/RocketMqQueue" } }
        consumers: { type: array, items: { $ref: "#/components/schemas/RocketMqConsumer" } }
    RocketMqTopic:
      description: "A topic by its RocketMQ name, with the numbers of messages that consumers cannot see yet."
      type: object
      required: [name, queues, delayed, half, unresolved]
      properties:
        name: { type: string }
        queues: { type: integer }
        delayed: { type: integer }
        half: { type: integer, description: "The half messages whose producers are still asked for a decision." }
        unresolved: { type: integer, description: "The half messages that have had their last check." }
    RocketMqMessage:
      description: "A RocketMQ message."
      type: object
      required: [id, messageId, topic, queue, offset, storedMs, bornHost, retries, properties, body, encoding, bytes, state]
      properties:
        id: { type: string, description: "The last 16 digits of its offset message id." }
        messageId: { type: string, description: "The id that the producer chose, which its retries and dead letters keep." }
        topic: { type: string }
        queue: { type: integer }
        offset: { type: integer }
        storedMs: { type: integer }
        bornHost: { type: string }
        retries: { type: integer }
        properties: { type: object, additionalProperties: { type: string } }
        body: { type: string, description: "The first 4 KiB, unless the request has `whole`." }
        encoding: { type: string, description: "`text` or `base64`." }
        bytes: { type: integer, description: "The size of the whole body." }
        state: { type: string, description: "`stored`, `delayed`, `half`, `unresolved` or `committed`." }
        dueMs: { type: integer, description: "The Unix time of a pending message's delivery or next check." }
        checks: { type: integer, description: "How often producers were asked about a half message." }
    RocketMqMessages:
      description: "A page of RocketMQ messages."
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/RocketMqMessage" } }
        next: { type: string, description: "The `cursor` of the next page; absent on the last." }
    RocketMqMatches:
      description: "The RocketMQ messages with a key or an id, newest first."
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/RocketMqMessage" } }
        searchedToMs: { type: integer, description: "Present if a limit stopped the search: messages up to this Unix time may be missing." }
        pendingIncomplete: { type: boolean, description: "Present if a limit stopped the search of the delayed and half messages." }
    RocketMqTraceEvent:
      description: "An event in the life of a message."
      type: object
      required: [timeMs, event, group, client, detail]
      properties:
        timeMs: { type: integer }
        event: { type: string }
        group: { type: string, description: "The producer group or consumer group; may be empty." }
        client: { type: string, description: "The client's address; may be empty." }
        detail: { type: string }
    RocketMqTrace:
      description: "The history of one RocketMQ message."
      type: object
      required: [events, groups, complete]
      properties:
        events: { type: array, items: { $ref: "#/components/schemas/RocketMqTraceEvent" } }
        groups: { type: object, additionalProperties: { type: string }, description: "For each consumer group of the topic, `unread` or `passed`: whether its committed offset is beyond the message." }
        complete: { type: boolean, description: "False if a search limit or a permission may hide events." }
    RocketMqDrained:
      description: "The result of resending or deleting dead letters."
      type: object
      required: [messages, remaining]
      properties:
        messages: { type: integer }
        remaining: { type: integer, description: "The dead letters that were there at the start, and still are." }
    RocketMqImport:
      description: "The result of importing RocketMQ's metadata."
      type: object
      required: [topics, groups, rejected]
      properties:
        topics: { type: integer }
        groups: { type: integer }
        rejected: { type: array, items: { type: string }, description: "Each topic or group that was not imported, with the reason." }
    CreatedToken:
      description: A token that was just created. It cannot be read again.
      type: object
      required: [user, label, token, revision]
      properties:
        user: { type: string }
        label: { type: string }
        token: { type: string }
        revision: { type: integer }
    MqttSession:
      description: An MQTT session.
      type: object
      required: [clientId, user, connected, subscriptions, filters, ready, unacked]
      properties:
        clientId: { type: string }
        user: { type: string }
        connected: { type: boolean }
        disconnectedMs: { type: integer, description: "Unix time; absent while it is connected." }
        expiresMs: { type: integer, description: "Unix time; absent while it is connected." }
        subscriptions: { type: integer }
        filters: { type: array, items: { type: string }, description: "The topic filters of the first 20 subscriptions." }
        queue: { type: string, description: "The queue of its QoS 1 and 2 messages." }
        ready: { type: integer }
        unacked: { type: integer }
    MqttSessions:
      description: A page of MQTT sessions.
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/MqttSession" } }
        cursor: { type: string, description: "Selects the next page; absent on the last." }
    RetainedMessage:
      description: A retained MQTT message.
      type: object
      required: [topic, qos, bytes, payload, encoding, truncated]
      properties:
        topic: { type: string }
        qos: { type: integer }
        expiresMs: { type: integer, description: "Unix time." }
        bytes: { type: integer, description: "The size of the whole payload." }
        payload: { type: string, description: "In a list, only its first 256 bytes." }
        encoding: { type: string, description: "`text` or `base64`." }
        truncated: { type: boolean }
    RetainedMessages:
      description: A page of retained messages.
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/RetainedMessage" } }
        cursor: { type: string, description: "Selects the next page; absent on the last." }
    DurableSubscription:
      description: A durable JMS subscription.
      type: object
      required: [name, clientId, topic, shared, noLocal, queue, consumers, ready, unacked]
      properties:
        name: { type: string }
        clientId: { type: string, description: "Empty if it has none." }
        topic: { type: string }
        selector: { type: string }
        shared: { type: boolean }
        noLocal: { type: boolean }
        queue: { type: string }
        consumers: { type: integer }
        ready: { type: integer }
        unacked: { type: integer }
    XaBranch:
      description: An unfinished XA branch.
      type: object
      required: [name, xid, user, state, createdMs]
      properties:
        name: { type: string }
        xid: { type: string, description: "The format id, and in hex the global id and the branch qualifier." }
        user: { type: string }
        state: { type: string, description: "`idle`, `prepared`, `committed`, `rolled-back` or `failed`." }
        createdMs: { type: integer, description: "Unix time." }
    ScheduledMessage:
      description: A scheduled message. It has no exchange and routing key if it cannot be read.
      type: object
      required: [id, dueMs, bytes, payload, encoding, truncated]
      properties:
        id: { type: string }
        dueMs: { type: integer, description: "Unix time." }
        exchange: { type: string, description: "Empty for a JMS queue, and `amq.topic` for a topic." }
        routingKey: { type: string, description: "The name of the JMS destination." }
        messageId: { type: string }
        bytes: { type: integer, description: "The size of the whole payload." }
        payload: { type: string, description: "Its start, of at most 256 bytes." }
        encoding: { type: string, description: "`text` or `base64`." }
        truncated: { type: boolean }
    ScheduledMessages:
      description: A page of scheduled messages.
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/ScheduledMessage" } }
        cursor: { type: string, description: "Selects the next page; absent on the last." }
    Changed:
      description: A durable change.
      type: object
      required: [revision]
      properties:
        revision: { type: integer, description: Raft offset of the change. }
    NamespaceQuotas:
      description: A namespace that was created, or `default`.
      type: object
      required: [name, quotas]
      properties:
        name: { type: string }
        users: { type: array, items: { type: string }, description: The users whose home it is. Present only for an ADMIN. }
        quotas: { type: object, additionalProperties: { type: integer }, description: The limits that are set. }
        usage: { type: object, additionalProperties: { type: integer }, description: The number of resources by kind. Absent in a list. }
    Namespace:
      description: A namespace of the registry.
      type: object
      required: [namespace, services, instances]
      properties:
        namespace: { type: string }
        services: { type: integer }
        instances: { type: integer }
    Service:
      description: A registered service.
      type: object
      required: [namespace, service, revision, instances, up, nacosNames]
      properties:
        namespace: { type: string }
        service: { type: string }
        revision: { type: integer }
        instances: { type: integer }
        up: { type: integer }
        nacosNames: { type: array, items: { type: string }, description: "Each `GROUP@@name` under which Nacos clients registered it, in their spelling." }
    NacosInstance:
      description: The properties of an instance that a Nacos client registered.
      type: object
      required: [service, cluster, weight]
      properties:
        service: { type: string, description: "`GROUP@@name`, in the client's spelling." }
        cluster: { type: string }
        weight: { type: number, description: "The effective weight on the scale of Nacos, whose 1 is the registry's 100." }
    Instance:
      description: A registered instance of a service.
      type: object
      required: [namespace, service, instanceId, status, declared, override, host, ip, port, securePort, zone, weight, ownWeight, metadata, leaseIntervalMs, leaseDurationMs, registeredMs, changedMs, revision]
      properties:
        namespace: { type: string }
        service: { type: string }
        instanceId: { type: string }
        status: { $ref: "#/components/schemas/Status" }
        declared: { $ref: "#/components/schemas/Status" }
        override: { type: string, description: The status override; empty if there is none. }
        host: { type: string }
        ip: { type: string }
        port: { type: integer, description: "0 if the port is disabled." }
        securePort: { type: integer, description: "0 if the port is disabled." }
        zone: { type: string }
        weight: { type: integer, description: "The effective weight: the override if there is one, otherwise the registered weight." }
        ownWeight: { type: integer, description: The weight that the instance registered with. }
        nacos: { $ref: "#/components/schemas/NacosInstance" }
        metadata: { $ref: "#/components/schemas/Texts" }
        leaseIntervalMs: { type: integer }
        leaseDurationMs: { type: integer }
        registeredMs: { type: integer }
        changedMs: { type: integer }
        revision: { type: integer }
        lastBeatAgeMs: { type: integer, description: "Present only where the lease is known, as are `leaseLeftMs`, `held` and `beats`." }
        leaseLeftMs: { type: integer }
        held: { type: string, description: Why the instance's eviction is suspended; empty if it is not. }
        beats: { type: integer }
    InstanceDetails:
      description: "An instance, with the fields of its registration that lists and events omit."
      allOf:
        - { $ref: "#/components/schemas/Instance" }
        - type: object
          required: [vip, secureVip, labels, attributes]
          properties:
            vip: { type: string, description: Comma-separated virtual addresses; empty if there are none. }
            secureVip: { type: string }
            labels: { $ref: "#/components/schemas/Texts" }
            attributes: { $ref: "#/components/schemas/Texts" }
    RegistryChange:
      description: The data of a `change` event.
      type: object
      required: [kind, sequence, atMs, instance]
      properties:
        kind: { type: string, enum: [ADDED, MODIFIED, DELETED] }
        sequence: { type: integer }
        atMs: { type: integer }
        instance: { $ref: "#/components/schemas/Instance" }
    Protection:
      description: The state of eviction protection (self-preservation).
      type: object
      required: [enabled, global, services]
      properties:
        enabled: { type: boolean }
        global: { $ref: "#/components/schemas/ProtectionScope" }
        services: { type: array, items: { $ref: "#/components/schemas/ProtectionScope" } }
    ProtectionScope:
      description: "Eviction protection for one service, or for the whole registry."
      type: object
      required: [namespace, name, tripped, expected, missing, sinceMs, explanation]
      properties:
        namespace: { type: string }
        name: { type: string }
        tripped: { type: boolean, description: Whether evictions are suspended. }
        expected: { type: integer }
        missing: { type: integer, description: Number of instances whose heartbeats are missing. }
        sinceMs: { type: integer }
        explanation: { type: string }
    Subscriber:
      description: A client that subscribes to a service over the streaming protocol.
      type: object
      required: [who, namespace, service, zones, labels, revision, presentRevision, behindMs]
      properties:
        who: { type: string }
        namespace: { type: string }
        service: { type: string }
        zones: { type: array, items: { type: string } }
        labels: { type: object, additionalProperties: { type: string } }
        revision: { type: integer }
        presentRevision: { type: integer }
        behindMs: { type: integer }
    ProtocolTraffic:
      description: "The traffic of one protocol since each node started."
      type: object
      required: [protocol, connections, requests, errors, requestRate, errorRate]
      properties:
        protocol: { type: string }
        connections: { type: integer }
        requests: { type: integer }
        errors: { type: integer }
        requestRate: { type: number, description: "Per second, over the last 5 to 10 s." }
        errorRate: { type: number }
    Protocols:
      description: "The traffic of each protocol."
      allOf:
        - { $ref: "#/components/schemas/Page" }
        - type: object
          required: [warnings, items]
          properties:
            warnings: { type: array, items: { type: string }, description: "The reasons why the result is incomplete; empty if it is complete." }
            items: { type: array, items: { $ref: "#/components/schemas/ProtocolTraffic" } }
    ClientConnection:
      description: "An open connection of any protocol. Unknown strings are empty."
      type: object
      required: [node, id, protocol, address, localPort, client, user, namespace, vhost, reference, connectedAtMs, requests, errors, requestRate, errorRate]
      properties:
        node: { type: string }
        id: { type: integer, description: "Unique within one run of the node." }
        protocol: { type: string }
        address: { type: string }
        localPort: { type: integer }
        client: { type: string, description: "The name that the client reports." }
        user: { type: string, description: "For HTTP and gRPC, the user of the latest request." }
        namespace: { type: string }
        vhost: { type: string }
        reference: { type: string, description: "The id of its messaging connection or ZooKeeper session." }
        connectedAtMs: { type: integer }
        requests: { type: integer }
        errors: { type: integer }
        requestRate: { type: number, description: "Per second, over the last 5 to 10 s." }
        errorRate: { type: number }
    ClientConnections:
      description: "The connections of all protocols and nodes."
      allOf:
        - { $ref: "#/components/schemas/Page" }
        - type: object
          required: [warnings, items]
          properties:
            warnings: { type: array, items: { type: string }, description: "The reasons why the result is incomplete; empty if it is complete." }
            items: { type: array, items: { $ref: "#/components/schemas/ClientConnection" } }
    MapVertex:
      description: "A vertex of the service map."
      type: object
      required: [id, kind, name, detail]
      properties:
        id: { type: string }
        kind: { type: string, enum: [SERVICE, CLIENT, EXTERNAL, ROUTE, QUEUE, EXCHANGE, TOPIC, CONSUMER_GROUP], description: "A CLIENT or an EXTERNAL address matches no registered service." }
        name: { type: string }
        detail: { type: string, description: "The virtual host of a queue or an exchange, or the user and host of a client." }
        instances: { type: integer }
        up: { type: integer }
        backlog: { type: integer, description: "The ready messages of a queue." }
    MapEdge:
      description: "An edge of the service map, in the direction of its requests or messages."
      type: object
      required: [from, to, kind, matchedBy]
      properties:
        from: { type: string }
        to: { type: string }
        kind: { type: string, enum: [REQUEST, WRITE, READ, TRANSACTION, BINDING, DEAD_LETTER] }
        matchedBy: { type: array, items: { type: string, enum: [NAME, USER, ADDRESS] }, description: "The evidence by which its ends were taken for services." }
        total: { type: integer, description: "Requests, messages, records or branches. Absent if they are not counted." }
        rate: { type: number, description: "Per second, over the last 5 to 10 s." }
        errorRate: { type: number, description: "Responses of a route with a status of 500 or above, or failed batches of a producer, per second." }
        lag: { type: integer, description: "Messages or records that wait for the reader. Absent if unknown." }
    ServiceMap:
      description: "The service map of a namespace."
      type: object
      required: [namespace, warnings, omitted, vertices, edges]
      properties:
        namespace: { type: string }
        warnings: { type: array, items: { type: string }, description: "The reasons why the result is incomplete; empty if it is complete." }
        omitted: { type: integer, description: "The number of edges and unconnected services beyond `limit`." }
        vertices: { type: array, items: { $ref: "#/components/schemas/MapVertex" } }
        edges: { type: array, items: { $ref: "#/components/schemas/MapEdge" } }
    Subscribers:
      description: "The subscribers with the longest lag, and the totals."
      allOf:
        - { $ref: "#/components/schemas/Page" }
        - type: object
          required: [subscriptions, behind, items]
          properties:
            subscriptions: { type: integer, description: "Total number of subscriptions, including those beyond `limit`." }
            behind: { type: integer, description: "Number of lagging subscriptions, including those beyond `limit`." }
            items: { type: array, items: { $ref: "#/components/schemas/Subscriber" } }
    DocumentDraft:
      description: A version to publish. An omitted field keeps its value; a new gray version starts from the main one.
      type: object
      properties:
        content: { type: string, description: "Stored as UTF-8, up to 1 MiB." }
        type: { type: string, description: "Such as yaml, properties, json, xml or text. If empty, the name's extension decides." }
        description: { type: string }
        application: { type: string }
        tags: { type: string, description: "Comma-separated." }
        encryptedDataKey: { type: string, description: "For a content that a Nacos client has encrypted. Required to change such a content." }
        gray: { type: string, description: "Publishes the gray version with this name." }
        addresses: { type: array, items: { type: string }, description: "With `labels`, the gray version's rule." }
        labels: { type: object, additionalProperties: { type: string } }
    GrayRule:
      description: Selects the clients that have one of the addresses, if any are given, and all of the labels.
      type: object
      required: [name, addresses, labels]
      properties:
        name: { type: string }
        addresses: { type: array, items: { type: string } }
        labels: { type: object, additionalProperties: { type: string } }
    DocumentVersion:
      description: One version of a document. Lists omit `content`, `md5` and `encryptedDataKey`.
      type: object
      required: [group, name, type, description, application, tags, bytes, revision, timeMs, user, source, operation, current, grayVersions]
      properties:
        group: { type: string }
        name: { type: string }
        type: { type: string }
        description: { type: string }
        application: { type: string }
        tags: { type: string }
        bytes: { type: integer }
        revision: { type: integer, description: "Unique across all documents." }
        timeMs: { type: integer }
        user: { type: string }
        source: { type: string, description: "The author's IP address, or the URL that the version was copied from." }
        operation: { enum: [CREATE, UPDATE, REMOVE, ROLLBACK, PROMOTE] }
        current: { type: boolean, description: "Whether clients get this version now." }
        grayVersions: { type: integer, description: "The number of gray versions that the document has now." }
        gray: { $ref: "#/components/schemas/GrayRule" }
        content: { type: string, description: "For a removal, the content that was removed." }
        md5: { type: string }
        encryptedDataKey: { type: string }
    DocumentDetails:
      description: The current versions of a document, the gray ones in matching order.
      type: object
      required: [gray]
      properties:
        main: { $ref: "#/components/schemas/DocumentVersion" }
        gray: { type: array, items: { $ref: "#/components/schemas/DocumentVersion" } }
    ChangedDocument:
      description: A durable change of a document.
      type: object
      required: [revision, effect]
      properties:
        revision: { type: integer }
        effect: { enum: [CREATED, UPDATED, REMOVED, UNCHANGED, SKIPPED] }
    DocumentDiff:
      description: A comparison of two contents.
      type: object
      required: [from, lines]
      properties:
        from: { type: integer, description: "The revision of the old content; 0 if there is none." }
        lines: { type: array, items: { type: string }, description: "The hunks of a unified diff; empty for equal contents." }
    SyntaxProblem:
      description: A syntax error.
      type: object
      required: [line, message]
      properties:
        line: { type: integer, description: "Starts at 1; 0 if unknown." }
        message: { type: string }
    DocumentPreview:
      description: The result of checking a draft.
      type: object
      required: [revision, syntax, diff]
      properties:
        revision: { type: integer, description: "The revision that the draft would replace, for `ifRevision`." }
        syntax: { type: string, description: "The syntax that was checked; empty for none." }
        problem: { $ref: "#/components/schemas/SyntaxProblem" }
        diff: { $ref: "#/components/schemas/DocumentDiff" }
        gray: { $ref: "#/components/schemas/GrayRule", description: The rule of the gray version that the draft would replace. }
    DocumentClient:
      description: A client that listens to a document.
      type: object
      required: [address, application, protocol, node, labels, revision, current, gray]
      properties:
        address: { type: string }
        application: { type: string }
        protocol: { type: string }
        node: { type: string }
        labels: { type: object, additionalProperties: { type: string } }
        revision: { type: integer, description: "The version that it has; 0 for none, or one that is not retained." }
        current: { type: boolean, description: "Whether it has the version that it should have." }
        gray: { type: string, description: "The gray version that it should have; empty for the main version." }
    DocumentClients:
      description: A page of the clients of a document.
      type: object
      required: [items, listeners, unreachableNodes]
      properties:
        total: { type: integer }
        found: { type: integer }
        page: { type: integer }
        pages: { type: integer }
        items: { type: array, items: { $ref: "#/components/schemas/DocumentClient" } }
        listeners: { type: integer, description: "The number of clients, including those that are not listed." }
        unreachableNodes: { type: array, items: { type: string }, description: "The nodes whose clients are missing." }
    DocumentNamespace:
      description: A namespace that has documents or a title.
      type: object
      required: [namespace, title, description, documents]
      properties:
        namespace: { type: string }
        title: { type: string }
        description: { type: string }
        documents: { type: integer }
    ImportedDocuments:
      description: The documents of an import as `GROUP/name`, by their outcome.
      type: object
      required: [created, updated, unchanged, skipped]
      properties:
        created: { type: array, items: { type: string } }
        updated: { type: array, items: { type: string } }
        unchanged: { type: array, items: { type: string } }
        skipped: { type: array, items: { type: string } }
    Job:
      description: A scheduled call to a service.
      type: object
      required: [name, schedule, zone, target, payload, next, last, lastTransaction, parked]
      properties:
        name: { type: string }
        schedule: { type: string }
        zone: { type: string }
        target: { type: string }
        payload: { type: string }
        next: { type: [string, "null"], description: Time of the next run in ISO 8601; null if there is none. }
        last: { type: [string, "null"], description: Time of the last run; null before the first. }
        lastTransaction: { type: string }
        parked: { type: boolean, description: "Whether it waits for an operator, because it may have run after a restored backup." }
    Resolution:
      description: The result of resolving parked transactions or jobs.
      type: object
      required: [resolved, unresolved]
      properties:
        resolved: { type: array, items: { type: string } }
        unresolved: { type: array, items: { $ref: "#/components/schemas/Unresolved" } }
    Unresolved:
      description: "A transaction or job whose resolution was rejected, or has an unknown result."
      type: object
      required: [name, reason]
      properties:
        name: { type: string }
        reason: { type: string }
    Discrepancy:
      description: A difference between the transaction log and the state that a service reported.
      type: object
      required: [service, gid, branch, what]
      properties:
        service: { type: string }
        gid: { type: string }
        branch: { type: string }
        what: { type: string, description: A description of the difference. }
    TransactionRow:
      description: "A global transaction, as listed."
      type: object
      required: [gid, mode, status, branches, createdMs, changedMs, heldUp, parked, inDoubt, stopped, skipped, problem]
      properties:
        gid: { type: string }
        mode: { type: string, enum: [saga, tcc, xa, at, message, workflow] }
        status: { type: string, enum: [prepared, submitted, aborting, succeeded, failed] }
        branches: { type: integer }
        createdMs: { type: integer }
        changedMs: { type: integer }
        heldUp: { type: boolean, description: Whether the transaction is stalled because a branch call had no result. }
        parked: { type: boolean, description: "Whether an operator must act, because retries have stopped or it is in doubt." }
        inDoubt: { type: boolean, description: "Whether a restore has parked it, because it was undecided in the backup." }
        stopped: { type: boolean, description: Whether an operator ended it without calls to its remaining branches. }
        skipped: { type: boolean, description: Whether an operator skipped one of its calls. }
        problem: { type: string, description: "The error of a branch call, or the reason for the rollback; empty if there is neither." }
    Transactions:
      description: One page of transactions.
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/TransactionRow" } }
        next: { type: string, description: The value of `after` for the next page. Present if there may be more. }
    Transaction:
      description: "A global transaction, with its branch calls."
      allOf:
        - { $ref: "#/components/schemas/TransactionRow" }
        - type: object
          required: [reason, user, note, timeoutMs, calls, acts]
          properties:
            reason: { type: string, description: The reason for the rollback. }
            user: { type: string }
            note: { type: string, description: The client's custom data. }
            timeoutMs: { type: integer }
            dueMs: { type: integer, description: Time of the next retry or timeout. }
            calls: { type: array, items: { $ref: "#/components/schemas/BranchCall" } }
            acts: { type: array, items: { $ref: "#/components/schemas/OperatorAction" }, description: The audit trail of operator actions. }
    BranchCall:
      description: A call to a branch of a transaction.
      type: object
      required: [branch, op, target, state, tries, problem]
      properties:
        branch: { type: string }
        op: { type: string, enum: [action, compensate, confirm, cancel, commit, rollback, check] }
        target: { type: string, description: Empty if there is nothing to call. }
        state: { type: string, enum: [waiting, called, paused, succeeded, failed, skipped, parked] }
        tries: { type: integer }
        firstMs: { type: integer }
        nextMs: { type: integer }
        endedMs: { type: integer }
        problem: { type: string }
    CallHistory:
      description: "The details of calls. Earlier attempts, and the payloads of ended transactions, come from a bounded buffer in memory."
      type: object
      required: [attempts]
      properties:
        payloads: { type: array, items: { $ref: "#/components/schemas/BranchPayload" }, description: "Absent without the OPERATOR role, or for a half message without the ADMIN role; empty if no longer retained." }
        attempts: { type: array, items: { $ref: "#/components/schemas/CallAttempt" }, description: "The last 200, oldest first." }
    BranchPayload:
      description: "The payload of a branch's calls."
      type: object
      required: [branch, payload, encoding]
      properties:
        branch: { type: string }
        payload: { type: string }
        encoding: { type: string, enum: [text, base64] }
    CallAttempt:
      description: "A call that failed or had no result."
      type: object
      required: [branch, op, attempt, atMs, problem]
      properties:
        branch: { type: string }
        op: { type: string }
        attempt: { type: integer }
        atMs: { type: integer, description: "The time at which it ended." }
        problem: { type: string }
    OperatorAction:
      description: An action of an operator on a transaction.
      type: object
      required: [atMs, user, what, reason]
      properties:
        atMs: { type: integer }
        user: { type: string }
        what: { type: string }
        reason: { type: string }
    Named:
      description: The resource that a request changed.
      type: object
      required: [name]
      properties:
        name: { type: string }
    Topic:
      description: "A topic, with the size of one replica of each partition."
      type: object
      required: [name, partitions, replicationFactor, replicas, records, bytes, unavailablePartitions, groups, lag, lagMs]
      properties:
        name: { type: string }
        partitions: { type: integer }
        records: { type: integer }
        bytes: { type: integer }
        replicationFactor: { type: integer, description: "1, 3 or 5. A cluster with fewer nodes keeps fewer replicas." }
        replicas: { type: integer, description: The fewest replicas that a partition has. }
        unavailablePartitions: { type: integer, description: "The partitions that count with their last known size, or not at all." }
        groups: { type: integer, description: "Number of consumer groups with an offset in the topic; -1 while unknown." }
        lag: { type: integer, description: "The highest lag of these groups, in records; -1 while unknown." }
        lagMs: { type: integer, description: "Their highest lag in time; -1 while unknown." }
    TopicDetails:
      description: The partitions and settings of a topic.
      type: object
      required: [name, id, replicationFactor, partitions, changed, settings]
      properties:
        name: { type: string }
        id: { type: string }
        replicationFactor: { type: integer }
        partitions: { type: array, items: { $ref: "#/components/schemas/Partition" } }
        changed: { type: object, additionalProperties: { type: string }, description: The settings that were set explicitly. }
        settings: { type: object, additionalProperties: { type: string }, description: All effective settings. }
    Partition:
      description: A partition of a topic. Its offsets and size are null if it is unavailable.
      type: object
      required: [partition, raftGroup, leader, replicas, inSyncReplicas, start, end, bytes]
      properties:
        partition: { type: integer }
        raftGroup: { type: integer }
        leader: { type: integer, description: "A node id, or -1." }
        replicas: { type: array, items: { type: integer } }
        inSyncReplicas: { type: array, items: { type: integer } }
        start: { type: [integer, "null"] }
        end: { type: [integer, "null"] }
        bytes: { type: [integer, "null"] }
    TopicScan:
      description: "A request for a page of records. For the next page, repeat it with `cursor` instead of `from`."
      type: object
      properties:
        from: { type: string, description: "`earliest`, `latest`, an offset or a time. Default: `earliest`, or `latest` with `backward`." }
        cursor: { type: string, description: "The `cursor` or `endCursor` of an earlier response, from any node." }
        follow: { type: boolean, description: "Extends the cursor to the records and partitions that were added since. With `backward`, use it only on an `endCursor`." }
        backward: { type: boolean, description: "Returns the records before the position, newest first." }
        partition: { type: integer, description: "Default: all." }
        key: { type: string, description: "The exact key." }
        keyEncoding: { type: string, enum: [text, base64] }
        contains: { type: string, description: "Text in the key, the value or a header. ASCII case is ignored." }
        uncommitted: { type: boolean, description: "Includes the records of open and aborted transactions." }
        count: { type: integer, description: "Max number of records, up to 1000. Default 50." }
        bodyBytes: { type: integer, description: "Max bytes of each key and value, up to 4 MiB. Default 16 KiB." }
    ScannedRecords:
      description: "A page of records. The work per request is limited, so it may be short or empty although offsets remain."
      type: object
      required: [items, cursor, endCursor, remaining, deleted]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/ScannedRecord" } }
        cursor: { type: string, description: "Continues after this page." }
        endCursor: { type: string, description: "The current end of the topic, from which to follow." }
        remaining: { type: integer, description: "Offsets that are still to be scanned; 0 at the end." }
        deleted: { type: integer, description: "Offsets that were deleted before the scan reached them." }
    ScannedRecord:
      description: "A record with its position."
      type: object
      required: [partition, offset, timeMs, key, keyEncoding, payload, encoding, headers, bytes, truncated]
      properties:
        partition: { type: integer }
        offset: { type: integer }
        timeMs: { type: integer }
        key: { type: [string, "null"] }
        keyEncoding: { type: string, enum: [text, base64] }
        payload: { type: [string, "null"], description: "Null for a tombstone." }
        encoding: { type: string, enum: [text, base64] }
        headers: { type: array, items: { $ref: "#/components/schemas/RecordHeader" } }
        bytes: { type: integer, description: "Size of the whole value." }
        truncated: { type: boolean, description: "Whether a part of the key, the value or the headers is missing." }
    RecordHeader:
      description: "A header of a record. Names may repeat."
      type: object
      required: [name, value, encoding]
      properties:
        name: { type: string }
        value: { type: [string, "null"] }
        encoding: { type: string, enum: [text, base64] }
    NewRecords:
      description: "Up to 1000 records, in a request of up to 8 MiB."
      type: object
      required: [records]
      properties:
        records: { type: array, items: { $ref: "#/components/schemas/NewRecord" } }
    NewRecord:
      description: "A record to produce."
      type: object
      required: [payload]
      properties:
        partition: { type: integer, description: "Default: by the murmur2 hash of the key, as in Kafka's Java producer." }
        timeMs: { type: integer, description: "Default: now." }
        key: { type: [string, "null"] }
        keyEncoding: { type: string, enum: [text, base64] }
        payload: { type: [string, "null"], description: "Null for a tombstone." }
        encoding: { type: string, enum: [text, base64] }
        headers: { type: array, items: { $ref: "#/components/schemas/RecordHeader" } }
    ProducedRecords:
      description: "The outcomes, in the order of the request. After a failure, the later records of that partition are rejected."
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/ProducedRecord" } }
    ProducedRecord:
      description: "The outcome of producing a record."
      type: object
      required: [partition, outcome]
      properties:
        partition: { type: integer }
        outcome: { type: string, enum: [stored, rejected, unknown], description: "With `unknown`, the record may have been stored." }
        offset: { type: integer }
        error: { type: string }
    TopicSetting:
      description: "The description of a topic setting."
      type: object
      required: [name, defaultValue, choices, description]
      properties:
        name: { type: string }
        defaultValue: { type: string }
        choices: { type: array, items: { type: string } }
        description: { type: string }
    KafkaAcl:
      description: "A Kafka ACL."
      type: object
      required: [resource, pattern, name, principal, host, operation, permission]
      properties:
        resource: { type: string, description: "`topic`, `group` or `transactional_id`." }
        pattern: { type: string, description: "`literal` or `prefixed`." }
        name: { type: string, description: "A name, a prefix, or `*`." }
        principal: { type: string, description: "`User:NAME` or `User:*`." }
        host: { type: string, description: "An address or `*`." }
        operation: { type: string, description: "Such as `all`, `read`, `write` or `alter_configs`." }
        permission: { type: string, description: "`allow` or `deny`." }
    AclPattern:
      description: "The resources that a Kafka ACL applies to."
      type: object
      required: [resource, pattern, name]
      properties:
        resource: { type: string, description: "`topic`, `group` or `transactional_id`." }
        pattern: { type: string, description: "`literal` or `prefixed`." }
        name: { type: string, description: "A name, a prefix, or `*`." }
    KafkaAclChange:
      description: "Up to 100 ACLs to add, and 100 to remove."
      type: object
      properties:
        add: { type: array, items: { $ref: "#/components/schemas/KafkaAcl" } }
        remove: { type: array, items: { $ref: "#/components/schemas/KafkaAcl" } }
    ClientQuota:
      description: "The quotas of a user, a client id or a pair, per node."
      type: object
      properties:
        user: { type: string, description: "Empty for the default of all users." }
        client: { type: string, description: "Empty for the default of all client ids." }
        producerByteRate: { type: number }
        consumerByteRate: { type: number }
        requestPercentage: { type: number }
    TopicRecords:
      description: Records of a partition.
      type: object
      required: [items, next]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/TopicRecord" } }
        next: { type: integer, description: The first offset that was not scanned. }
    TopicRecord:
      description: A record of a topic.
      type: object
      required: [offset, timeMs, key, bytes, payload, encoding, truncated, headers]
      properties:
        offset: { type: integer }
        timeMs: { type: integer }
        key: { type: [string, "null"], description: "Text, or hex with the prefix 0x if it is not UTF-8." }
        bytes: { type: integer, description: Size of the whole value. }
        payload: { type: [string, "null"], description: Null for a tombstone. }
        encoding: { type: string, enum: [text, base64] }
        truncated: { type: boolean }
        headers: { type: object, additionalProperties: { type: [string, "null"] } }
    ConsumerGroup:
      description: "A consumer group, as listed."
      type: object
      required: [name, state, protocol, members, topics, lag, lagMs]
      properties:
        name: { type: string }
        state: { type: string }
        protocol: { type: string }
        members: { type: integer, description: "Number of members; -1 while unknown." }
        topics: { type: array, items: { type: string }, description: The topics with a committed offset. }
        lag: { type: integer, description: "Number of unread records; -1 while unknown." }
        lagMs: { type: integer, description: "Age of the oldest unread record; -1 while unknown." }
    ConsumerGroupDetails:
      description: The members and committed offsets of a consumer group.
      type: object
      required: [name, members, positions]
      properties:
        name: { type: string }
        members: { type: array, items: { $ref: "#/components/schemas/ConsumerGroupMember" } }
        positions: { type: array, items: { $ref: "#/components/schemas/CommittedOffset" } }
    ConsumerGroupMember:
      description: A member of a consumer group.
      type: object
      required: [id, client, host]
      properties:
        id: { type: string }
        client: { type: string }
        host: { type: string }
    CommittedOffset:
      description: The position of a consumer group in one partition of a topic in which it has a committed offset or an assignment.
      type: object
      required: [topic, partition, offset, end, lag, lagMs, committed, members]
      properties:
        topic: { type: string }
        partition: { type: integer }
        offset: { type: integer, description: "The committed offset; without one, the start of the partition." }
        end: { type: integer }
        lag: { type: integer, description: Number of unread records. }
        lagMs: { type: integer, description: "Age of the first unread record; -1 while unknown." }
        committed: { type: boolean }
        members: { type: array, items: { type: string }, description: The ids of the members that hold the partition. }
    OffsetReset:
      description: A reset of the offsets of a consumer group.
      type: object
      required: [dryRun, partitions]
      properties:
        dryRun: { type: boolean }
        partitions: { type: array, items: { $ref: "#/components/schemas/OffsetChange" } }
    OffsetChange:
      description: The old and the new offset in one partition.
      type: object
      required: [partition, from, to]
      properties:
        partition: { type: integer }
        from: { type: integer }
        to: { type: integer }
    ChangedTopology:
      description: The result of a change.
      type: object
      required: [changed]
      properties:
        changed: { type: boolean, description: False if the requested state already existed. }
    VhostSummary:
      description: A virtual host.
      type: object
      required: [name, description, defaultQueueType, queues, exchanges]
      properties:
        name: { type: string }
        description: { type: string }
        defaultQueueType: { type: string, enum: [classic, quorum, stream] }
        queues: { type: integer }
        exchanges: { type: integer }
    ExchangeSummary:
      description: An exchange.
      type: object
      required: [vhost, name, type, durable, autoDelete, internal, alternate, policy, arguments]
      properties:
        vhost: { type: string }
        name: { type: string }
        type: { type: string }
        durable: { type: boolean }
        autoDelete: { type: boolean }
        internal: { type: boolean }
        alternate: { type: string }
        policy: { type: string }
        arguments: { type: object }
    ExchangeDetails:
      description: "An exchange, with the number of its bindings."
      allOf:
        - { $ref: "#/components/schemas/ExchangeSummary" }
        - type: object
          required: [bindingsFrom, bindingsTo, deadLetterQueues]
          properties:
            bindingsFrom: { type: integer }
            bindingsTo: { type: integer }
            messagesDelayed: { type: integer, description: Present only for a delayed-message exchange. }
            deadLetterQueues: { type: array, items: { type: string }, description: The first 20 of the queues whose dead letter exchange it is. }
    BindingSummary:
      description: A binding of a queue or an exchange to an exchange.
      type: object
      required: [vhost, source, destination, toExchange, routingKey, arguments]
      properties:
        vhost: { type: string }
        source: { type: string }
        destination: { type: string }
        toExchange: { type: boolean }
        routingKey: { type: string }
        arguments: { type: object }
    PolicySummary:
      description: A policy.
      type: object
      required: [vhost, name, pattern, applyTo, priority, definition, operator]
      properties:
        vhost: { type: string }
        name: { type: string }
        pattern: { type: string }
        applyTo: { type: string }
        priority: { type: integer }
        definition: { type: object }
        operator: { type: boolean, description: An operator policy caps the values that other policies and arguments set. }
    PermissionSummary:
      description: The permissions of a user in a virtual host.
      type: object
      required: [user, vhost, configure, write, read]
      properties:
        user: { type: string }
        vhost: { type: string }
        configure: { type: string }
        write: { type: string }
        read: { type: string }
    VhostLimit:
      description: A limit of a virtual host.
      type: object
      required: [vhost, limit, most]
      properties:
        vhost: { type: string }
        limit: { type: string }
        most: { type: integer, description: "The maximum. A negative value was set through RabbitMQ's API, and means unlimited." }
    UserLimit:
      description: A limit of a user.
      type: object
      required: [user, limit, most]
      properties:
        user: { type: string }
        limit: { type: string }
        most: { type: integer, description: "The maximum. A negative value was set through RabbitMQ's API, and means unlimited." }
    Queue:
      description: "A queue, with its stats."
      type: object
      required: [vhost, name, type, durable, autoDelete, exclusive, state, ready, unacked, bytes, consumers, published, delivered, acked, redelivered, duplicates, publishRate, deliverRate, ackRate, policy, operatorPolicy, arguments]
      properties:
        vhost: { type: string }
        name: { type: string }
        type: { enum: [classic, quorum, stream] }
        durable: { type: boolean }
        autoDelete: { type: boolean }
        exclusive: { type: boolean }
        state: { enum: [running, down], description: "`down`: the queue's raft group is out of service. The queue accepts no requests, and its statistics are the last known ones." }
        leader: { type: [string, "null"], description: "The node that leads the queue; null while there is none. Present only in a cluster, as are `members` and `online`." }
        members: { type: array, items: { type: string }, description: The nodes that have a replica. }
        online: { type: array, items: { type: string }, description: The members that are reachable. }
        ready: { type: integer, description: Number of messages that are ready for delivery. }
        unacked: { type: integer, description: Number of messages that are delivered but not yet settled. }
        bytes: { type: integer, description: Total size of the message bodies. }
        consumers: { type: integer }
        endOffset: { type: integer, description: "Streams only: the offset of the next message." }
        published: { type: integer, description: "Counted since this process became the queue's leader, as are `delivered`, `acked` and `redelivered`." }
        delivered: { type: integer }
        acked: { type: integer }
        redelivered: { type: integer }
        duplicates: { type: integer, description: Number of messages with a publisher sequence number that the queue had already stored and therefore discarded. }
        publishRate: { type: number, description: Messages per second between two requests that are at least one second apart; 0 in the first response. The same applies to `deliverRate` and `ackRate`. }
        deliverRate: { type: number }
        ackRate: { type: number }
        policy: { type: string }
        operatorPolicy: { type: string }
        arguments: { type: object, description: The arguments as declared. }
        settings: { $ref: "#/components/schemas/QueueSettings", description: The effective settings from arguments and policies; limits that are not set are omitted. Present only when a single queue is requested. }
        deadLetterProblem: { enum: [NO_EXCHANGE, NO_BINDING, NO_ROUTE, NO_QUEUE], description: "Present if dead letters reach no queue: the exchange is missing, it has no binding, their routing key matches no binding, or the routing key for the default exchange names no queue." }
        deadLetterSources: { type: array, items: { type: string }, description: "Up to 20 queues whose dead letters may be routed directly to this one. Not in lists." }
    QueueSettings:
      description: The effective settings of a queue. Those that are not set are omitted.
      type: object
      properties:
        messageTtlMs: { type: integer }
        expiresMs: { type: integer }
        maxLength: { type: integer }
        maxBytes: { type: integer }
        overflow: { type: string }
        deadLetterExchange: { type: string }
        deadLetterRoutingKey: { type: string }
        maxPriority: { type: integer }
        singleActiveConsumer: { type: boolean }
        deliveryLimit: { type: integer }
        maxAgeMs: { type: integer }
        consumerTimeoutMs: { type: integer }
    Count:
      description: The messages that a request removed.
      type: object
      required: [messages]
      properties:
        messages: { type: integer, description: Number of messages removed. }
    Published:
      description: The result of publishing a message.
      type: object
      required: [queues]
      properties:
        queues: { type: integer, description: Number of queues that the message was routed to. }
    PublishedBatch:
      description: The number of messages of a batch with each outcome.
      type: object
      required: [published, unrouted, refused, unknown]
      properties:
        published: { type: integer }
        unrouted: { type: integer, description: Messages that were routed to no queue. }
        refused: { type: integer, description: Messages that a full queue rejected. }
        unknown: { type: integer, description: Messages that may have been stored. Sending them again can create duplicates. }
    ImportedMessages:
      description: The result of importing messages.
      type: object
      required: [accepted, duplicates, stopped]
      properties:
        accepted: { type: integer, description: "Number of leading messages that the queue has stored, now or earlier." }
        duplicates: { type: integer, description: Those among them that it had stored earlier. }
        stopped: { type: string, description: Why no message was accepted; otherwise empty. }
    QueueList:
      description: The queues of a virtual host.
      allOf:
        - { $ref: "#/components/schemas/Page" }
        - type: object
          required: [totals, items]
          properties:
            totals: { $ref: "#/components/schemas/QueueTotals" }
            items: { type: array, items: { $ref: "#/components/schemas/Queue" } }

    QueueTotals:
      description: The sums over all queues of a virtual host, whatever the filter.
      type: object
      required: [ready, unacked, consumers, publishRate, deliverRate]
      properties:
        ready: { type: integer }
        unacked: { type: integer }
        consumers: { type: integer }
        publishRate: { type: number }
        deliverRate: { type: number }

    Moved:
      description: The result of moving messages.
      type: object
      required: [moved, skipped, ready, stopped]
      properties:
        moved: { type: integer }
        skipped: { type: integer, description: "With `toOrigin`, the messages that stay: they are not dead letters, or their origin is missing, full or forbidden." }
        ready: { type: integer, description: Number of ready messages in the source queue at the start. }
        stopped: { type: string, description: Why the move stopped early; empty if it did not. }
    Messages:
      description: Messages of a queue.
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/QueuedMessage" } }
        looked: { type: integer, description: "Peek only: the number of messages that were scanned to find these." }
    QueuedMessage:
      description: A message of a queue.
      allOf:
        - { $ref: "#/components/schemas/MessageProperties" }
        - type: object
          required: [exchange, routingKey, redelivered, returns, bytes, payload, encoding, truncated, id]
          properties:
            exchange: { type: string }
            routingKey: { type: string }
            redelivered: { type: boolean, description: Whether the message may have been delivered before. }
            returns: { type: integer, description: "Quorum queues only: how many times the message was requeued." }
            bytes: { type: integer, description: Size of the whole body. }
            payload: { type: string }
            encoding: { enum: [text, base64] }
            truncated: { type: boolean, description: Whether `payload` contains only the beginning of the body. }
            position: { type: integer, description: "Peek only: the position in the queue, starting at 1." }
            id: { type: string, description: Identifies the message while it is in this queue. }
            decoded: { type: object, description: "The entries of a JMS map message, or those of a stream message by index. Absent if the body is truncated or exceeds 16 KiB." }
    MessageProperties:
      description: The AMQP properties that are set on a message.
      type: object
      properties:
        contentType: { type: string }
        contentEncoding: { type: string }
        headers: { type: object }
        deliveryMode: { type: integer }
        priority: { type: integer }
        correlationId: { type: string }
        replyTo: { type: string }
        expiration: { type: string }
        messageId: { type: string }
        timestamp: { type: integer }
        type: { type: string }
        userId: { type: string }
        appId: { type: string }
        clusterId: { type: string }
    ConnectionList:
      description: "The messaging connections of all nodes."
      allOf:
        - { $ref: "#/components/schemas/Page" }
        - type: object
          required: [warnings, items]
          properties:
            warnings: { type: array, items: { type: string }, description: "The reasons why the result is incomplete; empty if it is complete." }
            items: { type: array, items: { $ref: "#/components/schemas/Connection" } }
    Connection:
      description: A client connection.
      type: object
      required: [id, node, name, client, user, vhost, protocol, tls, state, connectedAtMs, channels, bytesIn, bytesOut, bytesInRate, bytesOutRate]
      properties:
        id: { type: string }
        node: { type: string, description: The node that the client is connected to; empty for the responding node. }
        name: { type: string, description: "The name in RabbitMQ's format, such as 127.0.0.1:40000 -> 127.0.0.1:5672" }
        client: { type: string, description: The name that the client reports. }
        user: { type: string }
        vhost: { type: string }
        protocol: { type: string }
        tls: { type: boolean }
        state: { enum: [running, blocked, closing] }
        connectedAtMs: { type: integer }
        channels: { type: integer }
        bytesIn: { type: integer }
        bytesOut: { type: integer }
        bytesInRate: { type: number, description: Calculated in the same way as the rates of a queue. }
        bytesOutRate: { type: number }
    ConnectionDetails:
      description: "A client connection, with its channels."
      allOf:
        - { $ref: "#/components/schemas/Connection" }
        - type: object
          required: [clientProperties, authMechanism, channelMax, frameMax, heartbeatSeconds, channelItems]
          properties:
            clientProperties: { type: object, description: The properties that the client reported. }
            authMechanism: { type: string }
            channelMax: { type: integer }
            frameMax: { type: integer }
            heartbeatSeconds: { type: integer }
            channelItems: { type: array, items: { $ref: "#/components/schemas/ChannelDetails" }, description: "The channels, each with its `consumerItems`." }
    ChannelList:
      description: "The messaging channels of all nodes."
      allOf:
        - { $ref: "#/components/schemas/Page" }
        - type: object
          required: [warnings, items]
          properties:
            warnings: { type: array, items: { type: string }, description: "The reasons why the result is incomplete; empty if it is complete." }
            items: { type: array, items: { $ref: "#/components/schemas/Channel" } }
    Channel:
      description: A channel of a connection.
      type: object
      required: [connection, number, name, user, vhost, state, confirm, transactional, prefetch, globalPrefetch, unacked, unconfirmed, published, delivered, acked, consumers]
      properties:
        connection: { type: string }
        number: { type: integer }
        name: { type: string }
        user: { type: string }
        vhost: { type: string }
        state: { type: string }
        confirm: { type: boolean }
        transactional: { type: boolean }
        prefetch: { type: integer }
        globalPrefetch: { type: integer }
        unacked: { type: integer }
        unconfirmed: { type: integer }
        published: { type: integer }
        delivered: { type: integer }
        acked: { type: integer }
        consumers: { type: integer }
    ChannelDetails:
      description: "A channel, with its consumers."
      allOf:
        - { $ref: "#/components/schemas/Channel" }
        - type: object
          required: [consumerItems]
          properties:
            consumerItems: { type: array, items: { $ref: "#/components/schemas/Consumer" } }
    ConsumerList:
      description: "The messaging consumers of all nodes."
      allOf:
        - { $ref: "#/components/schemas/Page" }
        - type: object
          required: [warnings, items]
          properties:
            warnings: { type: array, items: { type: string }, description: "The reasons why the result is incomplete; empty if it is complete." }
            items: { type: array, items: { $ref: "#/components/schemas/Consumer" } }
    Consumer:
      description: A consumer of a queue.
      type: object
      required: [tag, queue, vhost, connection, connectionName, client, user, channel, channelUnacked, autoAck, exclusive, prefetch, active, arguments]
      properties:
        tag: { type: string }
        queue: { type: string }
        vhost: { type: string }
        connection: { type: string }
        connectionName: { type: string }
        client: { type: string }
        user: { type: string }
        channel: { type: integer }
        channelUnacked: { type: integer }
        autoAck: { type: boolean }
        exclusive: { type: boolean }
        prefetch: { type: integer }
        active: { type: boolean }
        nextOffset: { type: integer, description: "Streams only: the next offset to deliver." }
        lag: { type: integer, description: "Streams only: the number of undelivered messages." }
        arguments: { type: object }
    ImportedDefinitions:
      description: The result of importing a definitions file.
      type: object
      required: [items, leftOut, refused]
      properties:
        items: { type: integer, description: Number of items in the file. }
        leftOut: { type: array, items: { type: string }, description: Items that were skipped because Mainstay has no equivalent. }
        refused: { type: array, items: { type: string }, description: Items that were rejected. All others were imported. }
        closed: { type: array, items: { type: string }, description: The ports that require credentials from now on. Present only if the file created the first users. }
    RouteSummary:
      description: "A gateway route, with the stats of this node or of all nodes, each since its start."
      type: object
      required: [id, namespace, uri, order, predicates, filters, requests, running, clientErrors, serverErrors, retries, medianMs, p99Ms, times, statuses, breaker, discovered]
      properties:
        id: { type: string }
        namespace: { type: string }
        uri: { type: string }
        order: { type: integer }
        predicates: { type: array, items: { type: string } }
        filters: { type: array, items: { type: string } }
        requests: { type: integer }
        running: { type: integer, description: Number of requests in flight. }
        clientErrors: { type: integer }
        serverErrors: { type: integer }
        retries: { type: integer }
        medianMs: { type: number }
        p99Ms: { type: number }
        times: { type: array, items: { type: integer }, description: "A latency histogram with buckets up to 0.25 ms, 0.5 ms, 1 ms and so on." }
        statuses: { type: array, items: { type: integer }, description: "Requests by the first digit of their status; at index 0, those whose client disconnected." }
        breaker: { type: string, enum: [NONE, CLOSED, HALF_OPEN, OPEN], description: The worst state of its circuit breaker on the counted nodes. }
        discovered: { type: boolean, description: Whether the discovery locator made the route. It cannot be edited. }
    RouteTotals:
      description: The stats of all gateway routes together.
      type: object
      required: [requests, running, clientErrors, serverErrors, times]
      properties:
        requests: { type: integer }
        running: { type: integer }
        clientErrors: { type: integer }
        serverErrors: { type: integer }
        times: { type: array, items: { type: integer } }
    RouteList:
      description: The gateway routes in matching order.
      allOf:
        - { $ref: "#/components/schemas/Page" }
        - type: object
          required: [revision, totals, items, missingNodes]
          properties:
            revision: { type: integer }
            totals: { $ref: "#/components/schemas/RouteTotals" }
            items: { type: array, items: { $ref: "#/components/schemas/RouteSummary" } }
            missingNodes: { type: integer, description: "With `cluster=true`, the number of nodes whose stats are missing." }
    RouteDetails:
      description: "A gateway route, with its timeouts."
      allOf:
        - { $ref: "#/components/schemas/RouteSummary" }
        - type: object
          required: [predicateClauses, filterClauses, metadata, connectTimeoutMs, responseTimeoutMs, longestMs, longest, revision, missingNodes]
          properties:
            revision: { type: integer, description: "The revision of all routes, for `ifRevision`." }
            missingNodes: { type: integer, description: "With `cluster=true`, the number of nodes whose stats are missing." }
            predicateClauses: { type: array, items: { $ref: "#/components/schemas/RouteClause" }, description: "The `predicates` in structured form, which is unambiguous." }
            filterClauses: { type: array, items: { $ref: "#/components/schemas/RouteClause" }, description: The `filters` in structured form. }
            metadata: { type: object, additionalProperties: { type: string } }
            connectTimeoutMs: { type: integer }
            responseTimeoutMs: { type: integer }
            longestMs: { type: integer, description: The worst-case duration of a request. }
            longest: { type: array, items: { type: string }, description: The components of `longestMs`. }
    RouteClause:
      description: "A predicate or filter, in the form that a request accepts."
      type: object
      required: [name, args]
      properties:
        name: { type: string }
        args: { type: object, additionalProperties: { type: string }, description: "The arguments in order. Positional ones are named `_genkey_0`, `_genkey_1` and so on." }
        redacted: { type: boolean, description: "Present if values are replaced with `***`, for a user who may not change routes. A request with this field is rejected." }
    RouteDiff:
      description: "A route, the default filters, the settings or the declaration order, as lines for display."
      type: object
      required: [name, before, after]
      properties:
        name: { type: string }
        before: { type: array, items: { type: string } }
        after: { type: array, items: { type: string } }
    RoutePreview:
      description: "The validation errors and the effect of a change to a route."
      type: object
      required: [problems, diff]
      properties:
        problems: { type: array, items: { type: string } }
        diff: { $ref: "#/components/schemas/RouteDiff" }
    RouteVersion:
      description: A version of the gateway routes.
      type: object
      required: [revision, atMs, by, what, routes]
      properties:
        revision: { type: integer }
        atMs: { type: integer }
        by: { type: string, description: The user who made the change. }
        what: { type: string, description: A description of the change. }
        routes: { type: integer }
    ChangedRoutes:
      description: A change of the gateway routes.
      type: object
      required: [revision, routes, added, changed, removed, notes]
      properties:
        revision: { type: integer }
        routes: { type: integer }
        added: { type: array, items: { type: string } }
        changed: { type: array, items: { type: string } }
        removed: { type: array, items: { type: string } }
        notes: { type: array, items: { type: string }, description: Settings that have no effect in Mainstay. }
    CheckedRoutes:
      description: The result of validating a route file with `dryRun`.
      type: object
      required: [routes, problems, notes, profiles]
      properties:
        routes: { type: integer }
        problems: { type: array, items: { type: string } }
        notes: { type: array, items: { type: string }, description: Settings that have no effect in Mainstay. }
        profiles: { type: array, items: { type: string } }
    RouteExplanation:
      description: The way in which the gateway would handle a request.
      type: object
      required: [route, answer, target, longestMs, longest, predicates, variables, filters, passedOver]
      properties:
        route: { type: string, description: Empty if no route matches. }
        answer: { type: integer, description: The status if the gateway responds itself; 0 if it forwards the request. }
        target: { type: string }
        longestMs: { type: integer }
        longest: { type: array, items: { type: string }, description: The components of `longestMs`. }
        predicates: { type: array, items: { type: string } }
        variables: { type: object, additionalProperties: { type: string } }
        filters: { type: array, items: { $ref: "#/components/schemas/FilterStep" } }
        passedOver: { type: array, items: { $ref: "#/components/schemas/NearMatch" }, description: The routes that nearly match. }
    FilterStep:
      description: The effect of one filter.
      type: object
      required: [filter, changes, onAnswer]
      properties:
        filter: { type: string }
        changes: { type: array, items: { type: string }, description: The changes to the request. }
        onAnswer: { type: array, items: { type: string }, description: The changes to the response. }
    NearMatch:
      description: A route that nearly matches a request.
      type: object
      required: [route, missing, predicates]
      properties:
        route: { type: string }
        missing: { type: string, description: The first predicate that does not match. }
        predicates: { type: array, items: { $ref: "#/components/schemas/PredicateResult" } }
    PredicateResult:
      description: Whether one predicate matches a request.
      type: object
      required: [predicate, holds]
      properties:
        predicate: { type: string }
        holds: { type: boolean }
    CallPolicy:
      description: "The timeouts, retries, bulkhead, circuit breaker and fallback for calls to a service. The fields of a filter that the route lacks are omitted."
      type: object
      required: [route, totalMs, connectMs, answerMs, retryPercent]
      properties:
        route: { type: string }
        totalMs: { type: integer }
        connectMs: { type: integer }
        answerMs: { type: integer, description: The response timeout. }
        retryPercent: { type: integer }
        retries: { type: integer }
        statuses: { type: string, description: "The statuses and status series that are retried, separated by commas." }
        methods: { type: string }
        pauseMs: { type: integer, description: The first backoff. }
        mostPauseMs: { type: integer, description: The longest backoff. }
        factor: { type: integer }
        mostRunning: { type: integer, description: Maximum number of concurrent calls. }
        mostWaiting: { type: integer }
        waitMs: { type: integer }
        failures: { type: string, description: "The statuses that count as failures, separated by commas." }
        window: { type: integer }
        least: { type: integer, description: Minimum number of calls before the circuit breaker can open. }
        failurePercent: { type: integer }
        openMs: { type: integer }
        fallbackStatus: { type: integer }
        fallbackType: { type: string }
        fallbackBody: { type: string, description: In base64. }
    ZnodeStat:
      description: The path and stat of a znode.
      type: object
      required: [path, version, createdMs, changedMs, czxid, mzxid]
      properties:
        path: { type: string }
        version: { type: integer }
        createdMs: { type: integer }
        changedMs: { type: integer }
        czxid: { type: integer }
        mzxid: { type: integer }
        session: { type: string, description: The session that owns an ephemeral znode. }
        container: { type: boolean }
        ttlMs: { type: integer }
    ZnodeSummary:
      description: "A znode, without its data."
      allOf:
        - { $ref: "#/components/schemas/ZnodeStat" }
        - type: object
          required: [bytes, children]
          properties:
            bytes: { type: integer }
            children: { type: integer }
    Znode:
      description: "A znode, with its data and one page of its children."
      allOf:
        - { $ref: "#/components/schemas/ZnodeSummary" }
        - type: object
          required: [watchers, access, items]
          properties:
            watchers: { type: integer, description: Number of this node's clients that watch the znode. }
            access: { type: array, items: { $ref: "#/components/schemas/AclEntry" } }
            text: { type: string, description: "The data, if it is UTF-8." }
            base64: { type: string, description: "The data, if it is binary." }
            items: { type: array, items: { $ref: "#/components/schemas/ZnodeSummary" } }
    AclEntry:
      description: An entry of a znode's ACL.
      type: object
      required: [permissions, scheme, id]
      properties:
        permissions: { type: integer }
        scheme: { type: string }
        id: { type: string }
    ChangedZnodes:
      description: The result of changing znodes.
      type: object
      required: [path, changes]
      properties:
        path: { type: string }
        changes: { type: integer }
    ExportedZnode:
      description: "A znode with its data, ACL and full stat."
      allOf:
        - { $ref: "#/components/schemas/ZnodeStat" }
        - type: object
          required: [pzxid, aclVersion, childrenCreated, access]
          properties:
            pzxid: { type: integer }
            aclVersion: { type: integer }
            childrenCreated: { type: integer }
            access: { type: array, items: { $ref: "#/components/schemas/AclEntry" } }
            base64: { type: string }
    ExportedZnodes:
      description: One page of a subtree.
      type: object
      required: [items, maxRequestBytes]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/ExportedZnode" } }
        maxRequestBytes: { type: integer }
    ImportedZnodes:
      description: The result of importing znodes.
      type: object
      required: [imported, zxid]
      properties:
        imported: { type: integer }
        zxid: { type: integer }
    ClientSession:
      description: The session of a ZooKeeper client or lock holder.
      type: object
      required: [id, timeoutMs, connections, client]
      properties:
        id: { type: string }
        timeoutMs: { type: integer }
        connections: { type: integer, description: Number of connections since the session began. }
        client: { type: string, description: The client's address; empty if it is not connected to this node. }
    ClientSessionDetails:
      description: "A session, with its ephemeral znodes and its watches on this node."
      allOf:
        - { $ref: "#/components/schemas/ClientSession" }
        - type: object
          required: [znodeCount, znodes, watchCount, watches]
          properties:
            znodeCount: { type: integer }
            znodes: { type: array, items: { type: string } }
            watchCount: { type: integer }
            watches: { type: array, items: { type: string } }
    OpenedSession:
      description: A session that was just opened.
      type: object
      required: [session, timeoutMs]
      properties:
        session: { type: string, description: The secret that identifies the session in later requests. }
        timeoutMs: { type: integer }
    Lock:
      description: The holders and waiters of a lock.
      type: object
      required: [name, of, held, waiting, changed]
      properties:
        name: { type: string }
        of: { type: integer, description: Total number of permits. }
        held: { type: array, items: { $ref: "#/components/schemas/LockHolder" } }
        waiting: { type: array, items: { $ref: "#/components/schemas/LockHolder" } }
        changed: { type: integer, description: "The token of the last change, for `changedAfter`." }
    LockHolder:
      description: A client that holds a lock or waits for it.
      type: object
      required: [holder, session, permits, token, data]
      properties:
        holder: { type: string }
        session: { type: string }
        permits: { type: integer }
        token: { type: integer }
        data: { type: string }
    Granted:
      description: A lock that was granted.
      type: object
      required: [token]
      properties:
        token: { type: integer, description: The fencing token. }
    Released:
      description: The result of releasing a lock.
      type: object
      required: [released]
      properties:
        released: { type: boolean }
    MembershipGroup:
      description: A group that clients join with their sessions.
      type: object
      required: [name, changed, members]
      properties:
        name: { type: string }
        changed: { type: integer, description: "The token of the last change, for `changedAfter`." }
        members: { type: array, items: { $ref: "#/components/schemas/GroupMember" } }
    GroupMember:
      description: A member of a group.
      type: object
      required: [member, session, token, data]
      properties:
        member: { type: string }
        session: { type: string }
        token: { type: integer }
        data: { type: string }
    Counter:
      description: A counter.
      type: object
      required: [name, value]
      properties:
        name: { type: string }
        value: { type: integer }
    Ids:
      description: Generated ids.
      type: object
      required: [ids]
      properties:
        ids: { type: array, items: { type: string } }
    IdSpan:
      description: "A reserved time range, from which the caller generates ids."
      type: object
      required: [worker, fromMs, untilMs]
      properties:
        worker: { type: integer }
        fromMs: { type: integer }
        untilMs: { type: integer }
    BloomFilter:
      description: A Bloom filter.
      type: object
      required: [name, added]
      properties:
        name: { type: string }
        added: { type: integer, description: Number of additions. }
    FilterMatch:
      description: The result of testing a key against a Bloom filter.
      type: object
      required: [mayHave]
      properties:
        mayHave: { type: boolean }
    Removed:
      description: The result of removing a Bloom filter or a cached key.
      type: object
      required: [removed]
      properties:
        removed: { type: boolean }
    Cache:
      description: A shared cache.
      type: object
      required: [name, keys]
      properties:
        name: { type: string }
        keys: { type: integer }
    RedisStatus:
      description: The memory of all keys on the fullest node, and the databases of one namespace.
      type: object
      required: [usedBytes, maxBytes, automaticLimit, databases]
      properties:
        usedBytes: { type: integer }
        maxBytes: { type: integer }
        automaticLimit: { type: boolean }
        databases: { type: array, items: { $ref: "#/components/schemas/RedisDatabase" } }
    RedisShards:
      description: The placement of a namespace's Redis keys.
      type: object
      required: [count, settled, shards]
      properties:
        count: { type: integer, description: "The requested number of shards." }
        settled: { type: boolean, description: "Whether no slots are moving or due to move." }
        problem: { type: string, description: "The reason why slots do not move." }
        shards: { type: array, items: { $ref: "#/components/schemas/RedisShard" } }
    RedisShard:
      description: A raft group with some hash slots of a namespace.
      type: object
      required: [group, slots, slotCount, voters]
      properties:
        group: { type: string }
        slots: { type: string, description: "Ranges, separated by spaces." }
        slotCount: { type: integer }
        leader: { type: integer, description: "A raft id. Absent if no leader is known." }
        voters: { type: array, items: { type: integer } }
    RedisDatabase:
      description: A Redis database.
      type: object
      required: [number, keys, expires, bytes, eviction]
      properties:
        number: { type: integer }
        keys: { type: integer }
        expires: { type: integer, description: "The number of keys with a TTL." }
        bytes: { type: integer }
        eviction: { type: string, enum: [noeviction, allkeys-lru, allkeys-lfu, volatile-lru, volatile-lfu, allkeys-lrm, allkeys-random, volatile-lrm, volatile-random, volatile-ttl] }
    RedisKey:
      description: A Redis key.
      type: object
      required: [name, type, bytes]
      properties:
        name: { type: string, description: "Truncated after 4 KiB." }
        type: { type: string, enum: [string, hash, list, set, zset, stream] }
        ttlMs: { type: integer, description: "Absent if the key does not expire." }
        expiresAtMs: { type: integer, description: "The end of the TTL, by the clock of the cluster." }
        bytes: { type: integer }
    KvStats:
      description: The totals of etcd and Consul in all namespaces.
      type: object
      required: [keys, leases]
      properties:
        keys: { type: integer, format: int64 }
        leases: { type: integer, format: int64 }
    KvKey:
      description: A key of etcd or Consul.
      type: object
      required: [key, value, encoding, truncated, bytes, createRevision, modRevision, version]
      properties:
        key: { type: string }
        value: { type: string }
        encoding: { type: string, description: "`utf8` or `base64`." }
        truncated: { type: boolean }
        bytes: { type: integer, description: "The size of the whole value." }
        createRevision: { type: integer, format: int64 }
        modRevision: { type: integer, format: int64 }
        version: { type: integer, format: int64 }
        lease: { type: string, description: "The id of its lease or session." }
        flags: { type: integer, format: int64, description: "Consul's flags, unless they are 0." }
    KvKeys:
      description: One page of keys.
      type: object
      required: [items, total, revision]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/KvKey" } }
        total: { type: integer, description: "The number of keys with the prefix." }
        revision: { type: integer, format: int64, description: "The store's revision." }
        cursor: { type: string, description: "Absent on the last page." }
    KvValue:
      description: The new value of a key.
      type: object
      required: [value]
      properties:
        value: { type: string }
        encoding: { type: string, default: utf8, description: "`utf8` or `base64`." }
        flags: { type: integer, format: int64, default: 0, description: "Consul's flags; only with `If-None-Match: *`." }
    KvLease:
      description: A lease of etcd or a session of Consul.
      type: object
      required: [id, ttlMs, keys]
      properties:
        id: { type: string }
        ttlMs: { type: integer, format: int64, description: "The granted TTL; 0 for none." }
        keys: { type: integer }
        firstKey: { type: string, description: "Up to 200 bytes of it." }
    KvLeases:
      description: One page of leases.
      type: object
      required: [items, total]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/KvLease" } }
        total: { type: integer }
        cursor: { type: string, description: "Absent on the last page." }
    KvImportBatch:
      description: Up to 1,000 keys and leases, in at most 4 MiB.
      type: object
      required: [revision, keys, leases]
      properties:
        revision: { type: integer, format: int64, description: "The source's revision. Later ones are higher." }
        keys: { type: array, items: { $ref: "#/components/schemas/KvImportedKey" } }
        leases: { type: array, items: { $ref: "#/components/schemas/KvImportedLease" } }
    KvImportedKey:
      description: A key of the source.
      type: object
      required: [key, createRevision, modRevision, version]
      properties:
        key: { type: string, description: "In base64." }
        value: { type: string, description: "In base64." }
        createRevision: { type: integer, format: int64 }
        modRevision: { type: integer, format: int64 }
        version: { type: integer, format: int64 }
        lease: { type: integer, format: int64, description: "A lease of this or an earlier batch." }
        flags: { type: integer, format: int64 }
        lockIndex: { type: integer, format: int64 }
    KvImportedLease:
      description: A lease of etcd.
      type: object
      required: [id, ttlMs]
      properties:
        id: { type: integer, format: int64 }
        ttlMs: { type: integer, format: int64 }
    KvImport:
      description: The result of one batch.
      type: object
      required: [revision, imported, expired]
      properties:
        revision: { type: integer, format: int64 }
        imported: { type: integer }
        expired: { type: integer, description: "Keys that were skipped because their lease does not exist." }
    RedisKeys:
      description: One step of a scan.
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/RedisKey" } }
        cursor: { type: string, description: "Absent on the last page." }
    RedisEdit:
      description: 'One change of a key, of at most 1 MiB. In labels and values, `\xNN` stands for one byte. A field that the change does not use is rejected.'
      type: object
      required: [operation, type]
      properties:
        operation: { type: string, enum: [create, add, replace, remove, expire], description: "`add`, `replace` and `remove` change one element and keep the TTL. `add` appends to a list or a stream. A string has no `add` or `remove`, and a stream no `replace`." }
        type: { type: string, enum: [string, hash, list, set, zset, stream] }
        label: { type: string, description: "The new field of a hash or a stream entry, or the new score." }
        value: { type: string, description: The new value or member. }
        oldLabel: { type: string, description: "For `replace` and `remove`: the field, index, score or entry id as it was read." }
        oldValue: { type: string, description: "For `replace` and `remove`, except in a stream: the whole value as it was read." }
        ttlMs: { type: integer, minimum: 1, maximum: 3153600000000, description: "For `create` and `expire`. Without it, the key does not expire." }
        oldExpiresAtMs: { type: integer, description: "For `expire`: the key's `expiresAtMs` as it was read, if it had one." }
    RedisReply:
      description: The reply to a command.
      type: object
      required: [text, error, truncated]
      properties:
        text: { type: string, description: In the layout of redis-cli. }
        error: { type: boolean }
        truncated: { type: boolean, description: A reply is truncated after about 64 KiB. }
    RedisElement:
      description: A string, or an element of a collection.
      type: object
      required: [label, value, truncated]
      properties:
        label: { type: string, description: "The field, index, score or entry id. Empty for a string and a set." }
        value: { type: string }
        truncated: { type: boolean, description: "A string is truncated after 64 KiB, and an element after 4 KiB." }
    RedisValue:
      description: One page of a value.
      type: object
      required: [key, length, items]
      properties:
        key: { $ref: "#/components/schemas/RedisKey" }
        length: { type: integer, description: "The bytes of a string, or the number of elements." }
        items: { type: array, items: { $ref: "#/components/schemas/RedisElement" } }
        cursor: { type: string, description: "Absent on the last page." }
    RedisImport:
      description: The results of an import batch.
      type: object
      required: [results, timeMs, evictedKeys]
      properties:
        results: { type: array, items: { type: integer }, description: "For each command its integer reply, the size of its array, or 0." }
        timeMs: { type: integer, description: "The time of the keyspace." }
        evictedKeys: { type: integer, description: "The keys that the database has evicted since its nodes started." }
    CacheKey:
      description: "A key of a shared cache."
      type: object
      required: [key, state, expiresAtMs]
      properties:
        key: { type: string }
        state: { type: string, enum: [CACHED, LOADING, EXPIRED], description: "A removed key is listed as EXPIRED for a while." }
        expiresAtMs: { type: integer }
    CachedValue:
      description: A cached value.
      type: object
      required: [value]
      properties:
        value: { type: [string, "null"], description: Null if the absence of a value is cached. }
    LoadToken:
      description: "A cache miss. The caller must load the value, and store it with this token."
      type: object
      required: [load]
      properties:
        load: { type: string }
    Stored:
      description: The result of storing a value in a cache.
      type: object
      required: [kept]
      properties:
        kept: { type: boolean, description: False if the key was invalidated during the load. }
    ServerCommands:
      description: The supported ZooKeeper AdminServer commands.
      type: object
      required: [commands]
      properties:
        commands: { type: array, items: { type: string } }
