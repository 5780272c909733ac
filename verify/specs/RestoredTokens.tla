--------------------------- MODULE RestoredTokens ---------------------------
(* A store is lost again and again, and restored from any of its backups.    *)
(* The clock is right, the lost store has stopped, and revisions are not     *)
(* made faster than the revision clock runs. A forced cluster is a restore   *)
(* from the survivor's state.                                                *)
(*                                                                           *)
(* The actions stand for this code. Change them when it changes.             *)
(*                                                                           *)
(* Write         any command; RevisionWatch warns if they outrun the clock   *)
(* Raise         RevisionClock.above                                         *)
(* Restore       RevisionClock.revisionAfterRestore                          *)
(* RestoreAbove  RestorePlan.clockAtEnd                                      *)
EXTENDS Integers, FiniteSets

CONSTANTS Rate, TimeMax, LeapMax, BackupsMax, Mistake

VARIABLES now, revision, lead,
          lostAt,  \* when the store was lost; -1 while it runs
          backups,
          highest, \* the largest revision of all earlier lives of the store
          leaps    \* how often a lead was taken, in any life
vars == <<now, revision, lead, lostAt, backups, highest, leaps>>

Max(a, b) == IF a > b THEN a ELSE b
At(time, ahead) == time * Rate + ahead
Runs == lostAt = -1

(* The lead with which a store that has `ahead` gets above a token. *)
Above(token, ahead, since) == IF token < At(now, ahead) THEN ahead ELSE token + 1 - At(since, 0)

Init == now = 1 /\ revision = 1 /\ lead = 0 /\ lostAt = -1 /\ backups = {} /\ highest = 0 /\ leaps = 0

Tick == now < TimeMax /\ now' = now + 1 /\ UNCHANGED <<revision, lead, lostAt, backups, highest, leaps>>

Write ==
    /\ Runs /\ revision < At(now, lead) /\ revision' = revision + 1
    /\ UNCHANGED <<now, lead, lostAt, backups, highest, leaps>>

(* A copy from a store whose revisions are ahead of the clock. *)
Raise(token) ==
    /\ Runs /\ leaps = 0 /\ leaps' = 1
    /\ revision' = token + 1 /\ lead' = Above(token, lead, now)
    /\ UNCHANGED <<now, lostAt, backups, highest>>

Save ==
    /\ Runs /\ Cardinality(backups) < BackupsMax
    /\ backups' = backups \cup {[revision |-> revision, lead |-> lead, time |-> now, leaps |-> leaps]}
    /\ UNCHANGED <<now, revision, lead, lostAt, highest, leaps>>

Lose ==
    /\ Runs /\ lostAt' = now /\ highest' = Max(highest, revision)
    /\ UNCHANGED <<now, revision, lead, backups, leaps>>

Begin(backup, ahead) ==
    /\ ~Runs /\ now > lostAt /\ lostAt' = -1 /\ lead' = ahead
    /\ revision' = CASE Mistake = "FixedStep" -> backup.revision + Rate * TimeMax
                     [] Mistake = "LeastStep" -> Max(At(now, ahead), backup.revision + 3 * Rate)
                     [] OTHER -> Max(At(now, ahead), backup.revision + 1)
    /\ UNCHANGED <<now, backups, highest>>

(* Only from a backup that knows of every leap: the operator must see to that. *)
Restore(backup) ==
    /\ backup.leaps = leaps \/ Mistake = "LeapAfterTheBackupIgnored"
    /\ Begin(backup, IF Mistake = "LeadNotStored" THEN 0 ELSE backup.lead)
    /\ UNCHANGED leaps

(* The operator names the largest token. Other backups do not know the lead that this gives. *)
RestoreAbove(backup) ==
    /\ Begin(backup, Above(highest, backup.lead, backup.time))
    /\ leaps' = IF lead' = 0 /\ leaps = 0 THEN 0 ELSE leaps + 1

Next == \/ Tick \/ Write \/ Save \/ Lose
        \/ \E leap \in 1..LeapMax : Raise(At(now, lead) + leap * Rate)
        \/ \E backup \in backups : Restore(backup) \/ RestoreAbove(backup)
Spec == Init /\ [][Next]_vars

TokensGrow == Runs => revision > highest
=============================================================================
