-------------------------- MODULE ClosedConnection --------------------------
(* Early take-over of an emulated lease. Its record names the holder's       *)
(* connection. An observer asks whether that is closed, reads the record,    *)
(* waits for the grace, asks again, and ends the lease by compare-and-set.   *)
(* Any time passes between these steps. StandbyLease has the end by the TTL. *)
(*                                                                           *)
(* The actions stand for this code. Change them when it changes.             *)
(*                                                                           *)
(* Connect, Lose   BoundLease.opened, BoundLease.lost                        *)
(* Close, Restart  the database, as KeptConnection.closedAmong sees it       *)
(* Renew           Leases.renewAt                                            *)
(* Look            Leases.poll                                               *)
(* Ask             ClosedConnections.poll, ClosedConnections.judge           *)
(* BeginGrace      ClosedConnections.beginGrace                              *)
(* End             Leases.endIfStill                                         *)
EXTENDS Integers

CONSTANTS Grace, ConnectionsMax, VersionsMax, Mistake

VARIABLES present,  \* at the holder: its connection, or 0
          state,    \* at the store, by connection
          record,   \* at the store: its version, and the connection that it names, or 0
          quiet,    \* ticks for which it has been unchanged and its connection closed
          observer, \* its stage, the record as it last read it, and the ticks of its grace
          ended
vars == <<present, state, record, quiet, observer, ended>>

Connections == 1..ConnectionsMax
Watching(seen) == [stage |-> "watching", seen |-> seen, ticks |-> 0]

Init == /\ present = 0 /\ state = [c \in Connections |-> "unused"] /\ quiet = 0 /\ ended = FALSE
        /\ record = [version |-> 0, connection |-> 0]
        /\ observer = Watching(record)

Connect(c) ==
    /\ present = 0 /\ \A d \in Connections : state[d] = "unused" <=> d >= c
    /\ present' = c /\ state' = [state EXCEPT ![c] = "open"]
    /\ UNCHANGED <<record, quiet, observer, ended>>

Lose == present' = 0 /\ UNCHANGED <<state, record, quiet, observer, ended>>

Close(c) ==
    /\ state[c] = "open"
    /\ state' = [state EXCEPT ![c] = "closed"]
    /\ UNCHANGED <<present, record, quiet, observer, ended>>

Restart ==
    /\ state' = [c \in Connections |-> IF state[c] = "open" THEN "gone" ELSE state[c]]
    /\ UNCHANGED <<present, record, quiet, observer, ended>>

Renew ==
    /\ record.version < VersionsMax
    /\ record' = [version |-> record.version + 1, connection |-> present]
    /\ quiet' = 0
    /\ UNCHANGED <<present, state, observer, ended>>

IsClosed(c) == c # 0 /\ state[c] = "closed"
SeemsClosed(c) == IsClosed(c) \/ (Mistake = "RestartCounts" /\ c # 0 /\ state[c] = "gone")

Look == observer' = Watching(record) /\ UNCHANGED <<present, state, record, quiet, ended>>

Ask ==
    /\ observer.stage \in {"watching", "grace"} /\ observer.ticks = 0
    /\ SeemsClosed(observer.seen.connection)
    /\ observer' = [observer EXCEPT !.stage = IF @ = "watching" THEN "reading" ELSE "ending"]
    /\ UNCHANGED <<present, state, record, quiet, ended>>

BeginGrace ==
    /\ observer.stage = "reading"
    /\ record.connection = observer.seen.connection \/ Mistake = "GraceOfAnotherConnection"
    /\ observer' = [stage |-> "grace", seen |-> record, ticks |-> Grace]
    /\ UNCHANGED <<present, state, record, quiet, ended>>

End ==
    /\ observer.stage = "ending"
    /\ record = observer.seen \/ Mistake = "EndedWithoutComparison"
    /\ ended' = TRUE
    /\ UNCHANGED <<present, state, record, quiet, observer>>

Tick ==
    /\ quiet' = IF IsClosed(record.connection) /\ quiet < Grace THEN quiet + 1 ELSE quiet
    /\ observer' = [observer EXCEPT !.ticks = IF @ > 0 THEN @ - 1 ELSE 0]
    /\ UNCHANGED <<present, state, record, ended>>

Next == /\ ~ended
        /\ \/ \E c \in Connections : Connect(c) \/ Close(c)
           \/ Lose \/ Restart \/ Renew \/ Look \/ Ask \/ BeginGrace \/ End \/ Tick
Spec == Init /\ [][Next]_vars

EarlyOnlyAfterTheGrace == ended => quiet = Grace
=============================================================================
