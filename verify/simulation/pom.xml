<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
  xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mandate</groupId>
    <artifactId>mandate-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mandate-verify-simulation</artifactId>
  <name>Mandate :: verify :: simulation</name>
  <description>Deterministic simulations of the library, of Raft and of a whole store. Not published.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.mandate</groupId>
      <artifactId>mandate-election</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mandate</groupId>
      <artifactId>mandate-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mandate</groupId>
      <artifactId>mandate-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mandate</groupId>
      <artifactId>mandate-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mandate</groupId>
      <artifactId>mandate-verify-history</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <version>${lincheck.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- A database in the thread that asks it. -->
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
