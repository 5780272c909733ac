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
      # The last one that runs on JDK 17.
      - dependency-name: com.google.errorprone:error_prone_core
  - package-ecosystem: npm
    directory: /docs/site
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directories: ["/", "/.github/actions/*"]
    schedule:
      interval: weekly
