package io.mandate.cli.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.cli.connect.Driver;
import io.mandate.cli.exit.FetchException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A script stands in for Maven, so that nothing is downloaded. */
@Tag("integration")
@Timeout(60)
class DriverFetchTest {
    private static final Path ROOT = Path.of("..");
    private static final String FETCHES = "mkdir jars && cp pom.xml jars/pom.jar && echo \"$*\" >jars/arguments.jar";

    @TempDir
    private Path directory;

    private Path drivers() {
        return directory.resolve("drivers");
    }

    private DriverFetch fetch(String home, String script) throws IOException {
        Path lib = Files.createDirectories(directory.resolve(home).resolve("lib"));
        for (String jar : List.of("mandate-cli-1.2-SNAPSHOT", "netty-common-4.2.1.Final", "annotations-4.1")) {
            Files.writeString(lib.resolve(jar + ".jar"), "");
        }
        Path maven = Files.writeString(directory.resolve("mvn"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwx------"));
        return new DriverFetch(new Installation(directory.resolve(home), drivers()), maven.toString());
    }

    @Test
    void anAdapterHasTheVersionsOfTheDistributionAndReplacesItsEarlierJars() throws Exception {
        Files.writeString(Files.createDirectories(drivers()).resolve("pom.jar"), "earlier");

        assertThat(fetch("opt", FETCHES).fetch(Driver.S3)).isEqualTo(2);

        assertThat(Files.readString(drivers().resolve("pom.jar")))
                .contains("mandate-store-s3</artifactId><version>1.2-SNAPSHOT<")
                .contains("netty-bom</artifactId><version>4.2.1.Final<")
                .contains("<excludeArtifactIds>mandate-cli,netty-common<")
                .doesNotContain("<module>");
    }

    @Test
    void inACloneTheAdapterIsBuilt() throws Exception {
        Files.createFile(
                Files.createDirectories(directory.resolve("library/stores/s3")).resolve("pom.xml"));

        fetch("cli/target/mandate-1/mandate-1", FETCHES).fetch(Driver.S3);

        assertThat(Files.readString(drivers().resolve("pom.jar"))).contains("<module>../..</module>");
        assertThat(Files.readString(drivers().resolve("arguments.jar"))).contains("-pl :mandate-drivers -am");
        assertThat(directory.resolve("target")).isEmptyDirectory();
    }

    @Test
    void aFailureOfMavenInstallsNothing() throws IOException {
        DriverFetch failing = fetch("opt", FETCHES + "; exit 1");

        assertThatThrownBy(() -> failing.fetch(Driver.S3))
                .isInstanceOf(FetchException.class)
                .hasMessageContainingAll("mandate-store-s3", "mvn -Pquick install");
        assertThat(drivers()).isEmptyDirectory();
    }

    @Test
    void mavenIsToldToPrintNoColourCodes() throws Exception {
        fetch("opt", "mkdir jars && echo \"$* $MAVEN_OPTS\" >jars/options.jar").fetch(Driver.H2);

        assertThat(Files.readString(drivers().resolve("options.jar"))).contains(" -B ", "-Djansi.noreset=true");
    }

    @Test
    void aMissingMavenIsNamed() throws IOException {
        DriverFetch without = new DriverFetch(
                fetch("opt", "").installation(), directory.resolve("none").toString());

        assertThatThrownBy(() -> without.fetch(Driver.H2)).hasMessageContaining("install Maven");
    }

    @ParameterizedTest
    @EnumSource
    void eachDriverIsInTheManualAndEachAdapterInThisClone(Driver driver) throws IOException {
        assertThat(Files.readString(ROOT.resolve("docs/reference/cli.md"))).contains("`" + driver.argument() + "`");
        if (driver.isAdapter()) {
            assertThat(Files.readString(ROOT.resolve("library/stores/" + driver.argument() + "/pom.xml")))
                    .contains("<artifactId>" + driver.artifact().split(":", -1)[1] + "<");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "MARIADB", "MYSQL"})
    void aJdbcDriverHasTheVersionThatTheAdapterIsTestedWith(Driver driver) throws IOException {
        assertThat(Files.readString(ROOT.resolve("pom.xml")))
                .as("give %s the version of the root POM", driver)
                .contains(".version>" + driver.artifact().split(":", -1)[2] + "<");
    }
}
