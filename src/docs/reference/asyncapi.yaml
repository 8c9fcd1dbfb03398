# The protocol between clients and rtm-locks. A test plays each of `x-scenarios` against a running node: each example in
# this file is sent, or is compared with what the node says, so what stands here is what happens.
asyncapi: 3.0.0
info:
  title: rtm-locks
  version: "1"
  license: {name: Apache-2.0, url: "https://www.apache.org/licenses/LICENSE-2.0"}
  description: |
    Locks for browser apps: one owner at a time, first come first served, every change seen by everybody.

    One WebSocket, at the path `/rtm`; text frames; one JSON object a frame. A client sends requests, each with an `id` of its
    choice; each has exactly one reply, which carries the `id`. Events come by themselves and carry none. The first request
    is `login`. Fields that are not described here may be added later: ignore them. So does the server.

    A client that offers sub-protocols should offer `rtm-locks.v1`.

    **Order.** Requests on one channel take effect in the order sent. Replies from different channels may overtake each other.

    **Coming back.** A session outlives its connection. Log in with `resumeToken`, at any node, and send again what has had
    no reply, with the same `id`: it has its effect once, and the first answer is given again.

    **How sure is an owner?** An owner that is online keeps its lock. Each `heartbeat` event asks for an answer; `acked` says
    the highest number that the server has heard from you. If you sent heartbeat j at your local time t, and j is acked, no
    lock of yours can become anybody else's before t + ttl.

    What each error and close code means, and what to do about it, stands in protocol.md.

defaultContentType: application/json

servers:
  node:
    host: localhost:8080
    protocol: ws
    description: Any node of a cluster. A session goes on at any other.
  nodeOverHttp:
    host: localhost:8080
    protocol: http
    description: The same node, for clients that no WebSocket reaches.

channels:
  rtm:
    address: /rtm
    description: The one WebSocket of a client.
    messages:
      login: {$ref: "#/components/messages/login"}
      loggedIn: {$ref: "#/components/messages/loggedIn"}
      logout: {$ref: "#/components/messages/logout"}
      renewToken: {$ref: "#/components/messages/renewToken"}
      ping: {$ref: "#/components/messages/ping"}
      done: {$ref: "#/components/messages/done"}
      heartbeatAnswer: {$ref: "#/components/messages/heartbeatAnswer"}
      subscribe: {$ref: "#/components/messages/subscribe"}
      subscribed: {$ref: "#/components/messages/subscribed"}
      unsubscribe: {$ref: "#/components/messages/unsubscribe"}
      unsubscribed: {$ref: "#/components/messages/unsubscribed"}
      setLock: {$ref: "#/components/messages/setLock"}
      lockSet: {$ref: "#/components/messages/lockSet"}
      acquireLock: {$ref: "#/components/messages/acquireLock"}
      acquired: {$ref: "#/components/messages/acquired"}
      acquireList: {$ref: "#/components/messages/acquireList"}
      listAcquired: {$ref: "#/components/messages/listAcquired"}
      cancelAcquire: {$ref: "#/components/messages/cancelAcquire"}
      cancelled: {$ref: "#/components/messages/cancelled"}
      changeWait: {$ref: "#/components/messages/changeWait"}
      waitChanged: {$ref: "#/components/messages/waitChanged"}
      releaseLock: {$ref: "#/components/messages/releaseLock"}
      released: {$ref: "#/components/messages/released"}
      releaseList: {$ref: "#/components/messages/releaseList"}
      listReleased: {$ref: "#/components/messages/listReleased"}
      revokeLock: {$ref: "#/components/messages/revokeLock"}
      revoked: {$ref: "#/components/messages/revoked"}
      getLock: {$ref: "#/components/messages/getLock"}
      locks: {$ref: "#/components/messages/locks"}
      askForLock: {$ref: "#/components/messages/askForLock"}
      asked: {$ref: "#/components/messages/asked"}
      getTicket: {$ref: "#/components/messages/getTicket"}
      ticket: {$ref: "#/components/messages/ticket"}
      removeLock: {$ref: "#/components/messages/removeLock"}
      removed: {$ref: "#/components/messages/removed"}
      setChannelMetadata: {$ref: "#/components/messages/setChannelMetadata"}
      updateChannelMetadata: {$ref: "#/components/messages/updateChannelMetadata"}
      removeChannelMetadata: {$ref: "#/components/messages/removeChannelMetadata"}
      written: {$ref: "#/components/messages/written"}
      getChannelMetadata: {$ref: "#/components/messages/getChannelMetadata"}
      metadata: {$ref: "#/components/messages/metadata"}
      failure: {$ref: "#/components/messages/failure"}
      lockSnapshot: {$ref: "#/components/messages/lockSnapshot"}
      lockChange: {$ref: "#/components/messages/lockChange"}
      lockQueue: {$ref: "#/components/messages/lockQueue"}
      storage: {$ref: "#/components/messages/storage"}
      lockLost: {$ref: "#/components/messages/lockLost"}
      lockEnding: {$ref: "#/components/messages/lockEnding"}
      lockKept: {$ref: "#/components/messages/lockKept"}
      lockWanted: {$ref: "#/components/messages/lockWanted"}
      deadlock: {$ref: "#/components/messages/deadlock"}
      nodes: {$ref: "#/components/messages/nodes"}
      waiting: {$ref: "#/components/messages/waiting"}
      subscriptionEnded: {$ref: "#/components/messages/subscriptionEnded"}
      tokenWillExpire: {$ref: "#/components/messages/tokenWillExpire"}
      heartbeat: {$ref: "#/components/messages/heartbeat"}
      closed: {$ref: "#/components/messages/closed"}

  rtmOverHttp:
    address: /rtm
    servers: [{$ref: "#/servers/nodeOverHttp"}]
    description: |
      The same messages in the bodies of POST requests and of the responses, a JSON object a line. protocol.md says when to send
      which request.
    x-lines:
      firstOfRequest: {$ref: "#/components/schemas/HttpRequestLine"}
      firstOfResponse: {$ref: "#/components/schemas/HttpResponseLine"}
      lastOfConnection: {$ref: "#/components/schemas/HttpCloseLine"}

# As the server sees it: it receives requests and sends replies and events.
operations:
  login:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/login"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/loggedIn"}, {$ref: "#/channels/rtm/messages/failure"}]
  logout:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/logout"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/done"}, {$ref: "#/channels/rtm/messages/failure"}]
  renewToken:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/renewToken"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/done"}, {$ref: "#/channels/rtm/messages/failure"}]
  ping:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/ping"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/done"}, {$ref: "#/channels/rtm/messages/failure"}]
  heartbeatAnswer:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/heartbeatAnswer"}]
  subscribe:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/subscribe"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/subscribed"}, {$ref: "#/channels/rtm/messages/failure"}]
  unsubscribe:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/unsubscribe"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/unsubscribed"}, {$ref: "#/channels/rtm/messages/failure"}]
  setLock:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/setLock"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/lockSet"}, {$ref: "#/channels/rtm/messages/failure"}]
  acquireLock:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/acquireLock"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/acquired"}, {$ref: "#/channels/rtm/messages/failure"}]
  acquireList:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/acquireList"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/listAcquired"}, {$ref: "#/channels/rtm/messages/failure"}]
  cancelAcquire:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/cancelAcquire"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/cancelled"}, {$ref: "#/channels/rtm/messages/failure"}]
  changeWait:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/changeWait"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/waitChanged"}, {$ref: "#/channels/rtm/messages/failure"}]
  releaseLock:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/releaseLock"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/released"}, {$ref: "#/channels/rtm/messages/failure"}]
  releaseList:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/releaseList"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/listReleased"}, {$ref: "#/channels/rtm/messages/failure"}]
  revokeLock:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/revokeLock"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/revoked"}, {$ref: "#/channels/rtm/messages/failure"}]
  getLock:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/getLock"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/locks"}, {$ref: "#/channels/rtm/messages/failure"}]
  askForLock:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/askForLock"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/asked"}, {$ref: "#/channels/rtm/messages/failure"}]
  getTicket:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/getTicket"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/ticket"}, {$ref: "#/channels/rtm/messages/failure"}]
  removeLock:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/removeLock"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/removed"}, {$ref: "#/channels/rtm/messages/failure"}]
  setChannelMetadata:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/setChannelMetadata"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/written"}, {$ref: "#/channels/rtm/messages/failure"}]
  updateChannelMetadata:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/updateChannelMetadata"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/written"}, {$ref: "#/channels/rtm/messages/failure"}]
  removeChannelMetadata:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/removeChannelMetadata"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/written"}, {$ref: "#/channels/rtm/messages/failure"}]
  getChannelMetadata:
    action: receive
    channel: {$ref: "#/channels/rtm"}
    messages: [{$ref: "#/channels/rtm/messages/getChannelMetadata"}]
    reply:
      channel: {$ref: "#/channels/rtm"}
      messages: [{$ref: "#/channels/rtm/messages/metadata"}, {$ref: "#/channels/rtm/messages/failure"}]
  tell:
    action: send
    channel: {$ref: "#/channels/rtm"}
    messages:
      - {$ref: "#/channels/rtm/messages/lockSnapshot"}
      - {$ref: "#/channels/rtm/messages/lockChange"}
      - {$ref: "#/channels/rtm/messages/lockQueue"}
      - {$ref: "#/channels/rtm/messages/storage"}
      - {$ref: "#/channels/rtm/messages/lockLost"}
      - {$ref: "#/channels/rtm/messages/lockEnding"}
      - {$ref: "#/channels/rtm/messages/lockKept"}
      - {$ref: "#/channels/rtm/messages/lockWanted"}
      - {$ref: "#/channels/rtm/messages/deadlock"}
      - {$ref: "#/channels/rtm/messages/nodes"}
      - {$ref: "#/channels/rtm/messages/waiting"}
      - {$ref: "#/channels/rtm/messages/subscriptionEnded"}
      - {$ref: "#/channels/rtm/messages/tokenWillExpire"}
      - {$ref: "#/channels/rtm/messages/heartbeat"}
      - {$ref: "#/channels/rtm/messages/closed"}
