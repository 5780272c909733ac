<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- It warns of each lost connection, and tests lose hundreds. -->
  <logger name="com.datastax.oss.driver" level="ERROR" />
  <root level="WARN">
    <appender-ref ref="CONSOLE" />
  </root>
</configuration>
