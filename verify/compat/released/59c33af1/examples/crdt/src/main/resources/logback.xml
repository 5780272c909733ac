<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- At INFO, Mandate's nodes tell how they see the partition. -->
  <root level="ERROR">
    <appender-ref ref="CONSOLE" />
  </root>
</configuration>
