package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The site's overview of the Javadoc groups the public types by their marks, and omits a type that has none. */
class PublicTypesTest {
    private static final String SOURCES = "/src/main/java/";
    private static final String FOR_JOBS = "For applications with jobs.";
    private static final List<String> MARKS = List.of(FOR_JOBS, "For applications.", "For integrations.");

    /** A newcomer can still read a list of this length. */
    private static final int FOR_JOBS_MAX = 40;

    private static final Pattern MARK = Pattern.compile("@apiNote (.*\\.)");
    private static final Pattern PUBLIC_TYPE = Pattern.compile("(?m)^public ");
    private static final Pattern WITHOUT_API = Pattern.compile("<(maven.deploy.skip|api.unstable)>true");
    private static final Pattern HIDDEN_PACKAGE = Pattern.compile("\\.(internal|boot\\.(autoconfigure|console))\\b");

    private static final List<String> PUBLIC_TYPES = Project.FILES.stream()
            .filter(file -> file.matches("(common|library|server)/.*" + SOURCES + ".*/\\w+\\.java"))
            .filter(PublicTypesTest::isInPublicPackage)
            .filter(file -> PUBLIC_TYPE.matcher(Project.read(file)).find())
            .toList();

    @Test
    void eachPublicTypeSaysWhomItIsFor() {
        assertThat(PUBLIC_TYPES)
                .map(file -> file.substring(file.lastIndexOf('/') + 1))
                .contains("Election.java", "GuardedJob.java", "KafkaGuard.java", "Node.java");
        assertThat(PUBLIC_TYPES)
                .filteredOn(file -> !MARKS.contains(markOf(file)))
                .as("public types whose @apiNote is none of %s", MARKS)
                .isEmpty();
    }

    @Test
    void anApplicationWithJobsNeedsFewTypes() {
        assertThat(PUBLIC_TYPES)
                .filteredOn(file -> markOf(file).equals(FOR_JOBS))
                .hasSizeBetween(1, FOR_JOBS_MAX);
    }

    @Test
    void noModuleExportsAnInternalPackageToAll() {
        assertThat(PUBLIC_TYPES).filteredOn(file -> file.contains("/internal/")).isEmpty();
    }

    /** The rule of docs/site/lib/javadoc.js. */
    private static boolean isInPublicPackage(String file) {
        String module = file.substring(0, file.indexOf(SOURCES));
        String name = file.substring((module + SOURCES).length(), file.lastIndexOf('/'))
                .replace('/', '.');
        if (module.equals("server/node")) {
            return name.equals("io.mandate.server");
        }
        if (WITHOUT_API.matcher(Project.read(module + "/pom.xml")).find()) {
            return false;
        }
        String descriptor = module + SOURCES + "module-info.java";
        return Project.FILES.contains(descriptor)
                ? Project.read(descriptor).contains("exports " + name + ";")
                : !HIDDEN_PACKAGE.matcher(name).find();
    }

    private static String markOf(String file) {
        return MARK.matcher(Project.read(file))
                .results()
                .map(mark -> mark.group(1))
                .findFirst()
                .orElse("");
    }
}
