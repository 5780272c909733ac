name: JDK and Maven
description: Installs the JDK and the Maven that the build requires. Any older Maven must be there to fetch it.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - run: |
        cd "$RUNNER_TEMP"
        archive=apache-maven-$VERSION-bin.tar.gz
        mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -DoutputDirectory=. \
          "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin"
        [ "$(openssl dgst -sha256 -r "$archive" | cut -d ' ' -f 1)" = "$SHA256" ]
        tar -xzf "$archive"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
      shell: bash
      env:
        VERSION: 3.10.3
        SHA256: b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1
