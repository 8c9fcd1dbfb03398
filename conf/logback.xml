<?xml version="1.0" encoding="UTF-8"?>
<!-- Logs go to standard error. Standard output is for the results of commands. A node puts a queue in front of every appender.
     Up to 4,096 lines wait there. Before it exits, a node waits up to two seconds for its last lines to be read. -->
<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <!-- Writes text or JSON, as log.format says, and escapes line breaks in messages and values. -->
    <encoder class="io.rtmlocks.telemetry.LogLines"/>
    <!-- Hides only "Promise already completed", which Vert.x logs for each message to a failed node. -->
    <filter class="io.rtmlocks.telemetry.FalseAlarms"/>
  </appender>

  <!-- The setting log.level overrides this level. -->
  <logger name="io.rtmlocks" level="INFO"/>

  <!-- At INFO, the libraries would log their own startup. -->
  <logger name="io.vertx" level="WARN"/>
  <logger name="io.netty" level="WARN"/>

  <!-- On macOS, this one warns that it uses /etc/resolv.conf for lack of a native library. -->
  <logger name="io.netty.resolver.dns.DnsServerAddressStreamProviders" level="ERROR"/>

  <!-- This one logs malformed requests, which any client can send at any rate. They are answered with 400. -->
  <logger name="io.vertx.ext.web.RoutingContext" level="OFF"/>

  <!-- These log broken connections. Metrics already count those of clients, and the node-left event reports those of nodes. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF"/>
  <logger name="io.vertx.core.http.impl.HttpClientConnection" level="OFF"/>
  <logger name="io.vertx.core.eventbus.impl.clustered" level="ERROR"/>

  <!-- These warn about members and replicas, for which the node has its own log events and metrics. -->
  <logger name="com.hazelcast" level="ERROR"/>
  <logger name="io.vertx.spi.cluster.hazelcast" level="ERROR"/>
  <logger name="io.microraft" level="ERROR"/>

  <!-- This one reports an error if a transfer of leadership has ended before its next step, as when all nodes stop together. -->
  <logger name="io.microraft.impl.task.TransferLeadershipTask" level="OFF"/>

  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
