<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
  "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Rules for texts of every kind: the formatter sees Java only. -->
<module name="Checker">
  <module name="LineLength">
    <property name="max" value="120" />
    <!-- A row of a Markdown table cannot be wrapped. -->
    <property name="ignorePattern" value="^\s*\|.*\|$" />
  </module>
  <!-- Words that a reader has to guess. Add one when it is no longer used anywhere. -->
  <module name="RegexpSingleline">
    <property name="format" value="(?i)\bfail-over" />
    <property name="message" value="write 'failover', as docs/reference/glossary.md does" />
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="(?i)pardon|\b(dice|condemn|untold|who(m)?ever|roster|lender|mischief)" />
    <property name="message" value="use the word of docs/reference/glossary.md, or of etcd and Kafka" />
  </module>
</module>
