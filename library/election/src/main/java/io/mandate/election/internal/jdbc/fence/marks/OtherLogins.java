package io.mandate.election.internal.jdbc.fence.marks;

import java.util.List;
import java.util.stream.Stream;

/**
 * The application's other data sources for a session's database. They pass the fence for a login that cannot, and end
 * the stale sessions that only their own login may end.
 *
 * @param earlier those that the application has named before the session's own, and that are to own the guard's tables
 */
public record OtherLogins(List<SessionFence.Connections> earlier, List<SessionFence.Connections> later) {
    public static final OtherLogins NONE = new OtherLogins(List.of(), List.of());

    List<SessionFence.Connections> all() {
        return Stream.concat(earlier.stream(), later.stream()).toList();
    }
}
