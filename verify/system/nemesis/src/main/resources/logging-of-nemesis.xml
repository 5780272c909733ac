<configuration>
  <!-- The clients lose connections all the time. What matters is in each scenario's journal. -->
  <root level="OFF" />
</configuration>
