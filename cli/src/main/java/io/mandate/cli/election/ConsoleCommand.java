package io.mandate.cli.election;

import io.mandate.cli.console.ConsoleServer;
import io.mandate.cli.console.RequestRules;
import io.mandate.cli.environment.Variables;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.console.store.StoreConsole;
import io.mandate.election.internal.shared.integration.SecretFile;
import io.mandate.election.store.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate console}. */
@Command(
        name = "console",
        description = "Serve a web page with the elections, partitions and jobs of any store.",
        footer = {
            "",
            "It only reads, and only while a page is open. Actions, and addresses or hosts",
            "other than loopback, need a token, in --token-file or MANDATE_CONSOLE_TOKEN.",
            "",
            "For instance:  mandate console --store jdbc:postgresql://localhost/shop"
        },
        mixinStandardHelpOptions = true)
public final class ConsoleCommand implements Callable<Integer> {
    private static final String TOKEN_VARIABLE = "MANDATE_CONSOLE_TOKEN";
    private static final Pattern ADDRESS = Pattern.compile("(\\[[^]]+]|[^:/]+):(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ElectionStoreOptions store;

    @Parameters(
            paramLabel = "NAME",
            description = "Show only these elections and workloads. Needed unless the store is a database with SQL,"
                    + " etcd or Mandate.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:2390",
            description = "Where to serve the page (${DEFAULT-VALUE}). Port 0 is any free one.")
    private String listen;

    @Option(names = "--allow-actions", description = "Let the page run, pause and resume jobs.")
    private boolean allowsActions;

    @Option(
            names = "--allow-host",
            paramLabel = "HOST",
            description = "Also answer requests for this host name, as those of a proxy. Can be repeated.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--token-file", paramLabel = "FILE", description = "A file with the token that the page asks for.")
    private @Nullable Path tokenFile;

    /** Serves until the process ends, or the thread is interrupted. */
    @Override
    public Integer call() {
        Matcher parts = ADDRESS.matcher(listen);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > PORT_MAX) {
            throw new SettingException("--listen " + listen + ": write HOST:PORT, with a port up to " + PORT_MAX);
        }
        String host = parts.group(1);
        InetSocketAddress address = new InetSocketAddress(host, Integer.parseInt(parts.group(2)));
        if (address.isUnresolved()) {
            throw new SettingException("--listen " + listen + ": the host is unknown; name an address of this machine");
        }
        if (names.size() > StoreConsole.NAMES_MAX) {
            throw new SettingException(
                    names.size() + " names were given, but the console takes at most " + StoreConsole.NAMES_MAX);
        }
        boolean isAny = address.getAddress().isAnyLocalAddress();
        List<String> allowed = new ArrayList<>(hosts);
        allowed.add(isAny ? "localhost" : host);
        RequestRules rules = new RequestRules(allowed, token(address));
        StoreConsole console = new StoreConsole(store.shown(names), () -> names, allowsActions);
        try (ConsoleServer server = new ConsoleServer(address, rules, console)) {
            spec.commandLine()
                    .getOut()
                    .println("http://" + (isAny ? "localhost" : host) + ":" + server.port() + "/console");
            new CountDownLatch(1).await();
        } catch (IOException taken) {
            throw new SettingException("--listen " + listen + ": " + taken.getMessage() + "; choose another address");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }

    private Optional<Supplier<String>> token(InetSocketAddress address) {
        String given = Variables.withoutReturn(System.getenv().getOrDefault(TOKEN_VARIABLE, ""));
        if (tokenFile != null) {
            return Optional.of(tokenIn(tokenFile));
        } else if (RequestRules.isToken(given)) {
            return Optional.of(() -> given);
        } else if (!given.isEmpty()) {
            throw new SettingException(TOKEN_VARIABLE + " is not a valid token: set it to " + RequestRules.TOKEN_FORM);
        }
        requireNot(allowsActions, "--allow-actions");
        requireNot(!hosts.isEmpty(), "--allow-host");
        requireNot(!address.getAddress().isLoopbackAddress(), "--listen " + listen + " is not loopback, and");
        return Optional.empty();
    }

    private static void requireNot(boolean needsToken, String what) {
        if (needsToken) {
            throw new SettingException(what + " needs " + RequestRules.TOKEN_FORM + ": put it into " + TOKEN_VARIABLE
                    + ", or into a file that --token-file names");
        }
    }

    /** Returns a supplier of the token in a file. The file is read for each request, so the token can be rotated. */
    private static Supplier<String> tokenIn(Path path) {
        SecretFile file = new SecretFile(
                path,
                RequestRules.TOKEN_FORM,
                lines -> lines.size() == 1 && RequestRules.isToken(lines.get(0).strip()));
        try {
            file.lines();
        } catch (StoreException unusable) {
            throw new SettingException("--token-file: " + unusable.getMessage());
        }
        return () -> file.lines().get(0).strip();
    }
}
