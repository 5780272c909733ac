----------------------------- MODULE Forgetting -----------------------------
(* Three voters of one Raft group, any number of which tear their last write, *)
(* are rolled back to an older image, or start without their volume. A        *)
(* request and its answer are one step, and a candidate keeps the answers for *)
(* any time. Each leader writes one entry. A member that was rolled back is   *)
(* silent until a rollback check reaches it: what it does without one is not  *)
(* detected.                                                                  *)
(*                                                                            *)
(* The actions stand for this code. Change them when it changes.              *)
(*                                                                            *)
(* Stand, Win   RaftCore.stand, Poll.isWon                                    *)
(* Answer       Receiver.onVoteRequest, Poll.abstained                        *)
(* Follow       Receiver.onAppendRequest, Leader.commit                       *)
(* EndRecovery  Recoveries.request                                            *)
(* Tear         HardState.ifLost                                              *)
(* Check        Promises.isBroken                                             *)
(* GiveUp       RaftCore.giveUp, PeerAdmission.giveUp                         *)
EXTENDS Integers, FiniteSets, Sequences, TLC

CONSTANTS Members, Nobody, TermMax, ElectionsMax, FaultsMax, Mistake

VARIABLES disk,      \* of each member: term, vote, log, and the last entry that it may have lost
          memory,    \* of each member: role, answers, and what a leader knows of recoveries
          unaware,   \* the members that were rolled back, and have had no rollback check
          away,      \* the members that run without their volume, and ask to join
          givenUp,   \* the members that the operator has given up
          committed, \* the entries that were acknowledged, with the term in which that happened
          elections, faults
vars == <<disk, memory, unaware, away, givenUp, committed, elections, faults>>

(* The rules of 0.0.3 are two mistakes at once. *)
Is(mistake) == \/ Mistake = mistake
               \/ Mistake = "Rules771cf597" /\ mistake \in {"JoinProvesLoss", "RecoveringIgnoresItsLog"}

Zero == [term |-> 0, index |-> 0]
Unbounded == [term |-> TermMax + 1, index |-> 0]
Last(log) == IF log = <<>> THEN Zero ELSE [term |-> log[Len(log)].term, index |-> Len(log)]
Reaches(a, b) == a.term > b.term \/ (a.term = b.term /\ a.index >= b.index)
Settled(d) == IF Reaches(Last(d.log), d.maybeLost) THEN [d EXCEPT !.maybeLost = Zero] ELSE d
InTerm(d, term) == IF term > d.term THEN [d EXCEPT !.term = term, !.vote = Nobody] ELSE d
Follower == [role |-> "follower", votes |-> {}, agreed |-> {}, restarted |-> {}, followed |-> {}]

Recovering(m) == disk[m].maybeLost = Unbounded
Runs(m) == m \notin unaware \cup away \cup givenUp
Leads(m) == memory[m].role = "leader"
IsMajority(set) == 2 * Cardinality(set) > Cardinality(Members)
Awaited == Members \ (givenUp \cup IF Is("JoinProvesLoss") THEN away ELSE {})
Shown(m) == IF Recovering(m) /\ Is("RecoveringIgnoresItsLog") THEN Zero ELSE Last(disk[m].log)
MayStand(m) == ~(Recovering(m) /\ (Is("RecoveringIgnoresItsLog") \/ Is("RecoveringNeverStands")))
Vouches(m, c) == Reaches(Last(disk[c].log), disk[m].maybeLost) \/ Is("DoubtIgnored")

Init == /\ disk = [m \in Members |-> [term |-> 0, vote |-> Nobody, log |-> <<>>, maybeLost |-> Zero]]
        /\ memory = [m \in Members |-> Follower]
        /\ unaware = {} /\ away = {} /\ givenUp = {} /\ committed = {} /\ elections = 0 /\ faults = 0

Stand(c) ==
    /\ Runs(c) /\ MayStand(c) /\ ~Leads(c) /\ disk[c].term < TermMax /\ elections < ElectionsMax
    /\ disk' = [disk EXCEPT ![c].term = @ + 1, ![c].vote = c]
    /\ memory' = [memory EXCEPT ![c] = [Follower EXCEPT !.role = "candidate", !.agreed = {c},
                                                        !.votes = IF Vouches(c, c) THEN {c} ELSE {}]]
    /\ UNCHANGED <<unaware, away, givenUp, committed, elections, faults>>

(* A vote, or an abstention if the candidate's log does not reach what the member may have lost. *)
Answer(m, c) ==
    LET d == InTerm(disk[m], disk[c].term) IN
    /\ Runs(m) /\ Runs(c) /\ memory[c].role = "candidate" /\ m \notin memory[c].agreed
    /\ Vouches(m, c) \/ m \notin memory[c].restarted \/ Is("AbstentionAfterARestartCounts")
    /\ d.term = disk[c].term /\ d.vote \in {Nobody, c} /\ Reaches(Last(disk[c].log), Shown(m))
    /\ disk' = [disk EXCEPT ![m] = [d EXCEPT !.vote = c]]
    /\ memory' = [memory EXCEPT ![m] = Follower, ![c].agreed = @ \cup {m},
                                ![c].votes = IF Vouches(m, c) THEN @ \cup {m} ELSE @]
    /\ UNCHANGED <<unaware, away, givenUp, committed, elections, faults>>

