<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS,UTC} %level %logger{0} %message%n%exception{3}</pattern>
    </encoder>
  </appender>
  <logger name="io.mandate" level="INFO" />
  <root level="WARN">
    <appender-ref ref="out" />
  </root>
</configuration>
