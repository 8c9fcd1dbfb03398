openapi: 3.1.0
info:
  title: rtm-locks administration
  version: "1"
  description: |
    The administration API on the management port. Every node answers for the whole cluster: it queries the other nodes with a timeout
    of two seconds.

    If a shard or node does not answer, a list or a count has what the others know, with the status 200 and `complete: false`. **Check
    `complete` before you conclude that something does not exist.** A request about one lock, and an action, fail with 503 or 504 instead.

    Every request needs the header `Authorization: Bearer TOKEN`, with `management.token` or, if that is not set, the content of the file
    `.management-token` in the node's data folder. A node of `dev` needs no token under the names 127.0.0.1, [::1] and localhost.

    Requests that change something are POSTs with `Content-Type: application/json`, so pages of other origins cannot send them. The node
    that receives such a request logs it, and `GET /actions` lists it.

    Browsers and proxies remove the segments `.` and `..` from a path. To use such a name, write `_` in its place and put the name into a
    query parameter: `/locks/MESSAGE/documents/_/revoke?lockName=..`.

    All times are UTC milliseconds. A node handles up to 32 requests at a time, and a request body may have at most 4,096 bytes.

    The same port serves the health checks, without a token. The body of `/health/ready` and `/health/serving` has the node's `status`, the
    `reason` for it, and a list of `problems`, the worst first. Each problem has a `condition`, a `reason`, and in `forMs` how long it has
    lasted. It has `remainingMs` if it ends by itself at a known time. On the client port, the body has only the `status`.

    Before `/health/stoppable` passes, the other nodes sync their disks, for which it waits up to 1.5 s. The rest of what it knows about
    them can be 2 s old.

    When some shards are down, `/health/ready` fails on every node. The running nodes still pass `/health/serving`, so the load balancer
    keeps sending them clients, who can use the remaining shards.

    With the status `ready`, the node serves clients and grants locks. The possible conditions are `under_replicated`, while a node is
    missing, `disk_slow`, while its disk takes 250 ms or more for a sync, `other_cluster`, while it reaches nodes of another
    cluster, and `permanent_state_high`, while permanent locks and storage take 70% or more of their part of the memory.

    With the status `limited`, clients can connect, keep their locks and release them, but some or all acquires wait or are refused. The
    conditions are `grants_held`, `disk_full` and `state_full`. The node still answers 200, because the other nodes have the same problem,
    and owners would lose their locks if a load balancer took them all out.

    With the status `not ready`, `/health/ready` answers 503: the node cannot serve every channel, or the cluster cannot rely on it. The
    conditions are `starting`, `draining`, `unresponsive`, `duplicate_name`, `replaced`, `second_cluster`, `no_cluster`, `disk_stalled`,
    `replica_stopped`, `data_lost`, `no_quorum`, `waiting_for_nodes`, `catching_up`, `no_leader`, `no_keys` and `link_broken`.
servers:
  - url: http://127.0.0.1:9080/admin/api/v1
security:
  - {}
  - token: []
