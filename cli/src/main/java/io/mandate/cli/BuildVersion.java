package io.mandate.cli;

import picocli.CommandLine;
import picocli.CommandLine.IVersionProvider;

/** The version of this build, from the jar's manifest, and the version of the JVM. */
final class BuildVersion implements IVersionProvider {
    /** Makes {@code --version} print this version in a command and in all its subcommands. */
    static void giveTo(CommandLine command) {
        command.getCommandSpec().versionProvider(new BuildVersion());
        command.getSubcommands().values().forEach(BuildVersion::giveTo);
    }

    @Override
    public String[] getVersion() {
        String version = BuildVersion.class.getPackage().getImplementationVersion();
        return new String[] {
            "mandate " + (version == null ? "(not packaged)" : version), "JVM " + Runtime.version(),
        };
    }
}
