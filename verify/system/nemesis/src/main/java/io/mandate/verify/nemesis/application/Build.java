package io.mandate.verify.nemesis.application;

import io.mandate.verify.process.ReleasedBuild;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The jars of the library that an instance runs on. The instance's own code is always that of the present build. */
enum Build {
    PRESENT,
    /** The release from which the scenarios upgrade. */
    RELEASED,
    /** A library with faults that the scenarios must find. It has no step that moves an election. */
    FAULTY;

    /** Ends the name of a run in which all instances have the faulty library. */
    static final String SUFFIX = "-faulty";

    static Build ofRun(String name) {
        return name.endsWith(SUFFIX) ? FAULTY : PRESENT;
    }

    String classPath() {
        String own = System.getProperty("java.class.path");
        if (this == PRESENT) {
            return own;
        }
        Path jars = (this == FAULTY ? ReleasedBuild.faulty("771cf597") : ReleasedBuild.find()).jars();
        Stream<String> rest = Stream.of(own.split(File.pathSeparator, -1))
                .filter(entry -> !entry.matches(".*/mandate-(election|store)-[^/]*"));
        return Stream.concat(Stream.of(jars + "/*"), rest).collect(Collectors.joining(File.pathSeparator));
    }
}