paths:
  /nodes:
    get:
      summary: List the nodes of the cluster
      responses:
        "200":
          description: The nodes as the queried node sees them.
          content: { application/json: { schema: { $ref: "#/components/schemas/Nodes" } } }
        default: { $ref: "#/components/responses/Refused" }
  /shards:
    get:
      summary: List the shards with their leaders and replicas
      responses:
        "200":
          description: All shards.
          content: { application/json: { schema: { $ref: "#/components/schemas/Shards" } } }
        default: { $ref: "#/components/responses/Refused" }
  /channels:
    get:
      summary: List channels, sorted by name
      parameters:
        - name: writtenBy
          in: query
          description: Lists only channels whose storage has a value that this user wrote.
          schema: { type: string }
        - name: minBytes
          in: query
          description: Lists only channels with at least these `bytes`.
          schema: { type: integer, minimum: 1 }
        - { $ref: "#/components/parameters/match" }
        - { $ref: "#/components/parameters/unusedForSeconds" }
        - { $ref: "#/components/parameters/inChannel" }
        - { $ref: "#/components/parameters/inChannelType" }
        - { $ref: "#/components/parameters/contains" }
        - { $ref: "#/components/parameters/find" }
        - { $ref: "#/components/parameters/after" }
        - { $ref: "#/components/parameters/limit" }
      responses:
        "200":
          description: The first matching entries.
          content: { application/json: { schema: { $ref: "#/components/schemas/Channels" } } }
        default: { $ref: "#/components/responses/Refused" }
  /locks:
    get:
      summary: List locks, sorted by channel and name
      parameters:
        - { $ref: "#/components/parameters/inChannel" }
        - { $ref: "#/components/parameters/inChannelType" }
        - { $ref: "#/components/parameters/contains" }
        - { $ref: "#/components/parameters/find" }
        - { $ref: "#/components/parameters/match" }
        - { $ref: "#/components/parameters/unusedForSeconds" }
        - { $ref: "#/components/parameters/createdBy" }
        - name: awaitedBy
          in: query
          description: Lists only locks that this user waits for.
          schema: { type: string }
        - name: heldBy
          in: query
          description: >-
            Lists only locks that this user holds or shares, or has leased for another user. It cannot be combined with `awaitedBy`. The
            list is incomplete while a node of release 2.0 leads a shard.
          schema: { type: string }
        - name: held
          in: query
          description: Lists only locks that have an owner.
          schema: { type: boolean, default: false }
        - { $ref: "#/components/parameters/after" }
        - { $ref: "#/components/parameters/limit" }
      responses:
        "200":
          description: The first matching entries.
          content: { application/json: { schema: { $ref: "#/components/schemas/Locks" } } }
        default: { $ref: "#/components/responses/Refused" }
  /locks/{channelType}/{channel}/{lockName}:
    parameters:
      - { $ref: "#/components/parameters/channelType" }
      - { $ref: "#/components/parameters/channel" }
      - { $ref: "#/components/parameters/lockName" }
    get:
      summary: Get one lock with its owner, queue and history
      description: >-
        The reply for a removed lock has no `lock` field. It remains available for as long as the lock's history is recorded. The status
        is 503 if the leader of the lock's shard does not answer.
      responses:
        "200":
          description: The lock.
          content: { application/json: { schema: { $ref: "#/components/schemas/Lock" } } }
        default: { $ref: "#/components/responses/Refused" }
  /locks/{channelType}/{channel}/{lockName}/revoke:
    parameters:
      - { $ref: "#/components/parameters/channelType" }
      - { $ref: "#/components/parameters/channel" }
      - { $ref: "#/components/parameters/lockName" }
    post:
      summary: Revoke a lock from all its owners, or from one
      description: Clients get the usual events of a revocation, with the publisher `_admin`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                owner: { type: string, description: Revokes only the grants of this user. The status is 409 if there is none. }
                fencingToken: { type: integer, minimum: 1, description: Revokes only this grant. The status is 409 if it has ended. }
                maxFencingToken: { $ref: "#/components/schemas/MaxFencingToken" }
                revokedBy: { type: string,
                  description: "The operator's name, shown to everybody who gets the event. The default is _admin." }
                reason: { type: string, maxLength: 200, description: An explanation for the owner and everybody who gets the event. }
      responses:
        "200":
          description: The action has taken effect.
          content: { application/json: { schema: { $ref: "#/components/schemas/Revoked" } } }
        default: { $ref: "#/components/responses/Refused" }
  /locks/{channelType}/{channel}/{lockName}/remove:
    parameters:
      - { $ref: "#/components/parameters/channelType" }
      - { $ref: "#/components/parameters/channel" }
      - { $ref: "#/components/parameters/lockName" }
    post:
      summary: Remove a lock, even if it has an owner or waiters
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                maxFencingToken: { $ref: "#/components/schemas/MaxFencingToken" }
      responses:
        "200":
          description: The action has taken effect.
          content: { application/json: { schema: { $ref: "#/components/schemas/Removed" } } }
        default: { $ref: "#/components/responses/Refused" }
  /attention:
    get:
      summary: List the locks in a deadlock, with the longest queues, and with the longest holds
      description: A queue is normal for a moderated lock, so such a lock is listed only in `holds`.
      responses:
        "200":
          description: At most five locks of each kind.
          content: { application/json: { schema: { $ref: "#/components/schemas/Attention" } } }
        default: { $ref: "#/components/responses/Refused" }
  /activity:
    get:
      summary: Get the connections, grants and waits of the last ten minutes
      responses:
        "200":
          description: The sums over the nodes that answered. A node forgets its figures when it restarts.
          content: { application/json: { schema: { $ref: "#/components/schemas/Activity" } } }
        default: { $ref: "#/components/responses/Refused" }
  /channels/{channelType}/{channel}/delete-storage:
    parameters:
      - { $ref: "#/components/parameters/channelType" }
      - { $ref: "#/components/parameters/channel" }
    post:
      summary: Delete all keys in the storage of a channel
      description: >-
        Subscribers get the usual event, with the publisher `_admin`. The locks of the channel stay.
      requestBody:
        content: { application/json: { schema: { type: object, additionalProperties: false } } }
      responses:
        "200":
          description: The storage is empty.
          content: { application/json: { schema: { $ref: "#/components/schemas/Channel" } } }
        default: { $ref: "#/components/responses/Refused" }
  /channels/{channelType}/{channel}/remove:
    parameters:
      - { $ref: "#/components/parameters/channelType" }
      - { $ref: "#/components/parameters/channel" }
    post:
      summary: Remove a channel with its locks and storage
      description: Grants, leases and waits end with the cause `CHANNEL_REMOVED`, and subscribers get empty snapshots.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                unusedSince:
                  type: integer
                  minimum: 1
                  description: Without `force`, the status is 409 if the channel has owners, waiters or subscribers, or a later `lastUsed`.
                etag: { type: string, description: "Without `force`, the status is 409 if `/channels` now lists another `etag`." }
                force: { $ref: "#/components/schemas/Force" }
      responses:
        "200":
          description: The channel is empty.
          content: { application/json: { schema: { $ref: "#/components/schemas/RemovedChannel" } } }
        default: { $ref: "#/components/responses/Refused" }
  /unused/channels:
    get:
      summary: Find unused channels, a step at a time
      description: >-
        Repeat the request with `after` until the reply has no `next`; a step can be empty. Unlike the pages of `/channels`, all steps
        together visit each channel only once. The entries are not sorted, can repeat, and can have subscribers. The status is 503 if a
        shard does not answer. `unusedForSeconds` is required.
      parameters:
        - { $ref: "#/components/parameters/match" }
        - { $ref: "#/components/parameters/unusedForSeconds" }
        - { $ref: "#/components/parameters/after" }
      responses:
        "200":
          description: The entries of this step.
          content: { application/json: { schema: { $ref: "#/components/schemas/Unused" } } }
        default: { $ref: "#/components/responses/Refused" }
  /unused/locks:
    get:
      summary: Find unused locks, a step at a time
      description: It works like `/unused/channels`, and leaves out the channels that are in use or were used within that time.
      parameters:
        - { name: force, in: query, schema: { type: boolean }, description: Includes those channels. }
        - { $ref: "#/components/parameters/match" }
        - { $ref: "#/components/parameters/unusedForSeconds" }
        - { $ref: "#/components/parameters/createdBy" }
        - { $ref: "#/components/parameters/after" }
      responses:
        "200":
          description: The entries of this step.
          content: { application/json: { schema: { $ref: "#/components/schemas/Unused" } } }
        default: { $ref: "#/components/responses/Refused" }
  /unused/channels/remove:
    post:
      summary: Remove unused channels, a step at a time
      description: >-
        Pass the `unusedSince` of the search's first step, and repeat the request with `after` until the reply has no `next`. Channels with
        subscribers stay. A step is safe to repeat, and is one entry in `/actions`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [match, unusedSince]
              properties:
                match: { type: string, description: As in the search. }
                unusedSince: { type: integer, minimum: 1, description: "What is in use, or was used after this time, stays." }
                after: { type: string, description: The value of `next` in the previous reply. }
      responses:
        "200":
          description: The result of this step.
          content: { application/json: { schema: { $ref: "#/components/schemas/Pruned" } } }
        default: { $ref: "#/components/responses/Refused" }
  /unused/locks/remove:
    post:
      summary: Remove unused locks, a step at a time
      description: >-
        It works like `/unused/channels/remove`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [match, unusedSince]
              properties:
                match: { type: string, description: As in the search. }
                createdBy: { type: string, description: As in the search. }
                force: { type: boolean, description: As in the search. }
                unusedSince: { type: integer, minimum: 1, description: "What is in use, or was used after this time, stays." }
                after: { type: string, description: The value of `next` in the previous reply. }
      responses:
        "200":
          description: The result of this step.
          content: { application/json: { schema: { $ref: "#/components/schemas/Pruned" } } }
        default: { $ref: "#/components/responses/Refused" }
  /users:
    get:
      summary: List the users who use the most
      parameters:
        - name: sort
          in: query
          schema: { type: string, enum: [limitPercent, sessions, locks, waiters, bytes, work], default: limitPercent }
        - { $ref: "#/components/parameters/limit" }
      responses:
        "200":
          description: The users, the largest first.
          content: { application/json: { schema: { $ref: "#/components/schemas/Users" } } }
        default: { $ref: "#/components/responses/Refused" }
  /users/{userId}:
    parameters:
      - { $ref: "#/components/parameters/userId" }
    get:
      summary: Get what one user uses, and the user's block
      responses:
        "200":
          description: The user. All counts are 0 for a user whom the service does not know.
          content: { application/json: { schema: { $ref: "#/components/schemas/User" } } }
        default: { $ref: "#/components/responses/Refused" }
  /users/{userId}/sign-out:
    parameters:
      - { $ref: "#/components/parameters/userId" }
    post:
      summary: End all that a user has, and refuse the tokens that were issued before now
      description: >-
        The user's sessions and waits end, and the user's locks are revoked, kept ones too. The connections are closed with 1000. The request
        is safe to repeat. The status is 409 if the list of blocked users is full, and 503 if the node reaches no shard. With 504, some shards
        have not answered within five seconds. Once any shard has, logins are refused, and the others follow when they are back.
        With 16 shards the list has room for about 4,500 users, and with twice as many shards for half as many. Blocks survive whatever
        locks survive.

        Without `force`, the status is 409 for an unknown user id that begins or ends with a space or an invisible character.

        For a token without `iat`, the service estimates the time of issue from `exp`, assuming the same lifetime as the tokens of the
        user's sessions. If the user had no session, every token without `iat` is refused; `/disconnect` then refuses no token.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                banSeconds: { type: integer, minimum: 0, maximum: 31536000, description: "Refuses every login for this long, with any token." }
                revokedBy: { type: string, description: The operator's name for the events of the revoked locks. The default is _admin. }
                reason: { type: string, maxLength: 200, description: An explanation for the same events. }
                force: { $ref: "#/components/schemas/Force" }
      responses:
        "200":
          description: All shards have evicted the user and stored the block.
          content: { application/json: { schema: { $ref: "#/components/schemas/SignedOut" } } }
        default: { $ref: "#/components/responses/Refused" }
  /users/{userId}/unblock:
    parameters:
      - { $ref: "#/components/parameters/userId" }
    post:
      summary: Lift the ban of a user, and accept the user's earlier tokens again
      description: >-
        The status is 404 if the user is not blocked, and 503 if that is unknown because a shard does not answer.
      requestBody:
        content: { application/json: { schema: { type: object, additionalProperties: false } } }
      responses:
        "200":
          description: All shards have lifted the block.
          content: { application/json: { schema: { $ref: "#/components/schemas/Unblocked" } } }
        default: { $ref: "#/components/responses/Refused" }
  /blocks:
    get:
      summary: List the blocked users, the latest first
      parameters:
        - name: limit
          in: query
          description: Without it, all blocks are listed.
          schema: { type: integer, minimum: 1, maximum: 500 }
      responses:
        "200":
          description: The blocks in force.
          content: { application/json: { schema: { $ref: "#/components/schemas/Blocks" } } }
        default: { $ref: "#/components/responses/Refused" }
  /webhooks/refused:
    get:
      summary: List the events at which the delivery to a webhook has stopped, the oldest first
      responses:
        "200":
          description: The events whose last attempt has failed.
          content: { application/json: { schema: { $ref: "#/components/schemas/RefusedEvents" } } }
        default: { $ref: "#/components/responses/Refused" }
  /webhooks/enable:
    post:
      summary: Turn on the webhooks of a copy
      description: >-
        A cluster that `data restore --copy` has created sends no webhooks until this call. The other nodes follow within a second, and
        the events that have waited are sent too.
      requestBody:
        content: { application/json: { schema: { type: object, additionalProperties: false } } }
      responses:
        "200":
          description: Webhooks are on.
          content: { application/json: { schema: { $ref: "#/components/schemas/WebhooksEnabled" } } }
        default: { $ref: "#/components/responses/Refused" }
  /webhooks/{webhook}/events/{eventId}/skip:
    parameters:
      - { $ref: "#/components/parameters/webhook" }
      - { $ref: "#/components/parameters/eventId" }
    post:
      summary: Give up delivering an event, so that those behind it are sent
      description: The receiver gets a `journal.gap`. The status is 409 if the event has been delivered or skipped.
      requestBody:
        content: { application/json: { schema: { type: object, additionalProperties: false } } }
      responses:
        "200":
          description: The event is skipped.
          content: { application/json: { schema: { $ref: "#/components/schemas/WebhookEvent" } } }
        default: { $ref: "#/components/responses/Refused" }
  /webhooks/{webhook}/events/{eventId}/resend:
    parameters:
      - { $ref: "#/components/parameters/webhook" }
      - { $ref: "#/components/parameters/eventId" }
    post:
      summary: Send an event of the journal once and at once, also one that was skipped or delivered
      description: The status is 409 if the receiver refuses it, and 504 if the receiver has not answered within four seconds.
      requestBody:
        content: { application/json: { schema: { type: object, additionalProperties: false } } }
      responses:
        "200":
          description: The receiver has accepted the event.
          content: { application/json: { schema: { $ref: "#/components/schemas/WebhookEvent" } } }
        default: { $ref: "#/components/responses/Refused" }
  /disconnect:
    post:
      summary: End one session, or all sessions of a user
      description: >-
        The locks are revoked immediately, kept ones too, and the connections are closed with 1000. The clients can log in again. With
        `userId` this is a sign-out without a ban, so they need a token that was issued afterwards. If the user cannot be blocked, the
        sessions end all the same. The status is 504 if a shard has not answered, or a node that may have such a session.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                userId: { type: string }
                sessionId: { type: string }
              description: Has either `userId` or `sessionId`.
              minProperties: 1
              maxProperties: 1
      responses:
        "200":
          description: The number of ended sessions; 0 if none matched.
          content: { application/json: { schema: { $ref: "#/components/schemas/Disconnected" } } }
        default: { $ref: "#/components/responses/Refused" }
  /nodes/{node}/drain:
    parameters:
      - name: node
        in: path
        required: true
        schema: { type: string }
    post:
      summary: Drain a node, so that it serves no clients until it restarts
      description: Without `force`, the status is 409 if no other node serves clients, or if the node is not `stoppable`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                force: { $ref: "#/components/schemas/Force" }
      responses:
        "200":
          description: The node has started to drain.
          content: { application/json: { schema: { $ref: "#/components/schemas/Draining" } } }
        default: { $ref: "#/components/responses/Refused" }
  /nodes/{node}/remove:
    parameters:
      - name: node
        in: path
        required: true
        schema: { type: string }
    post:
      summary: Move all replicas off a node, so that it can be stopped permanently
      description: >-
        The move continues in the background, and the node's `shards` in `/nodes` shows what is left. The request is safe to repeat. A node
        that restarts is no longer marked for removal. The status is 409 if a shard would lose its majority, and without `force` also if
        fewer than three running nodes would remain.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                force: { $ref: "#/components/schemas/Force" }
      responses:
        "200":
          description: The nodes have been notified.
          content: { application/json: { schema: { $ref: "#/components/schemas/Leaving" } } }
        default: { $ref: "#/components/responses/Refused" }
  /init:
    post:
      summary: Begin a cluster, or a single node, whose data folders are empty
      description: >-
        If the node has a cluster already, nothing changes. Otherwise it waits up to 7 s for all members to agree, and then fails with 409
        and the obstacle.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                new: { type: boolean, default: false, description: "Grant locks at once, because no client can have an earlier one." }
                ignoreMissing: { type: boolean, default: false, description: Begin although addresses in `cluster.members` do not answer. }
      responses:
        "200":
          description: The node belongs to a cluster.
          content: { application/json: { schema: { $ref: "#/components/schemas/Begun" } } }
        default: { $ref: "#/components/responses/Refused" }
  /resume-grants:
    post:
      summary: End the pause of grants that follows a restore
      description: The other nodes follow within a second. Use it only if no client can still rely on a lock of the earlier cluster.
      requestBody:
        content: { application/json: { schema: { type: object, additionalProperties: false } } }
      responses:
        "200":
          description: Grants are not paused.
          content: { application/json: { schema: { $ref: "#/components/schemas/Resumed" } } }
        default: { $ref: "#/components/responses/Refused" }
  /actions:
    get:
      summary: List the latest 200 operator actions, newest first
      responses:
        "200":
          description: >-
            The list includes refused and failed actions. Each node keeps those that it has received in the file `.operator-actions` of its
            data folder, which backups leave out. All actions are also in the logs.
          content: { application/json: { schema: { $ref: "#/components/schemas/Actions" } } }
        default: { $ref: "#/components/responses/Refused" }
components:
  securitySchemes:
    token: { type: http, scheme: bearer, description: "The node's management.token." }
  parameters:
    channelType:
      name: channelType
      in: path
      required: true
      schema: { type: string, enum: [MESSAGE, STREAM] }
    channel:
      name: channel
      in: path
      required: true
      schema: { type: string }
    lockName:
      name: lockName
      in: path
      required: true
      schema: { type: string }
    userId:
      name: userId
      in: path
      required: true
      schema: { type: string }
    webhook:
      name: webhook
      in: path
      required: true
      schema: { type: string }
    eventId:
      name: eventId
      in: path
      required: true
      description: The `webhook-id` of the event, or its `id` in a batch.
      schema: { type: string }
    inChannel:
      name: channel
      in: query
      description: Lists only this channel.
      schema: { type: string }
    inChannelType:
      name: channelType
      in: query
      description: The type of `channel`.
      schema: { type: string, enum: [MESSAGE, STREAM], default: MESSAGE }
    contains:
      name: contains
      in: query
      description: Matches part of the channel name. For locks, it also matches part of the lock name or the owner.
      schema: { type: string, maxLength: 256 }
    find:
      name: find
      in: query
      description: >-
        Instead of `contains`, a search for people. It ignores letter case and surrounding spaces, and also matches `CHANNEL/LOCK` and
        waiters. A leader of an earlier release finds only what `contains` finds, so its shard is among the `missingShards`.
      schema: { type: string, maxLength: 256 }
    match:
      name: match
      in: query
      description: >-
        A pattern in which `*` stands for any text. For channels, it matches the name. For locks, it is `CHANNEL/LOCK`, or `CHANNEL` for all
        locks of a channel. Inside a name, write a star as `\*`, a slash as `\/` and a backslash as `\\`. Any other backslash is refused.
      schema: { type: string, minLength: 1, maxLength: 1024, default: "*" }
    unusedForSeconds:
      name: unusedForSeconds
      in: query
      description: >-
        Lists only entries that have a `lastUsed`, and only if it is at least this long ago. For a channel, it must be up to ten minutes
        older, because it can miss that much of reads and subscribers.
      schema: { type: integer, minimum: 1 }
    createdBy:
      name: createdBy
      in: query
      description: Lists only the permanent locks that this user has created, or made permanent with `setLock`.
      schema: { type: string }
    after:
      name: after
      in: query
      description: The value of `next` in the previous reply, to get the next page.
      schema: { type: string }
    limit:
      name: limit
      in: query
      schema: { type: integer, minimum: 1, maximum: 500, default: 100 }
  responses:
    Refused:
      description: >-
        The request failed. 400: it is invalid. 401: the token is missing or wrong. 403: it is not allowed from this address or page. 404:
        the object was not found. 405: the method is wrong. 408: the body arrived too slowly. 409: the present state does not allow it. 413: the
        body is too large. 415: the body is not JSON. 503: the request had no effect and can be retried. 504: its outcome is unknown.
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  schemas:
    Error:
      type: object
      additionalProperties: false
      required: [error]
      properties:
        error: { type: string, description: "What went wrong, and how to fix it." }
        canForce: { type: boolean, description: Present if the field `force` overrides the refusal. }
    Force: { type: boolean, default: false, description: Overrides a refusal that has `canForce`. }
    Changed: { type: boolean, description: False if there was nothing to do. }
    MaxFencingToken:
      type: integer
      minimum: 0
      description: >-
        The lock's `lastToken` as you have seen it, or 0 if the lock was free. The status is 409 if the lock has an owner, and somebody has
        acquired it since.
    Complete:
      type: boolean
      description: >-
        False if entries may be missing, or counts too low, because of `missingShards` or `silentNodes`. Locks and channels come from the
        leaders of their shards, so their lists can be complete although a node is silent.
    MissingShards:
      type: array
      description: >-
        The shards that the answer needs, and whose leader did not answer, was still loading, or does not exist. In `/nodes`, the shards
        whose replicas the queried node cannot locate.
      items: { type: integer }
    SilentNodes:
      type: array
      description: The nodes of the cluster that are down or unreachable, or did not answer in time.
      items: { type: string }
    Nodes:
      type: object
      additionalProperties: false
      required: [askedNode, size, majority, differentSettings, nodes, complete, missingShards, silentNodes]
      properties:
        askedNode: { type: string }
        size: { type: integer, description: "The number of nodes that belong to the cluster, including those that are down." }
        majority: { type: boolean, description: "Whether the queried node reaches a quorum of nodes." }
        differentSettings:
          type: array
          description: The settings that differ between nodes, with their values. The stricter value applies until all nodes agree.
          items: { type: string }
        nodes:
          type: array
          items: { $ref: "#/components/schemas/Node" }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Node:
      type: object
      additionalProperties: false
      required: [node, incarnation, address, answers, ready, why]
      properties:
        node: { type: string }
        incarnation: { type: string, description: "Unique for each start of the node." }
        address: { type: string, description: "The address on the event bus." }
        answers: { type: boolean }
        ready: { type: boolean, description: "As /health/ready answers. The node may still grant no locks: see `status`." }
        serving: { type: boolean, description: "Whether a load balancer should send clients to the node, as /health/serving answers." }
        stoppable: { type: boolean, description: "Whether every shard goes on if the node stops now, as /health/stoppable answers, but without a fresh sync." }
        whyNeeded: { type: string, description: "Why the node is not stoppable; empty if it is." }
        status: { type: string, enum: [ready, limited, not ready], description: As in /health/ready. Omitted if the node does not answer. }
        problems:
          type: array
          description: What is wrong with the node, the worst first.
          items:
            type: object
            additionalProperties: false
            required: [condition, reason, forMs]
            properties:
              condition: { type: string }
              reason: { type: string }
              forMs: { type: integer, description: How long the condition has lasted. }
              remainingMs: { type: integer, description: "When it ends by itself, if that is known." }
        why: { type: string, description: "Why the node is not ready; empty if it is." }
        clientsUrl: { type: string }
        managementUrl: { type: string }
        connections: { type: integer, description: "The number of clients that are connected to the node." }
        httpConnections: { type: integer, description: How many of these clients are connected over HTTP instead of a WebSocket. }
        leads: { type: integer, description: "The number of shards that the node leads." }
        replicas: { type: integer, description: "The number of replicas on the node." }
        release: { type: string, description: The version of rtm-locks that the node runs. }
        zone: { type: string, description: "The node's `node.zone`." }
        lag: { type: integer, description: The largest number of log entries by which a replica on this node is behind. }
        leaving: { type: boolean, description: Whether the node is moving all its replicas to other nodes. }
        shards:
          type: array
          description: The shards that have a replica on the node.
          items: { type: integer }
    Shards:
      type: object
      additionalProperties: false
      required: [shards, complete, missingShards, silentNodes]
      properties:
        shards:
          type: array
          items: { $ref: "#/components/schemas/Shard" }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Shard:
      type: object
      additionalProperties: false
      required: [shard, leader, term, channels, sessions, webhookBacklog, webhookDelayMs, replicas]
      properties:
        shard: { type: integer }
        leader: { type: string, description: "Empty if no leader answered. The figures are then unknown, and given as 0." }
        term: { type: integer }
        channels: { type: integer }
        sessions: { type: integer }
        webhookBacklog: { type: integer, description: "Events that webhooks have yet to deliver." }
        webhookDelayMs: { type: integer, description: "The age of the oldest of them." }
        replicas:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [node, votes, lag]
            properties:
              node: { type: string }
              votes: { type: boolean, description: "Whether the replica votes." }
              lag: { type: integer, description: "How many log entries the replica is behind the most advanced one, approximately." }
    Channels:
      type: object
      additionalProperties: false
      required: [channels, shardsWithoutLeader, complete, missingShards, silentNodes]
      properties:
        channels:
          type: array
          items: { $ref: "#/components/schemas/ChannelSummary" }
        next: { type: string }
        shardsWithoutLeader: { type: integer, description: The number of `missingShards`. }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    ChannelSummary:
      type: object
      additionalProperties: false
      required: [channel, channelType, locks, held, waiters, seq]
      properties:
        channel: { type: string }
        channelType: { type: string, enum: [MESSAGE, STREAM] }
        locks: { type: integer }
        held: { type: integer }
        waiters: { type: integer }
        storageKeys: { type: integer, description: The number of keys in the channel's storage. }
        seq: { type: integer, description: "The number of the channel's last lock event." }
        bytes: { type: integer, description: The estimated memory of the channel's locks and storage. }
        etag: { type: string, description: "Changes with the channel's locks, owners, storage and number of waiters." }
        lastUsed:
          type: integer
          description: >-
            When the channel last had an owner, waiter, subscriber, read or write. It can miss the last ten minutes of reads and
            subscribers. Omitted while the channel has an owner or a waiter.
    Unused:
      type: object
      additionalProperties: false
      required: [unusedSince]
      properties:
        channels: { type: array, items: { $ref: "#/components/schemas/ChannelSummary" } }
        locks: { type: array, items: { $ref: "#/components/schemas/LockSummary" } }
        unusedSince: { type: integer, description: "The time of the request, less `unusedForSeconds`." }
        next: { type: string }
    Pruned:
      type: object
      additionalProperties: false
      required: [changed, removed, kept]
      properties:
        changed: { $ref: "#/components/schemas/Changed" }
        removed: { type: integer }
        kept: { type: integer, description: "The entries that had subscribers, or were used during the step." }
        next: { type: string }
    RemovedChannel:
      type: object
      additionalProperties: false
      required: [changed, channel, channelType, removedLocks, removedKeys]
      properties:
        changed: { $ref: "#/components/schemas/Changed" }
        channel: { type: string }
        channelType: { type: string, enum: [MESSAGE, STREAM] }
        removedLocks: { type: integer }
        removedKeys: { type: integer }
    Moderated: { type: boolean, description: Present if waiters get the lock only when a host admits them. }
    Locks:
      type: object
      additionalProperties: false
      required: [locks, shardsWithoutLeader, complete, missingShards, silentNodes]
      properties:
        locks:
          type: array
          items: { $ref: "#/components/schemas/LockSummary" }
        next: { type: string }
        shardsWithoutLeader: { type: integer, description: The number of `missingShards`. }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    LockSummary:
      type: object
      additionalProperties: false
      required: [channel, channelType, lockName, owner, ttl, fencingToken, since, ownerOnline, waiters]
      properties:
        channel: { type: string }
        channelType: { type: string, enum: [MESSAGE, STREAM] }
        lockName: { type: string }
        owner: { type: string, description: "Empty if the lock is free." }
        ttl: { type: integer, description: "In seconds." }
        fencingToken: { type: integer }
        since: { type: integer }
        ownerOnline: { type: boolean }
        kept: { type: boolean, description: "Present if no session holds the lock, and the next acquire of the owner gets it at once." }
        waiters: { type: integer }
        maxHoldSeconds: { type: integer, description: The maximum hold time. Omitted if there is no limit. }
        maxHolders: { type: integer, description: How many sessions may share the lock. Omitted if there is no limit. }
        renewable: { type: boolean, description: False if no owner can restart the maximum hold time. Otherwise omitted. }
        note: { type: string, description: "The owner's note, if there is one." }
        profile: { $ref: "#/components/schemas/Profile" }
        mode: { type: string, enum: [shared], description: "Present while the owners share the lock." }
        holderCount: { type: integer }
        holders: { type: array, items: { $ref: "#/components/schemas/Holder" } }
        takenBy: { type: string, description: "The user who has asked for the lease, if the first owner has one." }
        moderated: { $ref: "#/components/schemas/Moderated" }
        temporary: { type: boolean, description: Present if the lock is removed once it stays unused. }
        createdBy: { type: string, description: The user who created the lock. Only for a permanent one. }
        lastUsed:
          type: integer
          description: When the lock was last set, owned or waited for. Omitted while it is in use.
    Holder:
      type: object
      additionalProperties: false
      required: [userId, since, online, fencingToken]
      properties:
        userId: { type: string }
        since: { type: integer }
        online: { type: boolean }
        fencingToken: { type: integer }
        expiresInMs: { type: integer, description: The time until the owner loses the lock. Present only while the owner is offline. }
        note: { type: string, description: "The owner's note, if there is one." }
        profile: { $ref: "#/components/schemas/Profile" }
    Profile:
      type: object
      description: The display name and the avatar from the user's login token.
      additionalProperties: false
      properties:
        name: { type: string }
        picture: { type: string }
    LockDetail:
      type: object
      additionalProperties: false
      required: [channel, channelType, lockName, owner, ttl, fencingToken, since, ownerOnline, waiters, queue]
      properties:
        channel: { type: string }
        channelType: { type: string, enum: [MESSAGE, STREAM] }
        lockName: { type: string }
        owner: { type: string, description: "Empty if the lock is free." }
        ttl: { type: integer, description: "In seconds." }
        fencingToken: { type: integer }
        since: { type: integer }
        ownerOnline: { type: boolean }
        waiters: { type: integer }
        maxHoldSeconds: { type: integer, description: The maximum hold time. Omitted if there is no limit. }
        maxHolders: { type: integer, description: How many sessions may share the lock. Omitted if there is no limit. }
        renewable: { type: boolean, description: False if no owner can restart the maximum hold time. Otherwise omitted. }
        note: { type: string, description: "The owner's note, if there is one." }
        profile: { $ref: "#/components/schemas/Profile" }
        mode: { type: string, enum: [shared], description: "Present while the owners share the lock." }
        holderCount: { type: integer }
        holders: { type: array, items: { $ref: "#/components/schemas/Holder" } }
        takenBy: { type: string, description: "The user who has asked for the lease, if the first owner has one." }
        moderated: { $ref: "#/components/schemas/Moderated" }
        temporary: { type: boolean, description: Present if the lock is removed once it stays unused. }
        createdBy: { type: string, description: The user who created the lock. Only for a permanent one. }
        lastUsed:
          type: integer
          description: When the lock was last set, owned or waited for. Omitted while it is in use.
        heldBy: { $ref: "#/components/schemas/Party" }
        lastToken: { type: integer, description: "No grant of the lock has had a higher fencing token. Omitted if unknown." }
        expiresInMs: { type: integer, description: "The time until an offline owner loses the lock, or until a free lock is removed." }
        kept: { type: boolean, description: "Present if no session holds the lock, and the next acquire of the owner gets it at once." }
        endsInMs: { type: integer, description: How much longer the owner may keep the lock. Omitted if there is no limit. }
        queue:
          type: array
          description: The first 100 waiters.
          items: { $ref: "#/components/schemas/Party" }
    Party:
      type: object
      additionalProperties: false
      required: [userId, sessionId, node, online, since]
      properties:
        userId: { type: string }
        sessionId: { type: string }
        node: { type: string, description: The node of the session's current or last connection. }
        online: { type: boolean }
        since: { type: integer }
        message: { type: string, description: The waiter's message to the owner. }
        takenBy:
          type: string
          description: >-
            Only for a lease: the user who has asked for it. If that user took the lease in another user's name, the other user is the
            owner.
        mode: { type: string, enum: [shared], description: "Omitted for an exclusive grant or request." }
        deadlock: { type: boolean, description: "Present for a waiter that is part of a deadlock, or blocked by one." }
        waitsFor:
          type: array
          maxItems: 5
          description: Other locks of the channel that the owner waits for, or that a waiter needs too and cannot have yet.
          items:
            type: object
            additionalProperties: false
            required: [lockName]
            properties:
              lockName: { type: string }
    Lock:
      type: object
      additionalProperties: false
      required: [channel, channelType, lockName, history, holds, complete, missingShards, silentNodes]
      properties:
        channel: { type: string }
        channelType: { type: string, enum: [MESSAGE, STREAM] }
        lockName: { type: string }
        lock: { $ref: "#/components/schemas/LockDetail" }
        history:
          type: array
          maxItems: 100
          description: >-
            The latest events of the lock, newest first, with the same fields that clients get. If a held lock is removed with its
            channel, it gets a REMOVED event that clients do not get.
          items:
            type: object
            additionalProperties: false
            required: [eventType, owner, ttl, publisher, seq, timestamp]
            properties:
              eventType: { type: string, enum: [SET, ACQUIRED, RELEASED, EXPIRED, REMOVED, KEPT] }
              owner: { type: string }
              ttl: { type: integer }
              fencingToken: { type: integer }
              publisher: { type: string, description: "The user who caused the event; _admin for an operator, empty for an expiry." }
              maxHoldSeconds: { type: integer, description: "In SET events, the maximum hold time of the lock." }
              maxHolders: { type: integer, description: "In SET events, how many sessions may share the lock." }
              renewable: { type: boolean, description: False if no owner can restart the maximum hold time. Otherwise omitted. }
              moderated: { $ref: "#/components/schemas/Moderated" }
              previousOwner: { type: string }
              cause: { type: string, enum: [RELEASED, REVOKED, LOGOUT, OFFLINE, REMOVED, MAX_HOLD, DEADLINE, CHANNEL_REMOVED] }
              revokedBy: { type: string,
                description: "With the cause REVOKED, the user who revoked the lock or the name that an operator gave." }
              reason: { type: string, description: "Why the lock was revoked, if a reason was given." }
              note: { type: string, description: "In ACQUIRED events, the owner's note if there is one." }
              profile: { $ref: "#/components/schemas/Profile" }
              expiresInMs: { type: integer, description: How long the lock is kept for an owner whose session no longer holds it. }
              kept: { type: boolean, description: Present if the next acquire of the owner gets the lock at once. }
              takenBy: { type: string, description: Who has taken the lock as a lease for the owner. }
              mode: { type: string, enum: [shared], description: Present if the owner that joined or left shares the lock. }
              holderCount: { type: integer }
              holders: { type: array, items: { $ref: "#/components/schemas/Holder" } }
              seq: { type: integer }
              timestamp: { type: integer }
        holds:
          type: array
          description: The current and former owners of the lock, newest first.
          items:
            type: object
            additionalProperties: false
            required: [owner, fencingToken, from]
            properties:
              owner: { type: string }
              fencingToken: { type: integer }
              from: { type: integer }
              until: { type: integer, description: Omitted for a current owner. }
              ended: { type: string, enum: [RELEASED, COMMITTED, REVOKED, LOGOUT, OFFLINE, REMOVED, MAX_HOLD, DEADLINE, CHANNEL_REMOVED] }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Revoked:
      type: object
      additionalProperties: false
      required: [channel, channelType, lockName, owner]
      properties:
        channel: { type: string }
        channelType: { type: string, enum: [MESSAGE, STREAM] }
        lockName: { type: string }
        owner: { type: string, description: "The previous owner." }
        holderCount: { type: integer, description: "How many sessions lost the lock, if it was shared." }
    Removed:
      type: object
      additionalProperties: false
      required: [channel, channelType, lockName]
      properties:
        channel: { type: string }
        channelType: { type: string, enum: [MESSAGE, STREAM] }
        lockName: { type: string }
        owner: { type: string, description: "The owner just before the removal, if there was one." }
        holderCount: { type: integer, description: "How many sessions owned the lock, if it was shared." }
    Activity:
      type: object
      additionalProperties: false
      required: [intervalSeconds, samples, complete, missingShards, silentNodes]
      properties:
        intervalSeconds: { type: integer }
        samples:
          type: array
          description: One for each interval, the oldest first.
          items:
            type: object
            additionalProperties: false
            required: [at, connections, grants, waits, waitMs]
            properties:
              at: { type: integer, description: "The end of the interval, in milliseconds since 1970." }
              connections: { type: integer }
              grants: { type: integer }
              waits: { type: integer, description: "The grants that came after a wait in a queue." }
              waitMs: { type: integer, description: "The sum of those waits." }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Attention:
      type: object
      additionalProperties: false
      required: [deadlocks, queues, contended, holds, complete, missingShards, silentNodes]
      properties:
        deadlocks: { type: array, items: { $ref: "#/components/schemas/LockSummary" } }
        queues: { type: array, items: { $ref: "#/components/schemas/LockSummary" } }
        contended: { type: array, description: The longest holds that somebody waits for., items: { $ref: "#/components/schemas/LockSummary" } }
        holds: { type: array, items: { $ref: "#/components/schemas/LockSummary" } }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Channel:
      type: object
      additionalProperties: false
      required: [channel, channelType]
      properties:
        changed: { $ref: "#/components/schemas/Changed" }
        channel: { type: string }
        channelType: { type: string, enum: [MESSAGE, STREAM] }
    Usage:
      type: object
      additionalProperties: false
      required: [userId, sessions, locks, waiters, bytes, work, refusals, limitPercent, nearestLimit]
      properties:
        userId: { type: string }
        sessions: { type: integer, description: The sessions that have a connection. }
        locks: { type: integer, description: The locks that the user owns or that are kept for the user. }
        waiters: { type: integer, description: The user's places in queues. }
        bytes: { type: integer, description: "The estimated memory of the user's locks, storage and sessions, in one copy of all shards." }
        work: { type: integer, description: The units of work that the user has caused in about the last minute. }
        refusals: { type: integer, description: The requests in that time that the user's allowance did not cover. }
        limitPercent: { type: number, description: How much of the nearest limit the user has used. }
        nearestLimit: { type: string, description: The setting of that limit; empty if the user uses nothing. }
    Users:
      type: object
      additionalProperties: false
      required: [users, complete, missingShards, silentNodes]
      properties:
        users: { type: array, items: { $ref: "#/components/schemas/Usage" } }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    User:
      type: object
      additionalProperties: false
      required: [user, complete, missingShards, silentNodes]
      properties:
        user: { $ref: "#/components/schemas/Usage" }
        block: { $ref: "#/components/schemas/Block" }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Block:
      type: object
      additionalProperties: false
      required: [userId, since, until, issuedUntil, requiresIat, revokedBy]
      properties:
        userId: { type: string }
        since: { type: integer, description: When the user was signed out. }
        until: { type: integer, description: When the block ends. }
        issuedUntil: { type: integer, description: Tokens with an `iat` up to this time are refused. }
        requiresIat: { type: boolean, description: Whether all tokens without `iat` are refused. }
        bannedUntil: { type: integer, description: Every login is refused until this time. Omitted if there was no ban. }
        revokedBy: { type: string, description: "The name that the operator gave, or an empty string." }
        reason: { type: string }
    Blocks:
      type: object
      additionalProperties: false
      required: [blocks, total, complete, missingShards, silentNodes]
      properties:
        blocks: { type: array, items: { $ref: "#/components/schemas/Block" } }
        total: { type: integer, description: The number of all blocks in force. }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    RefusedEvents:
      type: object
      additionalProperties: false
      required: [events, complete, missingShards, silentNodes]
      properties:
        events:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [webhook, id, attempts, problem, waiting, event]
            properties:
              webhook: { type: string }
              id: { type: string }
              attempts: { type: integer, description: The failures in a row under the shard's present leader. }
              problem: { type: string, description: Why the last attempt failed. }
              waiting: { type: integer, description: "At least so many events wait behind it." }
              event: { type: object, description: The event as the receiver gets it. }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    WebhookEvent:
      type: object
      additionalProperties: false
      required: [webhook, id]
      properties:
        webhook: { type: string }
        id: { type: string }
    SignedOut:
      type: object
      additionalProperties: false
      required: [sessions, block, complete, missingShards, silentNodes]
      properties:
        sessions: { type: integer, description: The number of ended sessions. }
        known: { type: boolean, description: "False if no sessions, locks, storage or recent work were found. The id may be mistyped." }
        earlierBanUntil:
          type: integer
          description: Present if an earlier ban ends later than requested. That ban stays until this time, with its reason.
        block: { $ref: "#/components/schemas/Block" }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Unblocked:
      type: object
      additionalProperties: false
      required: [userId]
      properties:
        changed: { $ref: "#/components/schemas/Changed" }
        userId: { type: string }
    Disconnected:
      type: object
      additionalProperties: false
      required: [disconnected, complete, missingShards, silentNodes]
      properties:
        changed: { $ref: "#/components/schemas/Changed" }
        disconnected: { type: integer, description: "The number of ended sessions." }
        userId: { type: string, description: "The user of the session, if a `sessionId` was given and found." }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Draining:
      type: object
      additionalProperties: false
      required: [node, draining]
      properties:
        node: { type: string }
        changed: { $ref: "#/components/schemas/Changed" }
        draining: { type: boolean }
    Leaving:
      type: object
      additionalProperties: false
      required: [node, leaving, complete, missingShards, silentNodes]
      properties:
        node: { type: string }
        changed: { $ref: "#/components/schemas/Changed" }
        leaving: { type: boolean }
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
    Begun:
      type: object
      additionalProperties: false
      required: [changed, clusterId, grantsPausedMs]
      properties:
        changed: { type: boolean, description: False if the node had its cluster before the request. }
        clusterId: { type: string, description: Empty while a cluster of an earlier release is being upgraded. }
        grantsPausedMs: { type: integer, description: For how long the cluster grants no locks. }
    Resumed:
      type: object
      additionalProperties: false
      required: [changed]
      properties:
        changed: { type: boolean, description: False if there was no pause. }
    WebhooksEnabled:
      type: object
      additionalProperties: false
      required: [changed]
      properties:
        changed: { type: boolean, description: False if they were already on. }
    Actions:
      type: object
      additionalProperties: false
      required: [actions, complete, missingShards, silentNodes]
      properties:
        actions:
          type: array
          maxItems: 200
          items:
            type: object
            additionalProperties: false
            required: [timestamp, node, who, from, action, target, result]
            properties:
              timestamp: { type: integer }
              node: { type: string, description: "The node that received the request." }
              who: { type: string, description: "`token` or `loopback` for an operator, or else the backend that made the request." }
              from: { type: string, description: "The address of the operator." }
              action:
                type: string
                enum: [revoke, remove, disconnect, sign_out, unblock, delete_storage, skip_event, resend_event, drain, remove_node,
                  init, resume_grants, enable_webhooks, remove_channel, prune_channels, prune_locks]
              target: { type: string }
              result: { type: string, description: "Either `done`, `nothing changed`, or the reason for the failure." }
              owner: { type: string, description: Who lost the lock by a revocation or a removal. }
              holderCount: { type: integer, description: "How many sessions lost it, if it was shared." }
              userId: { type: string, description: The user who was unblocked or whose session was disconnected. }
              known: { type: boolean, description: Whether the service knew the user who was signed out. }
              earlierBanUntil: { type: integer, description: The end of an earlier ban that has outlasted this sign-out. }
              removedLocks: { type: integer, description: The number of locks in a removed channel. }
              removedKeys: { type: integer, description: The number of its storage keys. }
              removed: { type: integer, description: The number of unused channels or locks that this step removed. }
              kept: { type: integer, description: The number that it kept because they were in use. }
              unusedSince: { type: integer, description: The condition of the removal. }
              createdBy: { type: string, description: The user whose locks were to be removed. }
              force: { description: Whether the operator asked to override a refusal. }
              revokedBy: { type: string, description: "The name that the operator gave." }
              reason: { type: string, description: "The reason that the operator gave." }
              banSeconds: { description: The length of the ban that was asked for. }
        since:
          type: integer
          description: Actions before this time may be missing, for example because a node has started without its data folder.
        complete: { $ref: "#/components/schemas/Complete" }
        missingShards: { $ref: "#/components/schemas/MissingShards" }
        silentNodes: { $ref: "#/components/schemas/SilentNodes" }
