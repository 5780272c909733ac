package io.mandate.keyspace.codec;

import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.User;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes users, roles and their changes, under the rules of {@link RequestCodec}. Pure, thread-safe. */
public final class AuthCodec {
    private static final AuthChange.Kind[] KINDS = AuthChange.Kind.values();

    private AuthCodec() {}

    /** Writes names in their order, so that equal states have equal bytes. */
    public static void state(AuthState state, Sink sink) {
        sink.number(state.revision());
        sink.number(state.enabledVersion());
        byName(state.users(), AuthCodec::user, sink);
        byName(state.roles(), (permissions, each) -> each.list(permissions, AuthCodec::permission), sink);
    }

    public static AuthState state(Source in) {
        return new AuthState(
                in.number(),
                in.number(),
                byName(in, AuthCodec::user),
                byName(in, each -> List.copyOf(each.list(AuthCodec::permission))));
    }

    private static <T> void byName(Map<String, T> values, BiConsumer<T, Sink> writer, Sink sink) {
        sink.list(List.copyOf(new TreeMap<>(values).entrySet()), (named, each) -> {
            each.text(named.getKey());
            writer.accept(named.getValue(), each);
        });
    }

    private static <T> Map<String, T> byName(Source in, Function<Source, T> reader) {
        Map<String, T> values = new TreeMap<>();
        in.list(each -> Map.entry(each.text(), reader.apply(each)))
                .forEach(named -> values.put(named.getKey(), named.getValue()));
        return values;
    }

    private static void user(User user, Sink sink) {
        passwordHash(user.passwordHash(), sink);
        sink.number(user.passwordVersion());
        sink.list(user.roles(), (role, each) -> each.text(role));
    }

    private static User user(Source in) {
        return new User(passwordHash(in), in.number(), in.list(Source::text));
    }

    private static void passwordHash(@Nullable Bytes hash, Sink sink) {
        sink.flag(hash != null);
        if (hash != null) {
            sink.bytes(hash);
        }
    }

    private static @Nullable Bytes passwordHash(Source in) {
        return in.flag() ? in.bytes() : null;
    }

    private static void permission(Permission permission, Sink sink) {
        RequestCodec.keys(permission.keys(), sink);
        sink.flag(permission.reads());
        sink.flag(permission.writes());
    }

    private static Permission permission(Source in) {
        return new Permission(RequestCodec.keys(in), in.flag(), in.flag());
    }

    static void change(AuthChange change, Sink sink) {
        sink.choice(change.kind());
        sink.text(change.user());
        sink.text(change.role());
        passwordHash(change.passwordHash(), sink);
        sink.flag(change.permission() != null);
        if (change.permission() != null) {
            permission(change.permission(), sink);
        }
    }

    static AuthChange change(Source in) {
        return new AuthChange(
                in.choice(KINDS), in.text(), in.text(), passwordHash(in), in.flag() ? permission(in) : null);
    }

    static void login(Command.Login login, Sink sink) {
        sink.text(login.user());
        sink.number(login.authVersion());
        sink.bytes(login.tokenHash());
        sink.number(login.issuedMillis());
    }

    static Command.Login login(Source in) {
        return new Command.Login(in.text(), in.number(), in.bytes(), in.number());
    }
}
