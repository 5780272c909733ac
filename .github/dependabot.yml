version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # One change for what is released together.
      grpc-and-protobuf:
        patterns: ["io.grpc:*", "com.google.protobuf:*"]
      netty:
        patterns: ["io.netty:*"]
    ignore:
      # The generators, and the runtime of their code, set the minimum for applications. Our own runtime follows
      # protobuf-java-util, which shares its property.
      - dependency-name: com.google.protobuf:protoc
      - dependency-name: com.google.protobuf:protobuf-java
      - dependency-name: io.grpc:protoc-gen-grpc-java
      # Two lines of Spring Boot are tested, each with its own Logback. Move the newest line by hand.
      - dependency-name: org.springframework.boot:*
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: ch.qos.logback:*
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # Three adapters keep the line of Netty that their clients bring, and ZooKeeper 3.10 brings none.
      - dependency-name: io.netty:*
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: org.apache.zookeeper:*
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
  - package-ecosystem: npm
    directory: /docs/site
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directories: ["/", "/.github/actions/*"]
    schedule:
      interval: weekly
