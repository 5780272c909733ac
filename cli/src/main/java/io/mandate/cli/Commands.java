package io.mandate.cli;

import io.mandate.cli.auth.AuthCommand;
import io.mandate.cli.auth.RoleCommand;
import io.mandate.cli.auth.UserCommand;
import io.mandate.cli.backup.CopyCommand;
import io.mandate.cli.backup.SnapshotCommand;
import io.mandate.cli.cluster.MemberCommand;
import io.mandate.cli.cluster.StatusCommand;
import io.mandate.cli.demo.DemoCandidateCommand;
import io.mandate.cli.demo.DemoCommand;
import io.mandate.cli.demo.DemoMemberCommand;
import io.mandate.cli.election.ConsoleCommand;
import io.mandate.cli.election.DrainCommand;
import io.mandate.cli.election.ElectCommand;
import io.mandate.cli.election.HistoryCommand;
import io.mandate.cli.election.JobsCommand;
import io.mandate.cli.election.LeaderCommand;
import io.mandate.cli.election.LockCommand;
import io.mandate.cli.election.MoveCommand;
import io.mandate.cli.election.PartitionsCommand;
import io.mandate.cli.election.ReleaseCommand;
import io.mandate.cli.election.RunCommand;
import io.mandate.cli.election.StoreCommand;
import io.mandate.cli.guard.GuardCommand;
import io.mandate.cli.kv.CasCommand;
import io.mandate.cli.kv.DeleteCommand;
import io.mandate.cli.kv.GetCommand;
import io.mandate.cli.kv.LeaseCommand;
import io.mandate.cli.kv.PutCommand;
import io.mandate.cli.kv.WatchCommand;
import io.mandate.cli.node.DevCommand;
import io.mandate.cli.node.PrepareCommand;
import io.mandate.cli.node.ServerCommand;
import io.mandate.cli.top.TopCommand;
import java.lang.reflect.Method;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Registers the subcommands with picocli. picocli needs some milliseconds to read the annotations of each, so only the
 * subcommand that the arguments name is registered; the classes of the others are not even loaded.
 */
final class Commands {
    /** The names of all subcommands, in the order in which the help lists them. */
    private static final List<String> NAMES = List.of(
            "demo",
            "demo-candidate",
            "demo-member",
            "dev",
            "server",
            "prepare",
            "run",
            "release-when-gone",
            "guard",
            "elect",
            "lock",
            "leader",
            "history",
            "jobs",
            "partitions",
            "console",
            "drain",
            "move",
            "store",
            "get",
            "put",
            "del",
            "cas",
            "watch",
            "lease",
            "member",
            "status",
            "top",
            "auth",
            "user",
            "role",
            "snapshot",
            "copy",
            "completion",
            "help",
            "rehearse");

    private Commands() {}

    /**
     * Adds the subcommand that the arguments name. Adds all subcommands if the arguments name none, or name
     * {@code help} or {@code completion}, which describe the others. {@code --version} alone needs none.
     */
    static void addTo(CommandLine root, String... arguments) {
        String first = arguments.length > 0 ? arguments[0] : "";
        if (NAMES.contains(first) && !List.of("completion", "help").contains(first)) {
            root.addSubcommand(command(first, arguments.length > 1 ? arguments[1] : ""));
        } else if (arguments.length != 1 || !first.equals("--version")) {
            NAMES.forEach(name -> root.addSubcommand(command(name, "")));
        }
    }

    /**
     * Builds the named subcommand. If it has {@code addMethodSubcommands = false}, its own subcommands are added here:
     * only the one that the argument {@code next} names, or all if that names none.
     */
    private static CommandLine command(String name, String next) {
        Class<?> type = typeOf(name);
        CommandLine command = new CommandLine(type);
        if (!command.getCommandSpec().isAddMethodSubcommands()) {
            List<Method> all = CommandLine.getCommandMethods(type, null);
            List<Method> named = all.stream()
                    .filter(method -> method.getAnnotation(Command.class).name().equals(next))
                    .toList();
            (named.isEmpty() ? all : named).forEach(command::addSubcommand);
        }
        return command;
    }

    private static Class<?> typeOf(String name) {
        return switch (name) {
            case "demo" -> DemoCommand.class;
            case "demo-candidate" -> DemoCandidateCommand.class;
            case "demo-member" -> DemoMemberCommand.class;
            case "dev" -> DevCommand.class;
            case "server" -> ServerCommand.class;
            case "prepare" -> PrepareCommand.class;
            case "run" -> RunCommand.class;
            case "release-when-gone" -> ReleaseCommand.class;
            case "guard" -> GuardCommand.class;
            case "elect" -> ElectCommand.class;
            case "lock" -> LockCommand.class;
            case "leader" -> LeaderCommand.class;
            case "history" -> HistoryCommand.class;
            case "jobs" -> JobsCommand.class;
            case "partitions" -> PartitionsCommand.class;
            case "console" -> ConsoleCommand.class;
            case "drain" -> DrainCommand.class;
            case "move" -> MoveCommand.class;
            case "store" -> StoreCommand.class;
            case "get" -> GetCommand.class;
            case "put" -> PutCommand.class;
            case "del" -> DeleteCommand.class;
            case "cas" -> CasCommand.class;
            case "watch" -> WatchCommand.class;
            case "lease" -> LeaseCommand.class;
            case "member" -> MemberCommand.class;
            case "status" -> StatusCommand.class;
            case "top" -> TopCommand.class;
            case "auth" -> AuthCommand.class;
            case "user" -> UserCommand.class;
            case "role" -> RoleCommand.class;
            case "snapshot" -> SnapshotCommand.class;
            case "copy" -> CopyCommand.class;
            case "completion" -> CompletionCommand.class;
            case "help" -> HelpCommand.class;
            case "rehearse" -> RehearseCommand.class;
            default -> throw new AssertionError(name);
        };
    }
}
