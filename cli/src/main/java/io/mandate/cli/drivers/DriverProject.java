package io.mandate.cli.drivers;

import io.mandate.cli.connect.Driver;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A Maven project that copies a driver, and what it needs beyond the distribution's libraries, into a directory. */
final class DriverProject {
    static final String NAME = "mandate-drivers";

    /** The directory into which Maven copies the jars, relative to the project's directory. */
    static final String JARS = "jars";

    /**
     * A set of libraries that must all have one version, even if some are in the distribution and others are fetched.
     * The distribution's version of the artifact {@code member} decides.
     */
    private record Family(String member, String group, String bom) {}

    private static final List<Family> FAMILIES = List.of(
            new Family("netty-common", "io.netty", "netty-bom"),
            new Family("grpc-api", "io.grpc", "grpc-bom"),
            new Family("protobuf-java", "com.google.protobuf", "protobuf-bom"));

    /** An artifact name that several groups use, so it is fetched even if the distribution has a jar of that name. */
    private static final String AMBIGUOUS = "annotations";

    /** The template of the POM. It strips the version from the jars' names, so that a later fetch replaces them. */
    private static final String POM = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>io.mandate.local</groupId>
              <artifactId>%s</artifactId>
              <version>1</version>
              <packaging>pom</packaging>
              <modules>%s</modules>
              <dependencyManagement><dependencies>%s</dependencies></dependencyManagement>
              <dependencies>%s</dependencies>
              <build><plugins><plugin>
                <artifactId>maven-dependency-plugin</artifactId>
                <version>3.11.0</version>
                <executions><execution>
                  <phase>package</phase>
                  <goals><goal>copy-dependencies</goal></goals>
                  <configuration>
                    <outputDirectory>%s</outputDirectory>
                    <includeScope>runtime</includeScope>
                    <excludeArtifactIds>%s</excludeArtifactIds>
                    <prependGroupId>true</prependGroupId>
                    <stripVersion>true</stripVersion>
                  </configuration>
                </execution></executions>
              </plugin></plugins></build>
            </project>
            """;

    private DriverProject() {}

    /**
     * Returns the text of the project's {@code pom.xml}.
     *
     * @param libraries the versions of the distribution's libraries, by artifact name
     * @param inClone whether the project lies two directories below a clone of Mandate, whose modules provide the
     *     adapter
     */
    static String pom(Driver driver, Map<String, String> libraries, boolean inClone) {
        String boms = FAMILIES.stream()
                .filter(family -> libraries.containsKey(family.member))
                .map(family -> dependency(
                        family.group + ":" + family.bom + ":" + libraries.get(family.member),
                        "<type>pom</type><scope>import</scope>"))
                .collect(Collectors.joining());
        return POM.formatted(
                NAME,
                inClone ? "<module>../..</module>" : "",
                boms,
                dependency(driver.artifact() + (driver.isAdapter() ? ":" + libraries.get("mandate-cli") : ""), ""),
                JARS,
                libraries.keySet().stream()
                        .filter(name -> !name.equals(AMBIGUOUS))
                        .collect(Collectors.joining(",")));
    }

    private static String dependency(String coordinates, String more) {
        String[] parts = coordinates.split(":", 3);
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>%s</dependency>"
                .formatted(parts[0], parts[1], parts[2], more);
    }
}
