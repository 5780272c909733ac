package io.mandate.verify.api;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** The parts of Mandate that programs depend on. Each has one file in the baseline of a release. */
public enum Surface {
    JAVA("Put it back, mark it @Deprecated, and add the new form beside it. Give a new method of an interface a body."),
    MODULES("Keep the artifact, the name of its module and its exports. A class that moves leaves a forward behind."),
    PROTOBUF("Restore the message or field with its name, number and type, and add a new field beside it."),
    COMMANDS("Keep the old name as a second name or a hidden option, and give a new option a default."),
    PROPERTIES("Keep the property with its type and default, deprecate it, and add the new one beside it."),
    METERS("Publish the meter under its old name, type and labels too: dashboards and alerts select by them."),
    ROUTES("Serve the old path or method too, by the same handler as the new one.");

    private final String remedy;

    Surface(String remedy) {
        this.remedy = remedy;
    }

    String remedy() {
        return remedy;
    }

    Path fileIn(Path baseline) {
        return baseline.resolve(name().toLowerCase(Locale.ROOT) + ".txt");
    }

    /** @param scratch an empty directory, for the data of nodes */
    Offers of(Build build, Path scratch) throws Exception {
        return switch (this) {
            case JAVA -> JavaApi.of(build);
            case MODULES -> Modules.of(build);
            case PROTOBUF -> Messages.of(build);
            case COMMANDS -> CommandLines.of(build);
            case PROPERTIES -> SpringProperties.of(build);
            case METERS -> Meters.of(scratch);
            case ROUTES -> Routes.of(build, scratch);
        };
    }

    /** Writes the baseline of the build on the class path. Arguments: its directory, and an empty one for scratch. */
    public static void main(String[] arguments) throws Exception {
        Path baseline = Files.createDirectories(Path.of(arguments[0]));
        Build build = Build.onClassPath();
        for (Surface surface : values()) {
            Path scratch = Files.createDirectory(Path.of(arguments[1], surface.name()));
            Files.writeString(
                    surface.fileIn(baseline), surface.of(build, scratch).text());
        }
    }
}
