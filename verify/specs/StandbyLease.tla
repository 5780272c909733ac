---------------------------- MODULE StandbyLease ----------------------------
(* An emulated lease: a record that its holder rewrites by compare-and-set,  *)
(* and that an observer ends when it has seen it unchanged for as long as    *)
(* the record says. A holder that only waits writes a longer time, and then  *)
(* renews without writing. Writes and their answers take any time, in any    *)
(* order, and may be lost. All clocks run at one rate.                       *)
(*                                                                           *)
(* The actions stand for this code. Change them when it changes.             *)
(*                                                                           *)
(* SendRenewal, Lose    Leases.renewAt, Leases.readAndRenew                  *)
(* RenewWithoutWriting  Leases.renew                                         *)
(* Apply                CasStore.compareAndSet                               *)
(* Hear                 Leases.renewed                                       *)
(* Look                 Leases.poll                                          *)
(* End                  Leases.hasEnded                                      *)
EXTENDS Integers, FiniteSets

CONSTANTS TTL, StandbyTicks, VersionMax, WritesMax, Mistake

VARIABLES record,   \* in the store
          held,     \* the holder's latest write that was answered, with its age
          replaced, \* the latest version that the holder has sent a write for
          writes,   \* those of the holder that are not answered
          ticks,    \* until the holder's deadline; at 0 it has given the lease up
          seen      \* the observer's latest version, and for how long it has had it
vars == <<record, held, replaced, writes, ticks, seen>>

Max(a, b) == IF a > b THEN a ELSE b
Older(x) == [x EXCEPT !.age = IF @ < StandbyTicks THEN @ + 1 ELSE @]

Init == /\ record = [version |-> 1, lasts |-> TTL, lives |-> TRUE]
        /\ held = [version |-> 1, lasts |-> TTL, age |-> 0]
        /\ seen = held /\ replaced = 0 /\ writes = {} /\ ticks = TTL

(* At the version that it wrote last, or after a collision at one that it has read. *)
SendRenewal(at, lasts) ==
    /\ ticks > 0 /\ at < VersionMax /\ Cardinality(writes) < WritesMax
    /\ writes' = writes \cup {[at |-> at, lasts |-> lasts, age |-> 0, applied |-> FALSE]}
    /\ replaced' = Max(replaced, at)
    /\ UNCHANGED <<record, held, ticks, seen>>

(* A write that is still under way could replace the long time by a short one. *)
RenewWithoutWriting ==
    /\ ticks > 0 /\ held.lasts - held.age >= TTL
    /\ replaced < held.version \/ Mistake = "UnansweredWriteIgnored"
    /\ ticks' = TTL
    /\ UNCHANGED <<record, held, replaced, writes, seen>>

Apply(write) ==
    /\ ~write.applied /\ record.lives /\ write.at = record.version
    /\ record' = [record EXCEPT !.version = @ + 1, !.lasts = write.lasts]
    /\ writes' = (writes \ {write}) \cup {[write EXCEPT !.applied = TRUE]}
    /\ UNCHANGED <<held, replaced, ticks, seen>>

Hear(write) ==
    /\ write.applied /\ ticks > 0
    /\ held' = IF write.at < held.version THEN held
               ELSE [version |-> write.at + 1, lasts |-> write.lasts, age |-> write.age]
    /\ ticks' = Max(ticks, TTL - write.age)
    /\ writes' = writes \ {write}
    /\ UNCHANGED <<record, replaced, seen>>

Lose(write) ==
    /\ writes' = writes \ {write}
    /\ UNCHANGED <<record, held, replaced, ticks, seen>>

Look ==
    /\ seen.version # record.version
    /\ seen' = [version |-> record.version, lasts |-> record.lasts, age |-> 0]
    /\ UNCHANGED <<record, held, replaced, writes, ticks>>

End ==
    /\ seen.age >= (IF Mistake = "ObserverCountsOneTtl" THEN TTL ELSE seen.lasts)
    /\ seen.version = record.version \/ Mistake = "EndedWithoutComparison"
    /\ record' = [record EXCEPT !.lives = FALSE]
    /\ UNCHANGED <<held, replaced, writes, ticks, seen>>

Tick ==
    /\ ticks > 0
    /\ ticks' = ticks - 1 /\ held' = Older(held) /\ seen' = Older(seen)
    /\ writes' = {Older(write) : write \in writes}
    /\ UNCHANGED <<record, replaced>>

Next == \/ \E at \in held.version..record.version, lasts \in {TTL, StandbyTicks} : SendRenewal(at, lasts)
        \/ \E write \in writes : Apply(write) \/ Hear(write) \/ Lose(write)
        \/ RenewWithoutWriting \/ Look \/ End \/ Tick
Spec == Init /\ [][Next]_vars

NotEndedBeforeTheDeadline == ticks > 0 => record.lives
=============================================================================