components:
  schemas:
    # --- over HTTP
    HttpRequestLine:
      type: object
      properties:
        connectionId: {type: string, maxLength: 256, description: Absent to open a connection.}
        received: {type: integer, minimum: 0, description: "How many frames the client has got: the response goes on behind them."}
        sent: {type: integer, minimum: 0, default: 0, description: How many frames the client sent in earlier requests.}
        stream: {type: boolean, default: false, description: Whether the response goes on behind its first frames.}
        timeoutMs: {type: integer, minimum: 1, maximum: 25000, default: 25000, description: The response ends after this time at the latest.}
        pong: {type: boolean, default: false, description: The request counts as a pong and as nothing else.}
        close: {type: integer, minimum: 1000, maximum: 4999, description: Closes the connection with this code.}
    HttpResponseLine:
      type: object
      required: [connectionId]
      properties:
        connectionId: {type: string, maxLength: 256, description: The id of the connection. Keep it secret.}
    HttpCloseLine:
      type: object
      required: [close]
      properties:
        close: {type: integer, description: "The close code, or 1006 when the service does not have the connection any more."}
        reason: {type: string}

    # --- names and numbers
    Name:
      type: string
      minLength: 1
      maxLength: 256
      pattern: '^[^_\x00-\x1F\x7F-\x9F][^\x00-\x1F\x7F-\x9F]*$'
      description: 1 to 256 bytes of UTF-8 without control characters, not beginning with `_`.
    UserIdOrNobody:
      type: string
      maxLength: 256
      description: A user, or an empty string for nobody.
    ChannelTypeAsked:
      enum: [1, 2, MESSAGE, STREAM]
      default: 1
      description: 1 is MESSAGE, 2 is STREAM. Channels of different type are different, whatever their names.
    ChannelType:
      enum: [MESSAGE, STREAM]
    RequestId:
      type: integer
      minimum: 1
      maximum: 9007199254740991
      description: Chosen by the client, not used twice within a session. Count upwards.
    LockNames:
      type: array
      minItems: 1
      maxItems: 100
      uniqueItems: true
      items: {$ref: "#/components/schemas/Name"}
    Success:
      const: 0
    UtcMillis:
      type: integer
      minimum: 0
      description: Milliseconds since 1970, UTC.
    Ttl:
      type: integer
      minimum: 1
      description: Seconds for which the lock waits for an owner that went offline. An online owner keeps it without limit.
    TtlAsked:
      type: integer
      default: 10
      description: Seconds; brought into the range of the server, by default 10 to 300.
    FencingToken:
      type: integer
      minimum: 1
      maximum: 9007199254740991
      description: Grows with each grant of the lock, whatever happens. Who has an older one is not the owner any more.
    FencingTokenOrNone:
      type: integer
      minimum: 0
      maximum: 9007199254740991
      description: 0 while the lock is free.
    Seq:
      type: integer
      minimum: 0
      description: Counts the lock events of a channel, by one, from 1.
    Count:
      type: integer
      minimum: 0
    Revision:
      type: integer
      minimum: 0
    RevisionAsked:
      type: integer
      minimum: -1
      maximum: 9007199254740991
      default: -1
      description: -1 for no check, 0 to create only, else what it must be now.
    Token:
      type: string
      maxLength: 8192

    Mode:
      enum: [exclusive, shared]
      default: exclusive
      description: Alone, or together with others that ask for the same.
    ModeStated:
      enum: [exclusive, shared]
      description: Absent while nodes of an earlier release are in the cluster.
    EndsIn:
      type: integer
      minimum: 1
      description: Milliseconds until the grant ends at the latest, by the longest time to hold or a take-over. Absent without such an end.
    AcquireId:
      type: integer
      minimum: 1
      maximum: 9007199254740991
      description: The `id` of an acquireLock. The request leaves alone what an acquireLock with a higher `id` has asked for.

    # --- parts of messages
    Holder:
      type: object
      required: [userId, since, online, fencingToken]
      properties:
        userId: {$ref: "#/components/schemas/Name"}
        since: {$ref: "#/components/schemas/UtcMillis"}
        online: {type: boolean}
        expiresInMs: {type: integer, minimum: 1, description: How long an owner that is offline keeps the lock.}
        endsInMs: {$ref: "#/components/schemas/EndsIn"}
        fencingToken: {$ref: "#/components/schemas/FencingToken"}
        note: {$ref: "#/components/schemas/Note"}
    Note: {type: string, maxLength: 200, description: What the owner says to all who see the lock.}
    Waiter:
      type: object
      required: [userId, since, online]
      properties:
        userId: {$ref: "#/components/schemas/Name"}
        since: {$ref: "#/components/schemas/UtcMillis"}
        online: {type: boolean, description: One that is offline keeps its place but is passed over.}
        mode: {const: shared, description: It waits to share the lock.}
        message: {type: string, maxLength: 200, description: "What the waiter says, by `askForLock`."}
        deadlock: {const: true, description: "The owners of the channel's locks wait for each other, so this wait cannot end. In `getLock` only."}
    Lock:
      type: object
      required: [lockName, owner, ttl, fencingToken, since, ownerOnline, waiters]
      properties:
        lockName: {$ref: "#/components/schemas/Name"}
        owner: {$ref: "#/components/schemas/UserIdOrNobody"}
        ttl: {$ref: "#/components/schemas/Ttl"}
        fencingToken: {$ref: "#/components/schemas/FencingTokenOrNone"}
        since: {$ref: "#/components/schemas/UtcMillis"}
        ownerOnline: {type: boolean}
        expiresInMs: {type: integer, minimum: 1, description: How long an offline owner keeps the lock.}
        maxHoldSeconds: {type: integer, minimum: 1, description: How long an owner may keep the lock.}
        endsInMs: {type: integer, minimum: 1, description: How long the present owner may still keep it.}
        maxHolders: {type: integer, minimum: 1, description: How many may share the lock.}
        mode: {const: shared, description: Several may own the lock.}
        holderCount: {type: integer, minimum: 1, description: How many share the lock.}
        holders: {type: array, maxItems: 101, items: {$ref: "#/components/schemas/Holder"}, description: The first of them.}
        note: {$ref: "#/components/schemas/Note"}
        waiters: {$ref: "#/components/schemas/Count"}
        queue:
          type: array
          maxItems: 100
          items: {$ref: "#/components/schemas/Waiter"}
          description: The first waiters, when `withQueue` was asked for.
    Held:
      type: object
      required: [channel, channelType, lockName, fencingToken]
      properties:
        channel: {$ref: "#/components/schemas/Name"}
        channelType: {$ref: "#/components/schemas/ChannelType"}
        lockName: {$ref: "#/components/schemas/Name"}
        fencingToken: {$ref: "#/components/schemas/FencingToken"}
        keptMs: {type: integer, minimum: 1, description: "How long it stays taken, whatever becomes of the session."}
        mode: {$ref: "#/components/schemas/ModeStated"}
        endsInMs: {$ref: "#/components/schemas/EndsIn"}
    Grant:
      type: object
      required: [channel, channelType, lockName, fencingToken]
      properties:
        channel: {$ref: "#/components/schemas/Name"}
        channelType: {$ref: "#/components/schemas/ChannelType"}
        lockName: {$ref: "#/components/schemas/Name"}
        fencingToken: {$ref: "#/components/schemas/FencingToken"}
    Wait:
      type: object
      required: [channel, channelType, lockName, requestId, position]
      properties:
        channel: {$ref: "#/components/schemas/Name"}
        channelType: {$ref: "#/components/schemas/ChannelType"}
        lockName: {$ref: "#/components/schemas/Name"}
        requestId: {$ref: "#/components/schemas/RequestId"}
        position: {type: integer, minimum: 1, description: 1 is next.}
        mode: {$ref: "#/components/schemas/ModeStated"}
        endsInMs: {type: integer, minimum: 1, description: What is left of the `timeoutMs` of the wait.}
        takeOver: {const: true, description: The wait is ahead of others because of a take-over.}
    Item:
      type: object
      required: [value, revision, updated, authorUid]
      properties:
        value: {type: string}
        revision: {$ref: "#/components/schemas/Revision"}
        updated: {$ref: "#/components/schemas/UtcMillis"}
        authorUid: {$ref: "#/components/schemas/Name"}
    Items:
      type: object
      additionalProperties: {$ref: "#/components/schemas/Item"}
    NewRevision:
      type: object
      required: [revision, updated, authorUid]
      properties:
        revision: {$ref: "#/components/schemas/Revision"}
        updated: {$ref: "#/components/schemas/UtcMillis"}
        authorUid: {$ref: "#/components/schemas/Name"}
    Key:
      type: string
      minLength: 1
      maxLength: 32
      pattern: '^[ -~]*$'
    Write:
      type: object
      required: [key, value]
      properties:
        key: {$ref: "#/components/schemas/Key"}
        value: {type: string}
        revision: {$ref: "#/components/schemas/RevisionAsked"}
    Removal:
      type: object
      required: [key]
      properties:
        key: {$ref: "#/components/schemas/Key"}
        revision: {$ref: "#/components/schemas/RevisionAsked"}
    Detail:
      type: object
      description: What a program may want to know. Fields that say nothing are left out.
      properties:
        cause:
          enum: [BUSY, TIMEOUT, CANCELLED, UNSUBSCRIBED, LOGOUT, OFFLINE, REMOVED, QUEUE_FULL, TOO_MANY_LOCKS,
            TOO_MANY_CHANNELS, TOO_MANY_SUBSCRIPTIONS, TOO_MANY_IN_FLIGHT, NO_SUCH_KEY, TOO_MANY_HELD, TOO_MANY_WAITS, OTHER_MODE,
            PARTLY_OWNED, NOT_WAITING, TOO_MANY_IN_CHANNEL, INTERNAL_ERROR, TOO_MANY_BYTES, DISK_FULL, UPGRADING, OUTDATED_LOGIN]
        owner: {$ref: "#/components/schemas/UserIdOrNobody"}
        since: {$ref: "#/components/schemas/UtcMillis"}
        waiters: {$ref: "#/components/schemas/Count"}
        key: {type: string}

  messages:
    login:
      summary: Who the client is; the first request of every connection.
      description: >-
        `token` when the server asks for one. `resumeToken` to go on with a session, of the same user; one that is unknown or too
        old is no error: a new session begins. Within 10 s, else the connection is closed with 4408.
      payload:
        type: object
        required: [id, op, userId]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: login}
          userId: {$ref: "#/components/schemas/Name"}
          token: {$ref: "#/components/schemas/Token"}
          resumeToken: {$ref: "#/components/schemas/Token"}
          reloadMs: {type: integer, minimum: 0, maximum: 60000,
            description: "How long the page of this client takes to be back after it left. Its locks wait so long, at most 30 s."}
          attempt: {type: integer, minimum: 1, maximum: 1000,
            description: "Counts the logins with this resumeToken. One that arrives after a later attempt is refused."}
          announcesLeave: {type: boolean, default: false,
            description: "The client leaves by logout or close code 4001 only. A close with 1000 or 1001 then releases nothing."}
          withHeld: {type: boolean, default: false, description: "Heartbeats list the grants of the session."}
      examples:
        - name: login
          summary: A new session.
          payload: {id: 1, op: login, userId: alice}
        - name: loginOfSlowPage
          summary: The page needs 4 s to load on its line.
          payload: {id: 1, op: login, userId: alice, reloadMs: 4000}
        - name: loginOfBob
          summary: Another user.
          payload: {id: 1, op: login, userId: bob}
        - name: loginAgain
          summary: Coming back to a session after a cut of the network.
          payload: {id: 20, op: login, userId: alice, resumeToken: qx3vY8-first.k2}
        - name: loginSecondAttempt
          summary: The first attempt to come back has had no reply.
          payload: {id: 21, op: login, userId: alice, resumeToken: qx3vY8-first.k2, attempt: 2, announcesLeave: true, withHeld: true}
        - name: loginFirstAttempt
          summary: The network has delayed it.
          payload: {id: 20, op: login, userId: alice, resumeToken: qx3vY8-first.k2, attempt: 1, announcesLeave: true, withHeld: true}
        - name: loginWithToken
          summary: To a server that asks for a token.
          payload: {id: 1, op: login, userId: alice, token: alice.for-a-minute}
    loggedIn:
      summary: The session.
      payload:
        type: object
        required: [id, errorCode, timestamp, userId, sessionId, resumeToken, resumed, heartbeatMs, offlineAfterMs, node]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          userId: {$ref: "#/components/schemas/Name"}
          sessionId: {type: string}
          resumeToken: {type: string, description: "To come back with. The former one stays good until this is used."}
          resumed: {type: boolean}
          heartbeatMs: {type: integer, minimum: 1}
          offlineAfterMs: {type: integer, minimum: 1}
          node: {type: string, description: The node that answers.}
          held: {type: array, items: {$ref: "#/components/schemas/Held"},
            description: "What the session owns, when it is resumed."}
          waiting: {type: array, items: {$ref: "#/components/schemas/Wait"},
            description: "What it waits for, when it is resumed."}
      examples:
        - name: loggedIn
          summary: A new session.
          payload: {id: 1, errorCode: 0, timestamp: 1764100000000, userId: alice, sessionId: Zk1xw0bD3yQ5,
            resumeToken: qx3vY8-first.k2, resumed: false, heartbeatMs: 5000, offlineAfterMs: 15000, node: node-1}
        - name: bobLoggedIn
          summary: Of another user.
          payload: {id: 1, errorCode: 0, timestamp: 1764100000000, userId: bob, sessionId: bHs83ndKq7aP,
            resumeToken: aa91Lm-first.p0, resumed: false, heartbeatMs: 5000, offlineAfterMs: 15000, node: node-1}
        - name: loggedInAgain
          summary: A session that holds one lock and waits for another.
          payload: {id: 20, errorCode: 0, timestamp: 1764100000000, userId: alice, sessionId: Zk1xw0bD3yQ5,
            resumeToken: qx3vY8-second.m7, resumed: true, heartbeatMs: 5000, offlineAfterMs: 15000, node: node-1,
            held: [{channel: room, channelType: MESSAGE, lockName: seat-12, fencingToken: 1806438400000000, mode: exclusive}],
            waiting: [{channel: room, channelType: MESSAGE, lockName: seat-13, requestId: 4, position: 1, mode: exclusive}]}
    logout:
      summary: "Ends the session: its locks are released, its waits end, and the connection is closed with 1000."
      payload:
        type: object
        required: [id, op]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: logout}
      examples:
        - name: logout
          payload: {id: 99, op: logout}
    renewToken:
      summary: Goes on with the rights and the expiry of another token.
      description: One that is refused changes nothing.
      payload:
        type: object
        required: [id, op]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: renewToken}
          token: {$ref: "#/components/schemas/Token"}
      examples:
        - name: renewToken
          payload: {id: 5, op: renewToken, token: alice.for-another-minute}
    ping:
      summary: Is answered at once.
      payload:
        type: object
        required: [id, op]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: ping}
      examples:
        - name: ping
          payload: {id: 3, op: ping}
    done:
      summary: It is done; there is no more to say.
      payload:
        type: object
        required: [id, errorCode, timestamp]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: pong
          summary: The answer to ping.
          payload: {id: 3, errorCode: 0, timestamp: 1764100000000}
        - name: loggedOut
          summary: The answer to logout.
          payload: {id: 99, errorCode: 0, timestamp: 1764100000000}
        - name: renewed
          summary: The answer to renewToken.
          payload: {id: 5, errorCode: 0, timestamp: 1764100000000}
    heartbeatAnswer:
      summary: The answer to a heartbeat, at once. It has no id and no reply.
      payload:
        type: object
        required: [op, n]
        properties:
          op: {const: heartbeat}
          n: {type: integer, minimum: 0}
          visible: {type: boolean, default: false,
            description: "The user sees the page that answers. Pongs then keep the session online for 5 minutes."}
      examples:
        - name: heartbeatAnswer
          payload: {op: heartbeat, n: 1}
        - name: heartbeatAnswerOfPage
          summary: The user sees the page.
          payload: {op: heartbeat, n: 1, visible: true}
    subscribe:
      summary: Asks for the events of a channel.
      description: First comes the reply, then a snapshot of each stream asked for. Subscriptions end with the connection.
      payload:
        type: object
        required: [id, op, channel]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: subscribe}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          withLock: {type: boolean, default: true}
          withStorage: {type: boolean, default: false}
          withQueue: {type: boolean, default: false, description: "Also who waits: lockQueue events."}
      examples:
        - name: subscribe
          summary: Lock events alone.
          payload: {id: 2, op: subscribe, channel: room, channelType: 1}
        - name: subscribeToAll
          summary: Storage and queues as well.
          payload: {id: 2, op: subscribe, channel: room, withStorage: true, withQueue: true}
    subscribed:
      summary: The channel will be heard of.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, seq]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          seq: {$ref: "#/components/schemas/Seq"}
      examples:
        - name: subscribed
          summary: A channel in which nothing has happened.
          payload: {id: 2, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, seq: 0}
    unsubscribe:
      summary: No more events of a channel.
      description: >-
        A session that holds locks of the channel counts as offline there: their ttl runs, until it subscribes again. Its waits
        there end.
      payload:
        type: object
        required: [id, op, channel]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: unsubscribe}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
      examples:
        - name: unsubscribe
          payload: {id: 7, op: unsubscribe, channel: room}
    unsubscribed:
      summary: The channel is not heard of any more.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
      examples:
        - name: unsubscribed
          payload: {id: 7, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE}
    setLock:
      summary: Makes a lock.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: setLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          ttl: {$ref: "#/components/schemas/TtlAsked"}
          ifExists: {enum: [error, keep, update], default: error, description: "`update` changes an existing lock."}
          maxHoldSeconds: {type: integer, minimum: 0, maximum: 31536000, default: 0, description: How long an owner may keep it; 0 for no limit.}
          maxHolders: {type: integer, minimum: 0, maximum: 1000000, default: 0, description: How many may share it; 0 for no limit.}
      examples:
        - name: setLock
          payload: {id: 3, op: setLock, channel: room, channelType: 1, lockName: seat-12, ttl: 30}
        - name: setLockIfMissing
          summary: Whether it was there already does not matter.
          payload: {id: 4, op: setLock, channel: room, lockName: seat-12, ttl: 30, ifExists: keep}
    lockSet:
      summary: The lock is there.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName, ttl]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          ttl: {$ref: "#/components/schemas/Ttl"}
      examples:
        - name: lockSet
          payload: {id: 3, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            ttl: 30}
        - name: lockKept
          summary: It was there.
          payload: {id: 4, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            ttl: 30}
    acquireLock:
      summary: Asks for a lock.
      description: >-
        A request that waits outlives its connection: it is answered on the connection that the session has then. The owner is
        answered at once, with the token it has.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: acquireLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          retry: {type: boolean, default: false, description: "Wait in the queue while it is busy."}
          timeoutMs: {type: integer, minimum: 1, maximum: 3600000, description: "How long to wait at most."}
          withPosition: {type: boolean, default: false, description: "Ask for waiting events."}
          withWaiters: {type: boolean, default: false, description: "Ask to be told, as the owner, who waits."}
          create: {type: boolean, default: false, description: "Set it first if it is missing. It is removed after `rememberedMs` without use."}
          ttl: {$ref: "#/components/schemas/TtlAsked"}
          maxHoldSeconds: {type: integer, minimum: 1, maximum: 31536000, description: How long the session may keep it.}
          keepSeconds: {type: integer, minimum: 1, maximum: 86400, description: "For so long it is the user's, whatever becomes of the session."}
          minHoldSeconds: {type: integer, minimum: 1, maximum: 86400, description: "For so long it is not free, also when it is released."}
          note: {$ref: "#/components/schemas/Note"}
          maxHolders: {type: integer, minimum: 0, maximum: 1000000, default: 0, description: "How many may share a lock that this creates; 0 for no limit."}
          mode: {$ref: "#/components/schemas/Mode"}
          takeOver:
            type: object
            description: Take it from its owner, before all who wait. Not with the mode `shared`.
            properties:
              noticeSeconds: {type: integer, minimum: 0, maximum: 60, default: 0, description: "How long the owner keeps it; above 0 with `retry`."}
              reason: {type: string, maxLength: 200, description: What the owner is told.}
      examples:
        - name: acquire
          summary: Now or not at all.
          payload: {id: 5, op: acquireLock, channel: room, channelType: 1, lockName: seat-12}
        - name: acquireAndWait
          summary: Waits for its turn, and hears of its place.
          payload: {id: 3, op: acquireLock, channel: room, lockName: seat-12, retry: true, timeoutMs: 60000, withPosition: true}
        - name: acquireAndSeeWaiters
          summary: The owner wants to know who waits.
          payload: {id: 3, op: acquireLock, channel: room, lockName: seat-12, create: true, ttl: 30, withWaiters: true}
        - name: acquireAndKeep
          summary: It is the user's for 15 minutes, whatever becomes of the session.
          payload: {id: 2, op: acquireLock, channel: room, lockName: seat-12, create: true, ttl: 30, keepSeconds: 900, note: paying}
        - name: takeOver
          summary: Takes the lock from its owner at once.
          payload: {id: 4, op: acquireLock, channel: room, lockName: seat-12, takeOver: {reason: it goes to print}}
        - name: takeOverWithNotice
          summary: The owner has 20 seconds to finish.
          payload: {id: 2, op: acquireLock, channel: room, lockName: seat-12, retry: true,
            takeOver: {noticeSeconds: 20, reason: it goes to print}}
        - name: acquireWhatIsMissing
          summary: Makes the lock if need be.
          payload: {id: 3, op: acquireLock, channel: room, lockName: seat-12, create: true, ttl: 30}
    acquired:
      summary: The lock is yours.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName, owner, ttl, fencingToken, waitedMs]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          owner: {$ref: "#/components/schemas/Name"}
          ttl: {$ref: "#/components/schemas/Ttl"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          waitedMs: {$ref: "#/components/schemas/Count"}
          wanted: {const: true, description: The session owned the lock already, and others wait for it.}
          keptMs: {type: integer, minimum: 1, description: "How long it stays taken, whatever becomes of the session. Absent: it ends with it."}
          mode: {$ref: "#/components/schemas/ModeStated"}
          endsInMs: {$ref: "#/components/schemas/EndsIn"}
      examples:
        - name: acquired
          summary: It was free.
          payload: {id: 5, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            owner: alice, ttl: 30, fencingToken: 1806438400000000, waitedMs: 0, mode: exclusive}
        - name: acquiredAndKept
          summary: It outlives the session.
          payload: {id: 2, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            owner: alice, ttl: 30, fencingToken: 1806438400000000, waitedMs: 0, keptMs: 900000, mode: exclusive}
        - name: acquiredAfterWaiting
          summary: It was released by the one before.
          payload: {id: 3, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            owner: bob, ttl: 30, fencingToken: 1806438400000001, waitedMs: 1840, mode: exclusive}
        - name: acquiredAgain
          summary: The client owned it already, and others wait.
          payload: {id: 6, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            owner: alice, ttl: 30, fencingToken: 1806438400000000, waitedMs: 0, wanted: true, mode: exclusive}
        - name: acquiredForASecond
          summary: The request has `maxHoldSeconds`.
          payload: {id: 2, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            owner: alice, ttl: 30, fencingToken: 1806438400000000, waitedMs: 0, endsInMs: 1000, mode: exclusive}
        - name: acquiredAndMade
          summary: It was missing.
          payload: {id: 3, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            owner: alice, ttl: 30, fencingToken: 1806438400000000, waitedMs: 0, mode: exclusive}
    acquireList:
      summary: Asks for several locks of a channel, all or none.
      payload:
        type: object
        required: [id, op, channel, lockNames]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: acquireLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockNames: {$ref: "#/components/schemas/LockNames"}
          retry: {type: boolean, default: false, description: "Wait in the queues while one of them is busy."}
          timeoutMs: {type: integer, minimum: 1, maximum: 3600000, description: "How long to wait at most."}
          withPosition: {type: boolean, default: false, description: "Ask for waiting events, for each lock."}
          withWaiters: {type: boolean, default: false, description: "Ask to be told, as the owner, who waits for each."}
          create: {type: boolean, default: false, description: "Set first what is missing."}
          ttl: {$ref: "#/components/schemas/TtlAsked"}
          maxHoldSeconds: {type: integer, minimum: 1, maximum: 31536000, description: How long the session may keep each.}
          keepSeconds: {type: integer, minimum: 1, maximum: 86400, description: "For so long they are the user's, whatever becomes of the session."}
          minHoldSeconds: {type: integer, minimum: 1, maximum: 86400, description: "For so long they are not free, also when they are released."}
          note: {$ref: "#/components/schemas/Note"}
          maxHolders: {type: integer, minimum: 0, maximum: 1000000, default: 0, description: "How many may share each lock that this creates."}
          mode: {$ref: "#/components/schemas/Mode"}
      examples:
        - name: acquireList
          payload: {id: 3, op: acquireLock, channel: room, lockNames: [seat-12, seat-13], retry: true, create: true, ttl: 30}
    listAcquired:
      summary: All these locks are yours.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, owner, locks, waitedMs]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          owner: {$ref: "#/components/schemas/Name"}
          locks:
            type: array
            description: In the order of the request.
            items:
              type: object
              required: [lockName, fencingToken, ttl]
              properties:
                lockName: {$ref: "#/components/schemas/Name"}
                fencingToken: {$ref: "#/components/schemas/FencingToken"}
                ttl: {$ref: "#/components/schemas/Ttl"}
                keptMs: {type: integer, minimum: 1, description: "How long it stays taken, whatever becomes of the session."}
                endsInMs: {$ref: "#/components/schemas/EndsIn"}
          waitedMs: {$ref: "#/components/schemas/Count"}
          mode: {$ref: "#/components/schemas/ModeStated"}
      examples:
        - name: listAcquired
          payload: {id: 3, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, owner: alice,
            locks: [{lockName: seat-12, fencingToken: 1806438400000000, ttl: 30}, {lockName: seat-13,
            fencingToken: 1806438400000001, ttl: 30}], waitedMs: 0, mode: exclusive}
    cancelAcquire:
      summary: Ends a wait.
      description: The acquireLock that waits is answered with -14007, `detail.cause` CANCELLED.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: cancelAcquire}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          acquireId: {$ref: "#/components/schemas/AcquireId"}
      examples:
        - name: cancelAcquire
          payload: {id: 4, op: cancelAcquire, channel: room, lockName: seat-12, acquireId: 3}
    cancelled:
      summary: Whether there was a wait to end.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName, cancelled]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          cancelled: {type: boolean}
      examples:
        - name: cancelled
          payload: {id: 4, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            cancelled: true}
    changeWait:
      summary: Promotes a wait to a take-over, or demotes it to the place that it had.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: changeWait}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          acquireId: {$ref: "#/components/schemas/AcquireId"}
          takeOver:
            type: object
            description: As in acquireLock. Absent to demote the wait.
            properties:
              noticeSeconds: {type: integer, minimum: 0, maximum: 60, default: 0, description: How long the owner keeps the lock.}
              reason: {type: string, maxLength: 200, description: What the owner is told.}
      examples:
        - name: promoteWait
          payload: {id: 3, op: changeWait, channel: room, lockName: seat-12, acquireId: 2,
            takeOver: {noticeSeconds: 20, reason: it goes to print}}
        - name: demoteWait
          payload: {id: 4, op: changeWait, channel: room, lockName: seat-12, acquireId: 2}
    waitChanged:
      summary: The wait has been changed. The grant is the reply to the acquireLock that waits.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
      examples:
        - name: waitPromoted
          payload: {id: 3, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12}
    releaseLock:
      summary: Gives a lock back.
      description: The next waiter is granted in the same step.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: releaseLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          acquireId: {$ref: "#/components/schemas/AcquireId"}
          to: {$ref: "#/components/schemas/Name"}
          keep: {type: boolean, default: false, description: "Leave it to the next session of the user, as a logout does."}
      examples:
        - name: releaseToCarol
          summary: She waits for it, whatever her place in the queue.
          payload: {id: 8, op: releaseLock, channel: room, lockName: seat-12, to: carol}
        - name: release
          payload: {id: 7, op: releaseLock, channel: room, channelType: 1, lockName: seat-12}
        - name: releaseThisGrant
          summary: Only if this is still the grant.
          payload: {id: 14, op: releaseLock, channel: room, lockName: seat-12, fencingToken: 1806438400000000}
    released:
      summary: The lock is not yours any more.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
      examples:
        - name: releasedToCarol
          payload: {id: 8, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12}
        - name: released
          payload: {id: 7, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12}
    releaseList:
      summary: Gives several locks back, all or none.
      payload:
        type: object
        required: [id, op, channel, lockNames]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: releaseLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockNames: {$ref: "#/components/schemas/LockNames"}
          acquireId: {$ref: "#/components/schemas/AcquireId"}
          keep: {type: boolean, default: false, description: "Leave them to the next session of the user, as a logout does."}
      examples:
        - name: releaseList
          payload: {id: 7, op: releaseLock, channel: room, lockNames: [seat-12, seat-13], acquireId: 3}
    listReleased:
      summary: None of these locks is yours any more.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
      examples:
        - name: listReleased
          payload: {id: 7, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE}
    revokeLock:
      summary: Takes a lock away from its owner.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: revokeLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          owner: {type: string, description: "Only from this user."}
          reason: {type: string, maxLength: 200, description: "What the former owner is told."}
      examples:
        - name: revoke
          payload: {id: 8, op: revokeLock, channel: room, channelType: 1, lockName: seat-12, owner: bob}
    revoked:
      summary: It is taken away.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName, owner]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          owner: {type: string, description: Who lost it.}
      examples:
        - name: revoked
          payload: {id: 8, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            owner: bob}
    getLock:
      summary: All locks of a channel.
      payload:
        type: object
        required: [id, op, channel]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: getLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          withQueue: {type: boolean, default: false, description: "Also the first 100 waiters of each."}
      examples:
        - name: getLock
          summary: With those who wait.
          payload: {id: 6, op: getLock, channel: room, channelType: 1, withQueue: true}
    locks:
      summary: All locks of the channel.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, totalLocks, locks, seq]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          totalLocks: {$ref: "#/components/schemas/Count"}
          locks: {type: array, items: {$ref: "#/components/schemas/Lock"}}
          seq: {$ref: "#/components/schemas/Seq"}
      examples:
        - name: locks
          summary: One lock, for which Bob waits.
          payload: {id: 6, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, totalLocks: 1,
            locks: [{lockName: seat-12, owner: alice, ttl: 30, fencingToken: 1806438400000000, since: 1764100000000,
            ownerOnline: true, waiters: 1, queue: [{userId: bob, since: 1764100000000, online: true}]}], seq: 2}
    askForLock:
      summary: A waiter says something to the owner, such as "may I?".
      description: All who see the queue see it. The next message replaces it, an empty one takes it away.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: askForLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          message: {type: string, maxLength: 200, default: ""}
      examples:
        - name: askForLock
          payload: {id: 16, op: askForLock, channel: room, lockName: seat-12, message: "May I? Two minutes are enough."}
    asked:
      summary: The message stands in the queue.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
      examples:
        - name: asked
          payload: {id: 16, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12}
    getTicket:
      summary: Asks for a signed proof that the session owns the lock.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: getTicket}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
      examples:
        - name: getTicket
          payload: {id: 15, op: getTicket, channel: room, channelType: 1, lockName: seat-12, fencingToken: 1806438400000000}
    ticket:
      summary: The proof, for a backend.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName, ticket]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          ticket: {type: string, description: "A JSON Web Token, signed with ES256."}
          endsInMs: {$ref: "#/components/schemas/EndsIn"}
      examples:
        - name: ticket
          payload: {id: 15, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12,
            ticket: eyJ0eXAiOiJKV1QifQ.eyJzdWIiOiJhbGljZSJ9.c2lnbmF0dXJl}
    removeLock:
      summary: Removes a lock, also from its owner.
      payload:
        type: object
        required: [id, op, channel, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: removeLock}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          lockName: {$ref: "#/components/schemas/Name"}
          onlyIfFree: {type: boolean, default: false, description: Refuse while the lock has an owner.}
      examples:
        - name: remove
          payload: {id: 9, op: removeLock, channel: room, channelType: 1, lockName: seat-12}
    removed:
      summary: There is no such lock any more.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, lockName]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
      examples:
        - name: removed
          payload: {id: 9, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, lockName: seat-12}
    setChannelMetadata:
      summary: Writes to the storage of a channel.
      description: >-
        All items are written or none. With `lockName` only while the caller owns that lock, and with `fencingToken` only while
        that is its token. With `ticket` in the name of the user who owns its lock.
      payload:
        type: object
        required: [id, op, channel, data]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: setChannelMetadata}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          data: {type: array, minItems: 1, items: {$ref: "#/components/schemas/Write"}}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          ticket: {$ref: "#/components/schemas/Token"}
          majorRevision: {$ref: "#/components/schemas/RevisionAsked"}
      examples:
        - name: store
          summary: Guarded by a lock that the caller owns.
          payload: {id: 4, op: setChannelMetadata, channel: room, channelType: 1, data: [{key: title, value: Hamlet}, {key: act,
            value: "1", revision: 0}], lockName: seat-12, fencingToken: 1806438400000000}
        - name: storeForAlice
          summary: A backend writes for the user whose ticket it has.
          payload: {id: 4, op: setChannelMetadata, channel: room, data: [{key: title, value: Hamlet}],
            ticket: eyJ0eXAiOiJKV1QifQ.eyJzdWIiOiJhbGljZSJ9.c2lnbmF0dXJl}
    updateChannelMetadata:
      summary: The same, for keys that exist.
      payload:
        type: object
        required: [id, op, channel, data]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: updateChannelMetadata}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          data: {type: array, minItems: 1, items: {$ref: "#/components/schemas/Write"}}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          ticket: {$ref: "#/components/schemas/Token"}
          majorRevision: {$ref: "#/components/schemas/RevisionAsked"}
      examples:
        - name: update
          summary: If nobody has written to it since.
          payload: {id: 5, op: updateChannelMetadata, channel: room, data: [{key: act, value: "2", revision: 1}],
            majorRevision: 1}
    removeChannelMetadata:
      summary: Removes keys from the storage.
      payload:
        type: object
        required: [id, op, channel]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: removeChannelMetadata}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
          data: {type: array, minItems: 1, description: "All, when absent.", items: {$ref: "#/components/schemas/Removal"}}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          ticket: {$ref: "#/components/schemas/Token"}
          majorRevision: {$ref: "#/components/schemas/RevisionAsked"}
      examples:
        - name: removeKey
          payload: {id: 7, op: removeChannelMetadata, channel: room, data: [{key: act}]}
        - name: removeAllKeys
          payload: {id: 8, op: removeChannelMetadata, channel: room}
    written:
      summary: The storage is changed.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, totalCount, majorRevision, metadata]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          totalCount: {$ref: "#/components/schemas/Count"}
          majorRevision: {$ref: "#/components/schemas/Revision"}
          metadata: {type: object, description: "The keys written.",
            additionalProperties: {$ref: "#/components/schemas/NewRevision"}}
      examples:
        - name: stored
          payload: {id: 4, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, totalCount: 2,
            majorRevision: 1, metadata: {title: {revision: 1, updated: 1764100000000, authorUid: alice}, act: {revision: 1,
            updated: 1764100000000, authorUid: alice}}}
        - name: storedForAlice
          payload: {id: 4, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, totalCount: 1,
            majorRevision: 1, metadata: {title: {revision: 1, updated: 1764100000000, authorUid: alice}}}
        - name: updated
          payload: {id: 5, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, totalCount: 2,
            majorRevision: 2, metadata: {act: {revision: 2, updated: 1764100000000, authorUid: alice}}}
        - name: keyRemoved
          payload: {id: 7, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, totalCount: 1,
            majorRevision: 3, metadata: {}}
        - name: allKeysRemoved
          payload: {id: 8, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, totalCount: 0,
            majorRevision: 4, metadata: {}}
    getChannelMetadata:
      summary: Reads the storage of a channel.
      payload:
        type: object
        required: [id, op, channel]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          op: {const: getChannelMetadata}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelTypeAsked"}
      examples:
        - name: getMetadata
          payload: {id: 6, op: getChannelMetadata, channel: room, channelType: 1}
    metadata:
      summary: What the storage holds.
      payload:
        type: object
        required: [id, errorCode, timestamp, channel, channelType, totalCount, majorRevision, metadata]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {$ref: "#/components/schemas/Success"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          totalCount: {$ref: "#/components/schemas/Count"}
          majorRevision: {$ref: "#/components/schemas/Revision"}
          metadata: {$ref: "#/components/schemas/Items"}
      examples:
        - name: metadata
          payload: {id: 6, errorCode: 0, timestamp: 1764100000000, channel: room, channelType: MESSAGE, totalCount: 2,
            majorRevision: 2, metadata: {title: {value: Hamlet, revision: 1, updated: 1764100000000, authorUid: alice},
            act: {value: "2", revision: 2, updated: 1764100000000, authorUid: alice}}}
    failure:
      summary: The request had no effect, except perhaps where the code says that the outcome is unknown.
      description: Without `id` when the frame had none that could be read. See protocol.md for each code.
      payload:
        type: object
        required: [errorCode, timestamp, operation, reason, retryable]
        properties:
          id: {$ref: "#/components/schemas/RequestId"}
          errorCode: {enum: [-10002, -10005, -10006, -10008, -10009, -10014, -10017, -10019, -10021, -12008, -12011, -12012,
            -12013, -12014, -12018, -12019, -12020, -14001, -14002, -14003, -14004, -14005, -14006, -14007, -14008, -14009,
            -14010]}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
          operation: {enum: [RTMLoginOperation, RTMLogoutOperation, RTMRenewTokenOperation, RTMPingOperation,
            RTMHeartbeatOperation, RTMSubscribeOperation, RTMUnsubscribeOperation, RTMSetLockOperation, RTMAcquireOperation,
            RTMCancelAcquireOperation, RTMReleaseLockOperation, RTMRevokeLockOperation, RTMGetLockOperation,
            RTMRemoveLockOperation, RTMSetChannelMetadataOperation, RTMUpdateChannelMetadataOperation,
            RTMRemoveChannelMetadataOperation, RTMGetChannelMetadataOperation, RTMGetTicketOperation, RTMAskForLockOperation,
            RTMChangeWaitOperation, RTMOperation]}
          reason: {type: string, minLength: 1, description: "A sentence for a person."}
          channel: {type: string}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {type: string}
          detail: {$ref: "#/components/schemas/Detail"}
          retryable: {type: boolean, description: Whether the same request may succeed later.}
      examples:
        - name: busy
          summary: The lock is somebody else's, and the request does not wait.
          payload: {id: 2, errorCode: -14007, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "the lock is owned by 'alice'", channel: room, channelType: MESSAGE, lockName: seat-12, detail: {cause: BUSY,
            owner: alice, since: 1764100000000, waiters: 0}, retryable: true}
        - name: waitCancelled
          summary: The client cancelled it.
          payload: {id: 3, errorCode: -14007, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "you cancelled the request", channel: room, channelType: MESSAGE, lockName: seat-12,
            detail: {cause: CANCELLED, owner: alice, since: 1764100000000, waiters: 0}, retryable: true}
        - name: waitTimedOut
          summary: "`timeoutMs` is over."
          payload: {id: 5, errorCode: -14007, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "timed out, the lock is owned by 'alice'", channel: room, channelType: MESSAGE,
            lockName: seat-12, detail: {cause: TIMEOUT, owner: alice, since: 1764100000000, waiters: 0}, retryable: true}
        - name: waitUnsubscribed
          summary: The client unsubscribed from the channel.
          payload: {id: 7, errorCode: -14007, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "you unsubscribed from the channel", channel: room, channelType: MESSAGE, lockName: seat-12,
            detail: {cause: UNSUBSCRIBED, owner: alice, since: 1764100000000, waiters: 0}, retryable: true}
        - name: queueFull
          summary: As many wait as may.
          payload: {id: 2, errorCode: -14007, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "the lock is owned by 'alice' and its queue is full: 1 waiters, as many as limits.waitersPerLock allows", channel: room, channelType: MESSAGE,
            lockName: seat-12, detail: {cause: QUEUE_FULL, owner: alice, since: 1764100000000, waiters: 1}, retryable: true}
        - name: otherMode
          summary: It has the lock already, but not so.
          payload: {id: 5, errorCode: -14007, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "you own the lock in 'shared' mode: release it first", channel: room, channelType: MESSAGE,
            lockName: seat-12, detail: {cause: OTHER_MODE, owner: alice, since: 1764100000000, waiters: 0}, retryable: true}
        - name: notWaiting
          summary: Only a waiter can ask for the lock.
          payload: {id: 2, errorCode: -14007, timestamp: 1764100000000, operation: RTMAskForLockOperation,
            reason: "you do not wait for this lock", channel: room, channelType: MESSAGE, lockName: seat-12,
            detail: {cause: NOT_WAITING, owner: alice, since: 1764100000000, waiters: 0}, retryable: true}
        - name: partlyOwned
          summary: It has some of these locks already, but not this one.
          payload: {id: 5, errorCode: -14007, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "you own some of these locks, but not this one: release them first, or name only the others",
            channel: room, channelType: MESSAGE, lockName: seat-13, detail: {cause: PARTLY_OWNED, owner: alice,
            since: 1764100000000, waiters: 0}, retryable: true}
        - name: waitRemoved
          summary: The lock was removed while the client waited.
          payload: {id: 8, errorCode: -14008, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "the lock was removed by 'bob'", channel: room, channelType: MESSAGE, lockName: seat-12,
            detail: {cause: REMOVED}, retryable: false}
        - name: alreadyWaiting
          summary: The session waits for this lock already.
          payload: {id: 14, errorCode: -14003, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "you already wait for this lock", channel: room, channelType: MESSAGE, lockName: seat-12, retryable: false}
        - name: lockExists
          payload: {id: 10, errorCode: -14004, timestamp: 1764100000000, operation: RTMSetLockOperation,
            reason: "the lock 'seat-12' is already set", channel: room, channelType: MESSAGE, lockName: seat-12, retryable: false}
        - name: notOwner
          summary: Somebody else has it.
          payload: {id: 13, errorCode: -14006, timestamp: 1764100000000, operation: RTMReleaseLockOperation,
            reason: "the lock is owned by 'alice'", channel: room, channelType: MESSAGE, lockName: seat-12, detail: {owner: alice,
            since: 1764100000000, waiters: 0}, retryable: false}
        - name: noSuchLock
          payload: {id: 10, errorCode: -14008, timestamp: 1764100000000, operation: RTMReleaseLockOperation,
            reason: "there is no lock 'seat-99' in the channel", channel: room, channelType: MESSAGE, lockName: seat-99,
            retryable: false}
        - name: tooManyLocks
          summary: The channel has as many as it may.
          payload: {id: 3, errorCode: -14001, timestamp: 1764100000000, operation: RTMSetLockOperation,
            reason: "the channel has 1 locks, and limits.locksPerChannel allows 1: remove one first", channel: room, channelType: MESSAGE, lockName: seat-13,
            detail: {cause: TOO_MANY_LOCKS}, retryable: false}
        - name: tooManyChannels
          summary: The shard keeps as many as it may.
          payload: {id: 4, errorCode: -14001, timestamp: 1764100000000, operation: RTMSetLockOperation,
            reason: "the shard has as many channels as limits.channelsPerShard allows", channel: attic, channelType: MESSAGE, lockName: seat-12,
            detail: {cause: TOO_MANY_CHANNELS}, retryable: false}
        - name: tooManySubscriptions
          summary: The session has as many as it may.
          payload: {id: 5, errorCode: -14001, timestamp: 1764100000000, operation: RTMSubscribeOperation,
            reason: "the session has 1 subscriptions, as many as limits.subscriptionsPerSession allows: unsubscribe from a channel first",
            detail: {cause: TOO_MANY_SUBSCRIPTIONS}, retryable: false}
        - name: tooManyInFlight
          summary: As many requests of the session are without an answer as may be.
          payload: {id: 7, errorCode: -10021, timestamp: 1764100000000, operation: RTMGetLockOperation,
            reason: "more requests without a reply than limits.inFlightPerSession allows: wait for some replies",
            detail: {cause: TOO_MANY_IN_FLIGHT}, retryable: true}
        - name: tooManyHeld
          summary: All sessions of the user own as many locks of this shard as they may.
          payload: {id: 8, errorCode: -14001, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "your sessions own 1 locks, and limits.locksPerUser allows 1: release some first", channel: room, channelType: MESSAGE, lockName: seat-13,
            detail: {cause: TOO_MANY_HELD}, retryable: false}
        - name: tooManyInChannel
          summary: The login token allows one lock of the channel.
          payload: {id: 3, errorCode: -14001, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "your login token allows 1 locks of the channel at a time, and your sessions have or wait for 1 others: release some first",
            channel: room, channelType: MESSAGE, lockName: seat-12, detail: {cause: TOO_MANY_IN_CHANNEL}, retryable: false}
        - name: tooManyWaits
          summary: All sessions of the user wait for as many locks of this shard as they may.
          payload: {id: 9, errorCode: -14007, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "the lock is owned by 'bob', and your sessions already wait for 0 locks, as many as limits.waitersPerUser allows",
            channel: room, channelType: MESSAGE, lockName: seat-12, detail: {cause: TOO_MANY_WAITS, owner: bob, since: 1764100000000,
            waiters: 0}, retryable: true}
        - name: tooManyBytes
          summary: More bytes in a second than are allowed.
          payload: {id: 3, errorCode: -10021, timestamp: 1764100000000, operation: RTMPingOperation,
            reason: "more bytes in a second than limits.bytesPerSecond allows: send fewer", detail: {cause: TOO_MANY_BYTES}, retryable: true}
        - name: tooFast
          summary: More in a second than is allowed.
          payload: {id: 4, errorCode: -10021, timestamp: 1764100000000, operation: RTMGetLockOperation,
            reason: "more requests than limits.opsPerSecond and limits.requestBurst allow: send fewer", retryable: true}
        - name: notLoggedIn
          summary: The first request must be login.
          payload: {id: 1, errorCode: -10002, timestamp: 1764100000000, operation: RTMPingOperation, reason: "log in first",
            retryable: false}
        - name: loginOutdated
          summary: A later attempt has the session.
          payload: {id: 20, errorCode: -14009, timestamp: 1764100000000, operation: RTMLoginOperation,
            reason: "the session has had a login with a later attempt: use that connection", detail: {cause: OUTDATED_LOGIN}, retryable: true}
        - name: loggedInAlready
          summary: A connection speaks for one session.
          payload: {id: 2, errorCode: -10017, timestamp: 1764100000000, operation: RTMLoginOperation,
            reason: "the connection is logged in: open another one", retryable: false}
        - name: userIdNotLegal
          payload: {id: 2, errorCode: -10006, timestamp: 1764100000000, operation: RTMLoginOperation,
            reason: "'userId' begins with _",
            retryable: false}
        - name: channelNotLegal
          payload: {id: 3, errorCode: -10008, timestamp: 1764100000000, operation: RTMSubscribeOperation,
            reason: "'channel' is missing", retryable: false}
        - name: channelTypeNotLegal
          payload: {id: 4, errorCode: -10019, timestamp: 1764100000000, operation: RTMSubscribeOperation,
            reason: "'channelType' is 1, 2, \"MESSAGE\" or \"STREAM\"", retryable: false}
        - name: lockNameNotLegal
          payload: {id: 5, errorCode: -14005, timestamp: 1764100000000, operation: RTMSetLockOperation,
            reason: "'lockName' has a control character (U+0009) at position 2",
            retryable: false}
        - name: parameterNotLegal
          payload: {id: 6, errorCode: -10014, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "'timeoutMs' is an integer from 1 to 3600000", retryable: false}
        - name: unknownOp
          payload: {id: 7, errorCode: -10014, timestamp: 1764100000000, operation: RTMOperation,
            reason: "'op' names no operation", retryable: false}
        - name: notJson
          summary: There is no id to answer to.
          payload: {errorCode: -10014, timestamp: 1764100000000, operation: RTMOperation, reason: "the frame is not JSON",
            retryable: false}
        - name: tokenMissing
          summary: The server asks for a token.
          payload: {id: 1, errorCode: -10005, timestamp: 1764100000000, operation: RTMLoginOperation,
            reason: "this server requires a token", retryable: false}
        - name: tokenExpired
          payload: {id: 6, errorCode: -10009, timestamp: 1764100000000, operation: RTMRenewTokenOperation,
            reason: "the token has expired: get a new one. If it is new, the clocks of its issuer and of this server differ",
            retryable: false}
        - name: notAllowed
          summary: The token does not give this right.
          payload: {id: 2, errorCode: -14010, timestamp: 1764100000000, operation: RTMRemoveLockOperation,
            reason: "your token does not give the rights for this here: remove", retryable: false}
        - name: waitNotAllowedAnyMore
          summary: The token that was renewed does not give the right to wait for this.
          payload: {id: 8, errorCode: -14010, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "your token no longer gives the rights for this request", channel: room, channelType: MESSAGE, lockName: seat-12,
            retryable: false}
        - name: notAllowedInStorage
          payload: {id: 3, errorCode: -12020, timestamp: 1764100000000, operation: RTMGetChannelMetadataOperation,
            reason: "your token does not give the rights for this here: storage.read", retryable: false}
        - name: guardFailed
          summary: The caller does not own the lock that guards the write.
          payload: {id: 2, errorCode: -12008, timestamp: 1764100000000, operation: RTMSetChannelMetadataOperation,
            reason: "you do not own the lock 'seat-12'", channel: room, channelType: MESSAGE, lockName: seat-12,
            retryable: false}
        - name: ticketOutdated
          summary: The user of the ticket has lost the lock since.
          payload: {id: 5, errorCode: -12008, timestamp: 1764100000000, operation: RTMSetChannelMetadataOperation,
            reason: "the ticket is outdated: 'alice' does not own the lock 'seat-12' with its token", channel: room,
            channelType: MESSAGE, lockName: seat-12, retryable: false}
        - name: keyNotLegal
          payload: {id: 9, errorCode: -12011, timestamp: 1764100000000, operation: RTMSetChannelMetadataOperation,
            reason: "key 1 of this write is not 1 to 32 printable ASCII characters", channel: room, channelType: MESSAGE,
            retryable: false}
        - name: storageTooLarge
          payload: {id: 10, errorCode: -12012, timestamp: 1764100000000, operation: RTMSetChannelMetadataOperation,
            reason: "the channel's metadata would have 101 bytes, limits.metadataBytes allows 100", channel: room, channelType: MESSAGE,
            retryable: false}
        - name: keyTwice
          payload: {id: 11, errorCode: -12013, timestamp: 1764100000000, operation: RTMSetChannelMetadataOperation,
            reason: "the key 'act' is named twice", channel: room, channelType: MESSAGE, detail: {key: act}, retryable: false}
        - name: outdated
          summary: Somebody has written to it since.
          payload: {id: 12, errorCode: -12014, timestamp: 1764100000000, operation: RTMSetChannelMetadataOperation,
            reason: "the key 'act' has revision 0, not 7", channel: room, channelType: MESSAGE, detail: {key: act},
            retryable: false}
        - name: noSuchKey
          payload: {id: 13, errorCode: -12014, timestamp: 1764100000000, operation: RTMUpdateChannelMetadataOperation,
            reason: "there is no key 'scene' to update", channel: room, channelType: MESSAGE, detail: {cause: NO_SUCH_KEY,
            key: scene}, retryable: false}
        - name: outcomeUnknown
          summary: Nobody knows whether it happened. The same request with the same id tells.
          payload: {id: 2, errorCode: -14002, timestamp: 1764100000000, operation: RTMReleaseLockOperation,
            reason: "no reply in time, the request may have been applied: send it again with the same id", retryable: true}
        - name: storageOutcomeUnknown
          payload: {id: 3, errorCode: -12018, timestamp: 1764100000000, operation: RTMSetChannelMetadataOperation,
            reason: "no reply in time, the request may have been applied: send it again with the same id", retryable: true}
        - name: unavailable
          summary: "Nothing happened: no node can decide now."
          payload: {id: 2, errorCode: -14009, timestamp: 1764100000000, operation: RTMAcquireOperation,
            reason: "no shard took the request, nothing changed: send it again", retryable: true}
        - name: storageUnavailable
          payload: {id: 3, errorCode: -12019, timestamp: 1764100000000, operation: RTMSetChannelMetadataOperation,
            reason: "no shard took the request, nothing changed: send it again", retryable: true}
    lockSnapshot:
      summary: "The locks of a channel as they are: after subscribe, and whenever events could not be delivered."
      description: The next lock event has the number `seq` + 1.
      payload:
        type: object
        required: [event, eventType, channel, channelType, snapshot, seq, timestamp]
        properties:
          event: {const: lock}
          eventType: {const: SNAPSHOT}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          snapshot: {type: array, items: {$ref: "#/components/schemas/Lock"}}
          seq: {$ref: "#/components/schemas/Seq"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: emptySnapshot
          summary: A channel without locks.
          payload: {event: lock, eventType: SNAPSHOT, channel: room, channelType: MESSAGE, snapshot: [], seq: 0,
            timestamp: 1764100000000}
        - name: snapshot
          summary: A lock that is held.
          payload: {event: lock, eventType: SNAPSHOT, channel: room, channelType: MESSAGE, snapshot: [{lockName: seat-12,
            owner: alice, ttl: 30, fencingToken: 1806438400000000, since: 1764100000000, ownerOnline: true, waiters: 0}], seq: 2,
            timestamp: 1764100000000}
    lockChange:
      summary: A lock has changed. Every subscriber sees every change, in order and once.
      description: "`fencingToken` is that of the grant that began or ended."
      payload:
        type: object
        required: [event, eventType, channel, channelType, lockName, owner, ttl, publisher, seq, timestamp]
        properties:
          event: {const: lock}
          eventType: {enum: [SET, ACQUIRED, RELEASED, EXPIRED, REMOVED]}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          owner: {$ref: "#/components/schemas/UserIdOrNobody"}
          ttl: {$ref: "#/components/schemas/Ttl"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          publisher: {type: string, description: "Who caused it; empty when time did."}
          previousOwner: {$ref: "#/components/schemas/UserIdOrNobody"}
          cause: {enum: [RELEASED, REVOKED, LOGOUT, OFFLINE, REMOVED, MAX_HOLD]}
          note: {$ref: "#/components/schemas/Note"}
          expiresInMs: {type: integer, minimum: 1, description: "No session has the lock. It is kept for its owner for so long."}
          maxHoldSeconds: {type: integer, minimum: 1, description: "With SET. Absent: no limit."}
          maxHolders: {type: integer, minimum: 1, description: "The same."}
          revokedBy: {type: string, description: "With RELEASED and REVOKED: who revoked the lock."}
          reason: {type: string, description: "The same: why, if a reason was given."}
          mode: {const: shared, description: "The owners share the lock; `publisher` came or `previousOwner` left."}
          holderCount: {$ref: "#/components/schemas/Count"}
          holders: {type: array, maxItems: 100, items: {$ref: "#/components/schemas/Holder"}, description: "The first of them, if they changed."}
          seq: {$ref: "#/components/schemas/Seq"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: set
          summary: A lock has been made.
          payload: {event: lock, eventType: SET, channel: room, channelType: MESSAGE, lockName: seat-12, owner: "", ttl: 30,
            publisher: alice, seq: 1, timestamp: 1764100000000}
        - name: acquiredByAlice
          summary: It was free.
          payload: {event: lock, eventType: ACQUIRED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: alice,
            ttl: 30, fencingToken: 1806438400000000, publisher: alice, seq: 2, timestamp: 1764100000000}
        - name: sharedWithBob
          summary: He came to share the lock with Alice.
          payload: {event: lock, eventType: ACQUIRED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: alice, ttl: 30,
            fencingToken: 1806438400000001, publisher: bob, mode: shared, holderCount: 2, holders: [{userId: alice,
            since: 1764100000000, online: true, fencingToken: 1806438400000000, endsInMs: 60000}, {userId: bob, since: 1764100000000,
            online: true, fencingToken: 1806438400000001, endsInMs: 60000}], seq: 3, timestamp: 1764100000000}
        - name: releasedByAlice
          summary: She gave it back.
          payload: {event: lock, eventType: RELEASED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: "", ttl: 30,
            fencingToken: 1806438400000000, publisher: alice, previousOwner: alice, cause: RELEASED, seq: 3,
            timestamp: 1764100000000}
        - name: acquiredByBob
          summary: He was next.
          payload: {event: lock, eventType: ACQUIRED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: bob, ttl: 30,
            fencingToken: 1806438400000001, publisher: bob, previousOwner: alice, cause: RELEASED, seq: 4,
            timestamp: 1764100000000}
        - name: revokedFromBob
          summary: Alice took it away.
          payload: {event: lock, eventType: RELEASED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: "", ttl: 30,
            fencingToken: 1806438400000001, publisher: alice, previousOwner: bob, cause: REVOKED, revokedBy: alice, seq: 5,
            timestamp: 1764100000000}
        - name: lockRemoved
          summary: It was free.
          payload: {event: lock, eventType: REMOVED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: "", ttl: 30,
            publisher: alice, previousOwner: "", seq: 6, timestamp: 1764100000000}
        - name: releasedByLogout
          summary: Its owner logged out.
          payload: {event: lock, eventType: RELEASED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: "", ttl: 30,
            fencingToken: 1806438400000000, publisher: alice, previousOwner: alice, cause: LOGOUT, seq: 5,
            timestamp: 1764100000000}
        - name: keptForAlice
          summary: She logged out. Her next session has it at once.
          payload: {event: lock, eventType: RELEASED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: alice, ttl: 30,
            fencingToken: 1806438400000000, publisher: alice, previousOwner: alice, cause: LOGOUT, expiresInMs: 870000, seq: 3,
            timestamp: 1764100000000}
        - name: removedFromAlice
          summary: It was held.
          payload: {event: lock, eventType: REMOVED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: "", ttl: 30,
            fencingToken: 1806438400000000, publisher: bob, previousOwner: alice, cause: REMOVED, seq: 3,
            timestamp: 1764100000000}
        - name: expired
          summary: Its owner was offline for longer than the ttl.
          payload: {event: lock, eventType: EXPIRED, channel: room, channelType: MESSAGE, lockName: seat-12, owner: "", ttl: 1,
            fencingToken: 1806438400000000, publisher: "", previousOwner: alice, cause: OFFLINE, seq: 3, timestamp: 1764100000000}
    lockQueue:
      summary: >-
        Who waits for a lock has changed, an owner went or came back, or its note has changed; only for subscribers that asked `withQueue`, at most four times a second for each lock.
      payload:
        type: object
        required: [event, eventType, channel, channelType, lockName, holders, waiters, queue]
        properties:
          event: {const: lock}
          eventType: {const: QUEUE}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          holders: {type: array, maxItems: 20, items: {$ref: "#/components/schemas/Holder"}, description: The first owners.}
          waiters: {$ref: "#/components/schemas/Count"}
          queue: {type: array, maxItems: 20, items: {$ref: "#/components/schemas/Waiter"}, description: The first of them.}
      examples:
        - name: queue
          summary: One waits.
          payload: {event: lock, eventType: QUEUE, channel: room, channelType: MESSAGE, lockName: seat-12, holders: [{userId: alice,
            since: 1764100000000, online: true, fencingToken: 1806438400000000}], waiters: 1, queue: [{userId: bob, since: 1764100000000,
            online: true}]}
        - name: ownerIsAway
          summary: Its session has ended, and the lock is kept for the user.
          payload: {event: lock, eventType: QUEUE, channel: room, channelType: MESSAGE, lockName: seat-12, holders: [{userId: alice,
            since: 1764100000000, online: false, expiresInMs: 870000, fencingToken: 1806438400000000, note: paying}], waiters: 0, queue: []}
    storage:
      summary: The storage of a channel as it is; only for subscribers that asked `withStorage`.
      payload:
        type: object
        required: [event, eventType, channel, channelType, majorRevision, metadata, publisher, timestamp]
        properties:
          event: {const: storage}
          eventType: {enum: [SNAPSHOT, UPDATE]}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          majorRevision: {$ref: "#/components/schemas/Revision"}
          metadata: {$ref: "#/components/schemas/Items"}
          publisher: {$ref: "#/components/schemas/UserIdOrNobody"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: storageSnapshot
          summary: At the subscription.
          payload: {event: storage, eventType: SNAPSHOT, channel: room, channelType: MESSAGE, majorRevision: 0, metadata: {},
            publisher: "", timestamp: 1764100000000}
        - name: storageUpdate
          summary: After a write.
          payload: {event: storage, eventType: UPDATE, channel: room, channelType: MESSAGE, majorRevision: 1,
            metadata: {title: {value: Hamlet, revision: 1, updated: 1764100000000, authorUid: alice}, act: {value: "1",
            revision: 1, updated: 1764100000000, authorUid: alice}}, publisher: alice, timestamp: 1764100000000}
    lockLost:
      summary: >-
        The session has lost a lock other than by its own release; subscribed or not, and before anybody hears of the next owner.
      payload:
        type: object
        required: [event, type, channel, channelType, lockName, fencingToken, cause, timestamp]
        properties:
          event: {const: session}
          type: {const: LOCK_LOST}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          cause: {enum: [REVOKED, OFFLINE, REMOVED, LOGOUT, MAX_HOLD]}
          revokedBy: {type: string, description: "With REVOKED: a user, or the name that an operator gave."}
          reason: {type: string, description: "The same: why, if a reason was given."}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: lockLost
          summary: It was taken away.
          payload: {event: session, type: LOCK_LOST, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000001, cause: REVOKED, revokedBy: alice, timestamp: 1764100000000}
        - name: lockTakenOver
          summary: Another user has it now.
          payload: {event: session, type: LOCK_LOST, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000000, cause: REVOKED, revokedBy: bob, reason: it goes to print, timestamp: 1764100000000}
        - name: lockEnded
          summary: The longest time to hold it was over.
          payload: {event: session, type: LOCK_LOST, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000000, cause: MAX_HOLD, timestamp: 1764100000000}
        - name: lockLostWhileAway
          summary: First thing after the session is resumed.
          payload: {event: session, type: LOCK_LOST, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000000, cause: OFFLINE, timestamp: 1764100000000}
    lockEnding:
      summary: The longest time to hold a lock ends soon, or somebody takes it over.
      payload:
        type: object
        required: [event, type, channel, channelType, lockName, fencingToken, endsInMs, timestamp]
        properties:
          event: {const: session}
          type: {const: LOCK_ENDING}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          endsInMs: {type: integer, minimum: 1}
          revokedBy: {type: string, description: Who takes it over.}
          reason: {type: string, description: "Why, if that was said."}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: lockEnding
          summary: A second is left.
          payload: {event: session, type: LOCK_ENDING, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000000, endsInMs: 1000, timestamp: 1764100000000}
        - name: lockTakenOverSoon
          summary: Somebody takes the lock over.
          payload: {event: session, type: LOCK_ENDING, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000000, endsInMs: 20000, revokedBy: bob, reason: it goes to print, timestamp: 1764100000000}
    lockKept:
      summary: Nobody takes the lock over any more, or its longest time to hold has changed.
      payload:
        type: object
        required: [event, type, channel, channelType, lockName, fencingToken, timestamp]
        properties:
          event: {const: session}
          type: {const: LOCK_KEPT}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          endsInMs: {$ref: "#/components/schemas/EndsIn"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: takeOverGivenUp
          payload: {event: session, type: LOCK_KEPT, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000000, timestamp: 1764100000000}
    lockWanted:
      summary: Who waits for a lock; for an owner that asked `withWaiters`. At most four times a second.
      payload:
        type: object
        required: [event, type, channel, channelType, lockName, fencingToken, next, waiters, queue]
        properties:
          event: {const: session}
          type: {const: LOCK_WANTED}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          fencingToken: {$ref: "#/components/schemas/FencingToken"}
          next: {$ref: "#/components/schemas/UserIdOrNobody"}
          waiters: {$ref: "#/components/schemas/Count"}
          queue: {type: array, maxItems: 20, items: {$ref: "#/components/schemas/Waiter"}, description: The first of them.}
      examples:
        - name: lockWanted
          payload: {event: session, type: LOCK_WANTED, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000000, next: carol, waiters: 1, queue: [{userId: carol, since: 1764100000000, online: true}]}
        - name: lockAskedFor
          summary: The waiter says something.
          payload: {event: session, type: LOCK_WANTED, channel: room, channelType: MESSAGE, lockName: seat-12,
            fencingToken: 1806438400000000, next: carol, waiters: 1, queue: [{userId: carol, since: 1764100000000, online: true,
            message: "May I? Two minutes are enough."}]}
    deadlock:
      summary: A wait cannot end by itself, because the owner of the lock waits as well, in a circle.
      payload:
        type: object
        required: [event, type, channel, channelType, lockName, requestId, owner, timestamp]
        properties:
          event: {const: session}
          type: {const: DEADLOCK}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          requestId: {$ref: "#/components/schemas/RequestId"}
          owner: {$ref: "#/components/schemas/Name"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: deadlock
          payload: {event: session, type: DEADLOCK, channel: room, channelType: MESSAGE, lockName: seat-13, requestId: 3,
            owner: bob, timestamp: 1764100000000}
    nodes:
      summary: The nodes that clients can reach; after the login and when nodes come or go, if `http.publicUrl` is set.
      payload:
        type: object
        required: [event, type, nodes]
        properties:
          event: {const: session}
          type: {const: NODES}
          nodes:
            type: array
            description: The node of the connection is the last.
            items:
              type: object
              required: [node, url]
              properties:
                node: {type: string}
                url: {type: string}
      examples:
        - name: nodes
          payload: {event: session, type: NODES, nodes: [{node: node-1, url: "wss://node-1.example.com/rtm"}]}
    waiting:
      summary: The place of a waiter that asked `withPosition`; at once and when it changes, at most four times a second.
      payload:
        type: object
        required: [event, type, requestId, channel, channelType, lockName, position, waiters]
        properties:
          event: {const: session}
          type: {const: WAITING}
          requestId: {$ref: "#/components/schemas/RequestId"}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
          lockName: {$ref: "#/components/schemas/Name"}
          position: {type: integer, minimum: 1, description: 1 is next.}
          waiters: {type: integer, minimum: 1}
          expectedWaitMs: {type: integer, minimum: 1, description: "From how long the last owners held the lock. Absent when nobody knows."}
      examples:
        - name: waiting
          payload: {event: session, type: WAITING, requestId: 3, channel: room, channelType: MESSAGE, lockName: seat-12,
            position: 1, waiters: 1}
        - name: waitingForAnother
          payload: {event: session, type: WAITING, requestId: 4, channel: room, channelType: MESSAGE, lockName: seat-13,
            position: 1, waiters: 1}
    subscriptionEnded:
      summary: The token of a `renewToken` does not allow the subscription to this channel. No events follow.
      payload:
        type: object
        required: [event, type, channel, channelType]
        properties:
          event: {const: session}
          type: {const: SUBSCRIPTION_ENDED}
          channel: {$ref: "#/components/schemas/Name"}
          channelType: {$ref: "#/components/schemas/ChannelType"}
      examples:
        - name: subscriptionEnded
          payload: {event: session, type: SUBSCRIPTION_ENDED, channel: room, channelType: MESSAGE}
    tokenWillExpire:
      summary: >-
        Send `renewToken` now, or the connection is closed with 4401 when the token expires. Comes 30 s before; at once after a
        login that has less; halfway after a renewal that has less.
      payload:
        type: object
        required: [event, type, expiresAt, timestamp]
        properties:
          event: {const: session}
          type: {const: TOKEN_WILL_EXPIRE}
          expiresAt: {$ref: "#/components/schemas/UtcMillis"}
          timestamp: {$ref: "#/components/schemas/UtcMillis"}
      examples:
        - name: tokenWillExpire
          payload: {event: session, type: TOKEN_WILL_EXPIRE, expiresAt: 1764100025000, timestamp: 1764100000000}
    heartbeat:
      summary: Answer at once. Comes every `heartbeatMs`.
      payload:
        type: object
        required: [event, n, acked, quorum]
        properties:
          event: {const: heartbeat}
          n: {type: integer, minimum: 1}
          acked: {type: integer, minimum: 0, description: The highest n that the server has heard. In the last event before a
            close with 1001 the highest that it had heard when quorum was last true.}
          quorum: {type: boolean, description: "False when this node has lost the cluster: then acked proves nothing."}
          returnMs: {type: integer, minimum: 1, description: "Before a close with 1001, for how long the locks wait for the client at least."}
          held: {type: array, maxItems: 500, items: {$ref: "#/components/schemas/Grant"},
            description: "All grants of a session that asked `withHeld`. One that the client got earlier and that is missing has ended."}
      examples:
        - name: heartbeatWithHeld
          payload: {event: heartbeat, n: 1, acked: 0, quorum: true,
            held: [{channel: room, channelType: MESSAGE, lockName: seat-12, fencingToken: 1806438400000000}]}
        - name: lastHeartbeat
          payload: {event: heartbeat, n: 9, acked: 8, quorum: true, returnMs: 30000}
        - name: heartbeat
          payload: {event: heartbeat, n: 1, acked: 0, quorum: true}
        - name: heartbeatInDoubt
          summary: The shards do not vouch for the session; do not count on anything that was sent since.
          payload: {event: heartbeat, n: 7, acked: 6, quorum: false}
    closed:
      summary: "Not a frame: the code and the reason with which the server closes the connection."
      description: >-
        Two more come from RFC 6455: 1002 for bytes that are no WebSocket frames, and 1007 for text that is not UTF-8.
      payload:
        type: object
        required: [code]
        properties:
          code: {enum: [1000, 1001, 1003, 1009, 1013, 4400, 4401, 4403, 4408, 4409, 4429]}
          reason: {type: string, maxLength: 123}
      examples:
        - name: closedAfterLogout
          payload: {code: 1000, reason: done}
        - name: draining
          summary: Reconnect at once, to another node.
          payload: {code: 1001, reason: "this node is draining: reconnect now, to another node"}
        - name: binaryFrame
          payload: {code: 1003, reason: "frames are text"}
        - name: frameTooLarge
          payload: {code: 1009, reason: "the frame is larger than this server takes"}
        - name: overloaded
          summary: Reconnect later.
          payload: {code: 1013, reason: "overloaded: reconnect later"}
        - name: tooManyBadFrames
          payload: {code: 4400, reason: "too many frames that are no requests: mend the client"}
        - name: tokenRefused
          payload: {code: 4401, reason: "the token was refused or has expired: get a new one"}
        - name: originRefused
          summary: The page may not connect; trying again changes nothing.
          payload: {code: 4403, reason: "pages of this origin may not connect: see http.allowedOrigins"}
        - name: noLogin
          payload: {code: 4408, reason: "no login in time"}
        - name: takenOver
          summary: "Another connection has resumed the session: do not reconnect."
          payload: {code: 4409, reason: "the session has another connection now"}
        - name: rateLimitIgnored
          payload: {code: 4429, reason: "the rate limit was ignored for too long: reconnect later and send less"}
# What the test does. A name stands for a connection; `sends` and `gets` name examples from above, or a frame in full, which
# may be wrong on purpose; `asks` is a request that must succeed. In examples, times and what the node makes up stand for
# those of the run: where an example says the same token twice, the node must.
x-scenarios:
  taking turns:
    steps:
      - alice sends login
      - alice gets loggedIn
      - alice sends subscribe
      - alice gets subscribed
      - alice gets emptySnapshot
      - alice sends setLock
      - alice gets lockSet
      - alice gets set
      - alice sends setLockIfMissing
      - alice gets lockKept
      - alice sends acquire
      - alice gets acquired
      - alice gets acquiredByAlice
      - bob sends loginOfBob
      - bob gets bobLoggedIn
      - bob sends {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12"}
      - bob gets busy
      - bob sends acquireAndWait
      - bob gets waiting
      - alice sends getLock
      - alice gets locks
      - alice sends getTicket
      - alice gets ticket
      - alice sends release
      - alice gets released
      - alice gets releasedByAlice
      - bob gets acquiredAfterWaiting
      - alice gets acquiredByBob
      - alice sends revoke
      - alice gets revoked
      - alice gets revokedFromBob
      - bob gets lockLost
      - alice sends remove
      - alice gets removed
      - alice gets lockRemoved
      - alice sends {"id":10,"op":"releaseLock","channel":"room","lockName":"seat-99"}
      - alice gets noSuchLock
      - bob sends {"id":7,"op":"unsubscribe","channel":"room"}
      - bob gets unsubscribed
      - alice sends logout
      - alice gets loggedOut
      - alice is closed with closedAfterLogout

  waiting in vain:
    settings: {limits.waitersPerLock: 1, limits.acquirePerSecond: 0}
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends subscribeToAll
      - alice asks {"id":3,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true,"ttl":30}
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob sends acquireAndWait
      - alice gets queue
      - alice sends {"id":6,"op":"acquireLock","channel":"room","lockName":"seat-12"}
      - alice gets acquiredAgain
      - carol asks {"id":1,"op":"login","userId":"carol"}
      - carol sends {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - carol gets queueFull
      - bob sends {"id":14,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - bob gets alreadyWaiting
      - bob sends cancelAcquire
      - bob gets waitCancelled
      - bob gets cancelled
      - bob sends {"id":5,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true,"timeoutMs":1}
      - bob gets waitTimedOut
      - bob asks {"id":6,"op":"subscribe","channel":"room"}
      - bob gets snapshot
      - bob sends {"id":7,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - bob asks {"id":17,"op":"unsubscribe","channel":"room"}
      - bob gets waitUnsubscribed
      - bob sends {"id":13,"op":"releaseLock","channel":"room","lockName":"seat-12"}
      - bob gets notOwner
      - bob sends {"id":8,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - bob sends {"id":9,"op":"removeLock","channel":"room","lockName":"seat-12"}
      - bob gets waitRemoved
      - alice gets removedFromAlice

  a shared lock:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice asks {"id":2,"op":"setLock","channel":"room","lockName":"seat-12","ttl":30,"maxHolders":2,"maxHoldSeconds":60}
      - alice asks {"id":3,"op":"acquireLock","channel":"room","lockName":"seat-12","mode":"shared"}
      - alice asks {"id":4,"op":"subscribe","channel":"room"}
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","mode":"shared"}
      - alice gets sharedWithBob
      - bob asks {"id":3,"op":"acquireLock","channel":"room","lockName":"seat-13","mode":"shared","create":true,"maxHolders":2}
      - bob asks {"id":4,"op":"getLock","channel":"room","withQueue":true}
      - bob sends {"id":5,"op":"acquireLock","channel":"room","lockName":"seat-12"}
      - bob gets otherMode

  several locks at once:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends acquireList
      - alice gets listAcquired
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-14","create":true,"ttl":30}
      - bob sends {"id":5,"op":"acquireLock","channel":"room","lockNames":["seat-14","seat-13"]}
      - bob gets partlyOwned
      - alice sends releaseList
      - alice gets listReleased

  asking for the lock:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends acquireAndSeeWaiters
      - alice gets acquiredAndMade
      - carol asks {"id":1,"op":"login","userId":"carol"}
      - carol sends {"id":2,"op":"askForLock","channel":"room","lockName":"seat-12"}
      - carol gets notWaiting
      - carol sends {"id":3,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - alice gets lockWanted
      - carol sends askForLock
      - carol gets asked
      - alice gets lockAskedFor
      - alice sends releaseToCarol
      - alice gets releasedToCarol

  a lock that outlives its session:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends acquireAndKeep
      - alice gets acquiredAndKept
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"subscribe","channel":"room","withQueue":true}
      - alice asks {"id":3,"op":"logout"}
      - bob gets keptForAlice
      - bob gets ownerIsAway

  the longest time to hold:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true,"ttl":30,"maxHoldSeconds":1}
      - alice gets acquiredForASecond
      - alice gets lockEnding
      - alice gets lockEnded

  taking over:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true,"ttl":30}
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob sends takeOverWithNotice
      - alice gets lockTakenOverSoon
      - bob sends {"id":3,"op":"cancelAcquire","channel":"room","lockName":"seat-12"}
      - alice gets takeOverGivenUp
      - bob sends takeOver
      - alice gets lockTakenOver

  a wait that becomes a take-over:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true,"ttl":30}
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob sends {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - bob sends promoteWait
      - bob gets waitPromoted
      - alice gets lockTakenOverSoon
      - bob sends demoteWait
      - alice gets takeOverGivenUp

  a login that arrives late:
    settings: {session.heartbeatMs: 1000}
    steps:
      - alice sends login
      - alice gets loggedIn
      - alice asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true,"ttl":30}
      - alice-again sends loginSecondAttempt
      - alice-again gets heartbeatWithHeld
      - alice-late sends loginFirstAttempt
      - alice-late gets loginOutdated
      - alice-again sends ping
      - alice-again gets pong

  going and coming back:
    steps:
      - alice sends login
      - alice gets loggedIn
      - alice sends {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true,"ttl":30}
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-13","create":true,"ttl":30}
      - alice sends {"id":4,"op":"acquireLock","channel":"room","lockName":"seat-13","retry":true,"withPosition":true}
      - alice gets waitingForAnother
      - alice-again sends loginAgain
      - alice-again gets loggedInAgain
      - alice is closed with takenOver
      - bob sends {"id":3,"op":"subscribe","channel":"room"}
      - alice-again sends logout
      - alice-again gets loggedOut
      - bob gets releasedByLogout

  away for too long:
    settings: {lock.ttlMinSeconds: 1}
    steps:
      - alice sends login
      - alice gets loggedIn
      - alice asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true,"ttl":1}
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"subscribe","channel":"room"}
      - alice loses its connection
      - bob gets expired
      - alice connects
      - alice sends loginAgain
      - alice gets lockLostWhileAway

  waiting for each other:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true}
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-13","create":true}
      - alice sends {"id":3,"op":"acquireLock","channel":"room","lockName":"seat-13","retry":true}
      - bob sends {"id":3,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - alice gets deadlock

  signs of life:
    settings: {session.heartbeatMs: 200}
    steps:
      - alice sends loginOfSlowPage
      - alice gets loggedIn
      - alice gets heartbeat
      - alice sends heartbeatAnswer
      - alice sends heartbeatAnswerOfPage
      - alice sends ping
      - alice gets pong

  signs of doubt:
    settings: {session.heartbeatMs: 200}
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true}
      - alice gets heartbeat
      - the shards fall silent
      - alice gets heartbeatInDoubt

  storage under a lock:
    settings: {limits.metadataBytes: 100}
    steps:
      - alice sends login
      - alice sends subscribeToAll
      - alice gets storageSnapshot
      - alice sends acquireWhatIsMissing
      - alice gets acquiredAndMade
      - alice sends store
      - alice gets stored
      - alice gets storageUpdate
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob sends {"id":2,"op":"setChannelMetadata","channel":"room","data":[{"key":"title","value":"Othello"}],"lockName":"seat-12"}
      - bob gets guardFailed
      - alice sends update
      - alice gets updated
      - alice sends getMetadata
      - alice gets metadata
      - alice sends removeKey
      - alice gets keyRemoved
      - alice sends removeAllKeys
      - alice gets allKeysRemoved
      - alice sends {"id":9,"op":"setChannelMetadata","channel":"room","data":[{"key":"","value":"x"}]}
      - alice gets keyNotLegal
      - alice sends {"id":10,"op":"setChannelMetadata","channel":"room","data":[{"key":"a","value":"0123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789"}]}
      - alice gets storageTooLarge
      - alice sends {"id":11,"op":"setChannelMetadata","channel":"room","data":[{"key":"act","value":"1"},{"key":"act","value":"2"}]}
      - alice gets keyTwice
      - alice sends {"id":12,"op":"setChannelMetadata","channel":"room","data":[{"key":"act","value":"1","revision":7}]}
      - alice gets outdated
      - alice sends {"id":13,"op":"updateChannelMetadata","channel":"room","data":[{"key":"scene","value":"1"}]}
      - alice gets noSuchKey
      - alice sends releaseThisGrant

  a backend that writes for a user:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true,"ttl":30}
      - alice sends {"id":15,"op":"getTicket","channel":"room","lockName":"seat-12"}
      - alice gets ticket
      - backend asks {"id":1,"op":"login","userId":"backend"}
      - backend sends storeForAlice
      - backend gets storedForAlice
      - alice asks {"id":3,"op":"releaseLock","channel":"room","lockName":"seat-12"}
      - backend sends {"id":5,"op":"setChannelMetadata","channel":"room","data":[{"key":"title","value":"Othello"}],"ticket":"eyJ0eXAiOiJKV1QifQ.eyJzdWIiOiJhbGljZSJ9.c2lnbmF0dXJl"}
      - backend gets ticketOutdated

  tokens and rights:
    settings: {auth.mode: jwt, auth.hmacSecret: a-secret-that-is-long-enough-to-sign-with}
    tokens:
      alice.for-a-minute: {user: alice, seconds: 60, allow: ["room=subscribe,get,set,acquire,release"]}
      alice.for-another-minute: {user: alice, seconds: 60}
      alice.of-yesterday: {user: alice, seconds: -86400}
      alice.without-rights: {user: alice, seconds: 60, allow: ["attic=get"]}
      bob.for-a-moment: {user: bob, seconds: 20}
      carol.for-one-seat: {user: carol, seconds: 60, atMost: ["room=1"]}
    steps:
      - nobody sends login
      - nobody gets tokenMissing
      - nobody is closed with tokenRefused
      - alice sends loginWithToken
      - alice gets loggedIn
      - alice sends {"id":2,"op":"removeLock","channel":"room","lockName":"seat-12"}
      - alice gets notAllowed
      - alice sends {"id":3,"op":"getChannelMetadata","channel":"room"}
      - alice gets notAllowedInStorage
      - alice sends renewToken
      - alice gets renewed
      - alice sends {"id":6,"op":"renewToken","token":"alice.of-yesterday"}
      - alice gets tokenExpired
      - bob asks {"id":1,"op":"login","userId":"bob","token":"bob.for-a-moment"}
      - bob gets tokenWillExpire
      - bob asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true}
      - alice sends {"id":8,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - alice asks {"id":9,"op":"subscribe","channel":"room"}
      - alice asks {"id":10,"op":"renewToken","token":"alice.without-rights"}
      - alice gets subscriptionEnded
      - alice gets waitNotAllowedAnyMore
      - carol asks {"id":1,"op":"login","userId":"carol","token":"carol.for-one-seat"}
      - carol asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-13","create":true}
      - carol sends {"id":3,"op":"acquireLock","channel":"room","lockName":"seat-12"}
      - carol gets tooManyInChannel

  mistakes:
    steps:
      - alice sends {"id":1,"op":"ping"}
      - alice gets notLoggedIn
      - alice sends {"id":2,"op":"login","userId":"_alice"}
      - alice gets userIdNotLegal
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends {"id":2,"op":"login","userId":"alice"}
      - alice gets loggedInAlready
      - alice sends {"id":3,"op":"subscribe"}
      - alice gets channelNotLegal
      - alice sends {"id":4,"op":"subscribe","channel":"room","channelType":3}
      - alice gets channelTypeNotLegal
      - alice sends {"id":5,"op":"setLock","channel":"room","lockName":"a\tb"}
      - alice gets lockNameNotLegal
      - alice sends {"id":6,"op":"acquireLock","channel":"room","lockName":"seat-12","timeoutMs":0}
      - alice gets parameterNotLegal
      - alice sends {"id":7,"op":"lock"}
      - alice gets unknownOp
      - alice sends text hello
      - alice gets notJson
      - alice asks {"id":8,"op":"setLock","channel":"room","lockName":"seat-12"}
      - alice sends {"id":10,"op":"setLock","channel":"room","lockName":"seat-12"}
      - alice gets lockExists
      - alice sends unsubscribe
      - alice gets unsubscribed
      - alice sends binary
      - alice is closed with binaryFrame

  enough is enough:
    settings: {limits.locksPerChannel: 1, limits.channelsPerShard: 1, cluster.shards: 1, limits.subscriptionsPerSession: 1,
      limits.inFlightPerSession: 1}
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice asks {"id":2,"op":"setLock","channel":"room","lockName":"seat-12"}
      - alice sends {"id":3,"op":"setLock","channel":"room","lockName":"seat-13"}
      - alice gets tooManyLocks
      - alice sends {"id":4,"op":"setLock","channel":"attic","lockName":"seat-12"}
      - alice gets tooManyChannels
      - alice asks {"id":14,"op":"subscribe","channel":"room"}
      - alice sends {"id":5,"op":"subscribe","channel":"attic"}
      - alice gets tooManySubscriptions
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12"}
      - alice sends {"id":6,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true,"withPosition":true}
      - alice sends {"id":7,"op":"getLock","channel":"room"}
      - alice gets tooManyInFlight
      - alice sends 70000 bytes
      - alice is closed with frameTooLarge

  too much for one user:
    settings: {limits.locksPerUser: 1, limits.waitersPerUser: 0, cluster.shards: 1}
    steps:
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true}
      - bob sends {"id":8,"op":"acquireLock","channel":"room","lockName":"seat-13","create":true}
      - bob gets tooManyHeld
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends {"id":9,"op":"acquireLock","channel":"room","lockName":"seat-12","retry":true}
      - alice gets tooManyWaits

  too many bytes:
    settings: {limits.bytesPerSecond: 100}
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends {"id":2,"op":"ping","x":"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"}
      - alice sends {"id":3,"op":"ping"}
      - alice gets tooManyBytes

  too fast:
    settings: {limits.opsPerSecond: 1, limits.requestBurst: 0, limits.refusalsInARow: 1}
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice sends {"id":3,"op":"getLock","channel":"room"}
      - alice sends {"id":4,"op":"getLock","channel":"room"}
      - alice gets tooFast
      - alice sends 40 times {"id":5,"op":"getLock","channel":"room"}
      - alice is closed with rateLimitIgnored

  not let in:
    settings: {limits.connections: 1, limits.badFramesPerMinute: 1}
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - bob connects
      - bob is closed with overloaded
      - carol connects from https://elsewhere.example
      - carol is closed with originRefused
      - alice sends text hello
      - alice is closed with tooManyBadFrames

  too late:
    settings: {session.loginWithinMs: 100}
    steps:
      - alice connects
      - alice is closed with noLogin

  nodes that clients can reach:
    settings: {http.publicUrl: "wss://node-1.example.com/rtm"}
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - alice gets nodes

  a node that goes:
    settings: {cluster.shards: 1, data.dir: a temporary folder}
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - bob asks {"id":1,"op":"login","userId":"bob"}
      - bob asks {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12","create":true}
      - the node drains
      - alice gets lastHeartbeat
      - alice is closed with draining

  shards that do not answer:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - the shards fall silent
      - alice sends {"id":2,"op":"releaseLock","channel":"room","lockName":"seat-12"}
      - alice sends {"id":3,"op":"setChannelMetadata","channel":"room","data":[{"key":"title","value":"Hamlet"}]}
      - alice gets outcomeUnknown
      - alice gets storageOutcomeUnknown

  shards without a leader:
    steps:
      - alice asks {"id":1,"op":"login","userId":"alice"}
      - the shards lose their leaders
      - alice sends {"id":2,"op":"acquireLock","channel":"room","lockName":"seat-12"}
      - alice sends {"id":3,"op":"setChannelMetadata","channel":"room","data":[{"key":"title","value":"Hamlet"}]}
      - alice gets unavailable
      - alice gets storageUnavailable
