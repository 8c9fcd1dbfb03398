<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20}: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.vertx.ext.web.RoutingContext" level="OFF"/>
  <!-- The test client's word for connections that a test makes fail. -->
  <logger name="io.vertx.core.http.impl" level="ERROR"/>
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF"/>
  <!-- A node that a test stops may still be sent to. -->
  <logger name="io.vertx.core.eventbus" level="ERROR"/>
  <!-- The others' word for a member that a test stops. -->
  <logger name="com.hazelcast" level="ERROR"/>
  <!-- The simulation makes trouble all the time. -->
  <logger name="io.rtmlocks.shard.raft.ReplicaSupervisor" level="ERROR"/>
  <!-- Tests damage what is on disk. -->
  <logger name="io.rtmlocks.shard.raft.ReplicaStorage" level="OFF"/>
  <appender name="CONSENSUS_FAILURES" class="io.rtmlocks.sim.invariant.ConsensusFailures"/>
  <logger name="io.microraft" level="ERROR" additivity="false">
    <appender-ref ref="CONSENSUS_FAILURES"/>
  </logger>
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