Win(c) ==
    /\ Runs(c) /\ memory[c].role = "candidate" /\ elections < ElectionsMax /\ elections' = elections + 1
    /\ \/ IsMajority(memory[c].votes) /\ ~Recovering(c)
       \/ IsMajority(memory[c].agreed) /\ (Awaited \subseteq memory[c].agreed \/ Is("MajorityOfAbstentions"))
    /\ disk' = [disk EXCEPT ![c].log = Append(@, [term |-> disk[c].term, id |-> elections]), ![c].maybeLost = Zero]
    /\ memory' = [memory EXCEPT ![c] = [Follower EXCEPT !.role = "leader"]]
    /\ UNCHANGED <<unaware, away, givenUp, committed, faults>>

(* <<r, m>> says that m has followed since r asked to end its recovery; <<r, r>> is that request. *)
Follow(m, l) ==
    LET log == disk[l].log
        asking == {r \in Members : <<r, r>> \in memory[l].followed \/ (r = m /\ Recovering(m))} IN
    /\ Runs(m) /\ Runs(l) /\ Leads(l) /\ m # l /\ disk[m].term <= disk[l].term
    /\ disk' = [disk EXCEPT ![m] = Settled([InTerm(@, disk[l].term) EXCEPT !.log = log])]
    /\ memory' = [memory EXCEPT ![m] = Follower, ![l].followed = @ \cup (asking \X {m})]
    /\ committed' = IF Recovering(m) /\ ~Is("RecoveringCounts") THEN committed
                    ELSE committed \cup {[log |-> log, term |-> disk[l].term]}
    /\ UNCHANGED <<unaware, away, givenUp, elections, faults>>

EndRecovery(r, l) ==
    /\ Runs(r) /\ Runs(l) /\ Leads(l) /\ Recovering(r) /\ disk[r].term = disk[l].term
    /\ \A m \in IF Is("RecoveryWaitsForAMajority") THEN {r} ELSE Awaited \ {l} : <<r, m>> \in memory[l].followed
    /\ disk' = [disk EXCEPT ![r] = Settled([@ EXCEPT !.maybeLost = Last(disk[l].log)])]
    /\ UNCHANGED <<memory, unaware, away, givenUp, committed, elections, faults>>

(* A candidate sees the new connection. A leader sees a new nonce, and begins that member's recovery anew. *)
Restarted(m, seen) ==
    [seen EXCEPT !.followed = @ \ ({m} \X Members), !.restarted = IF seen.role = "candidate" THEN @ \cup {m} ELSE @]

Fault(m) ==
    /\ Runs(m) /\ faults < FaultsMax /\ faults' = faults + 1
    /\ memory' = [o \in Members |-> IF o = m THEN Follower ELSE Restarted(m, memory[o])]
    /\ UNCHANGED <<committed, elections>>

Tear(m) ==
    LET d == disk[m] IN
    /\ Fault(m) /\ d.log # <<>> /\ UNCHANGED <<unaware, away, givenUp>>
    /\ disk' = [disk EXCEPT ![m].log = SubSeq(@, 1, Len(@) - 1),
                            ![m].maybeLost = IF Reaches(@, Last(d.log)) THEN @ ELSE Last(d.log)]

(* It may lose nothing in this group: the proof can be about another group on the same disk. *)
RollBack(m) ==
    /\ Fault(m) /\ UNCHANGED <<away, givenUp>>
    /\ unaware' = IF Is("NoReminders") THEN unaware ELSE unaware \cup {m}
    /\ \E length \in 0..Len(disk[m].log) : LET log == SubSeq(disk[m].log, 1, length) IN
       \E term \in Last(log).term..disk[m].term :
           disk' = [disk EXCEPT ![m] = [term |-> term, vote |-> Nobody, log |-> log, maybeLost |-> Zero]]

Check(m) ==
    /\ m \in unaware /\ unaware' = unaware \ {m} /\ disk' = [disk EXCEPT ![m].maybeLost = Unbounded]
    /\ UNCHANGED <<memory, away, givenUp, committed, elections, faults>>

Unmount(m) == Fault(m) /\ away' = away \cup {m} /\ UNCHANGED <<disk, unaware, givenUp>>
Mount(m) == m \in away /\ away' = away \ {m}
            /\ UNCHANGED <<disk, memory, unaware, givenUp, committed, elections, faults>>

(* The operator restarts the others with the flag. *)
GiveUp(m) ==
    /\ givenUp = {} /\ givenUp' = {m} /\ memory' = [o \in Members |-> Follower]
    /\ faults < FaultsMax /\ faults' = faults + 1 /\ UNCHANGED <<disk, unaware, away, committed, elections>>

Next == \E m \in Members :
    \/ Stand(m) \/ Win(m) \/ Tear(m) \/ RollBack(m) \/ Check(m) \/ Unmount(m) \/ Mount(m) \/ GiveUp(m)
    \/ \E o \in Members : Answer(m, o) \/ Follow(m, o) \/ EndRecovery(m, o)
Spec == Init /\ [][Next]_vars
Symmetry == Permutations(Members)

Kept == Members \ givenUp
Has(m, log, index) == index <= Len(disk[m].log) /\ disk[m].log[index] = log[index]

(* While any volume has an acknowledged entry, no later leader lacks it, and so none overwrites it. *)
NoCopyDestroyed == \A c \in committed : \A index \in 1..Len(c.log) :
    (\E m \in Kept : Has(m, c.log, index)) =>
        \A l \in Members : Leads(l) /\ disk[l].term >= c.term => Has(l, c.log, index)

OneLeader == \A a, b \in Members : Leads(a) /\ Leads(b) /\ disk[a].term = disk[b].term => a = b

(* When all members run, one of them is refused by nobody. *)
Electable == \E c \in Kept : MayStand(c) /\ \A m \in Kept : Reaches(Last(disk[c].log), Shown(m))
=============================================================================
