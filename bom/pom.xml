<?xml version="1.0" encoding="UTF-8"?>
<!-- To be imported: the versions of Mandate's artifacts. It is the parent of the root POM, so that what is published is
  listed and described once, and an import brings nothing else. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
  xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
  child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.mandate</groupId>
  <artifactId>mandate-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Mandate :: BOM</name>
  <description>The versions of Mandate's artifacts that belong together.</description>

  <!-- A placeholder: a release needs the public address of the project (docs/decisions/011). -->
  <url>https://mandate.example</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Mandate authors</name>
      <url>https://mandate.example</url>
    </developer>
  </developers>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>https://mandate.example</url>
    <connection>scm:git:https://mandate.example.git</connection>
  </scm>

  <properties>
    <gpg.plugin.version>3.2.8</gpg.plugin.version>
    <spotless.plugin.version>3.11.0</spotless.plugin.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-election</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-aws</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-azure-blob</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-cassandra</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-consul</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-dynamodb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-kubernetes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-s3</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-store-zookeeper</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-etcd-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-keyspace</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mandate</groupId>
        <artifactId>mandate-tls</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- For "mvn spotless:apply": Maven looks for that name in the first project of a build, which is this one. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.plugin.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- Signs what is published, with the key that -Dgpg.keyname names. -->
    <profile>
      <id>sign</id>
      <activation>
        <property>
          <name>gpg.keyname</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>${gpg.plugin.version}</version>
            <executions>
              <execution>
                <id>sign</id>
                <phase>verify</phase>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
