------------------------------ MODULE HandOver ------------------------------
(* One partition moves between members. Each acts on its own, perhaps old,   *)
(* view of the plan, and may crash or lose its lease at any step. Work may   *)
(* never return. Fencing shows that a lease ends for its holder first.       *)
(*                                                                           *)
(* The actions stand for this code. Change them when it changes.             *)
(*                                                                           *)
(* Replan, ReadPlan           Membership.replacePlan,                        *)
(*                            Membership.workloadRead                        *)
(* Campaign                   Membership.reconcile,                          *)
(*                            PartitionElections.campaign                    *)
(* Lead                       Candidacy.polledWaiting                        *)
(* Resign                     PartitionElections.resign, Candidacy.resign    *)
(* WorkReturns, DrainOverdue  Candidacy.workReturned, Candidacy.drainOverdue *)
(* RemoveKey                  Candidacy.removed                              *)
(* LeaseEnds                  Candidacy.leaseEnded                           *)
EXTENDS Integers, Sequences

CONSTANTS Members, EventsMax, Mistake

VARIABLES plan,    \* the member that shall own the partition
          view,    \* by member: the plan that it has read last
          queue,   \* the members that have a key, in the order of creation
          state,   \* by member: that of its candidacy
          working, \* the members whose work runs
          excused, \* those of them whose term has ended by force
          events   \* how many changes of the plan and faults have happened
vars == <<plan, view, queue, state, working, excused, events>>

HasTerm(m) == state[m] \in {"leading", "finishing"}
HasKey(m) == \E i \in DOMAIN queue : queue[i] = m
Without(m) == SelectSeq(queue, LAMBDA other : other # m)
Become(m, next) == state' = [state EXCEPT ![m] = next]

Init == /\ plan \in Members /\ view = [m \in Members |-> plan]
        /\ queue = <<>> /\ state = [m \in Members |-> "out"]
        /\ working = {} /\ excused = {} /\ events = 0

Event == events < EventsMax /\ events' = events + 1

Replan(m) ==
    /\ Event /\ plan # m /\ plan' = m
    /\ UNCHANGED <<view, queue, state, working, excused>>

ReadPlan(m) ==
    /\ view' = [view EXCEPT ![m] = plan]
    /\ UNCHANGED <<plan, queue, state, working, excused, events>>

Campaign(m) ==
    /\ state[m] = "out" /\ view[m] = m /\ ~HasKey(m)
    /\ queue' = Append(queue, m) /\ Become(m, "waiting")
    /\ UNCHANGED <<plan, view, working, excused, events>>

Lead(m) ==
    /\ state[m] = "waiting" /\ (Head(queue) = m \/ Mistake = "ThePlanSuffices")
    /\ Become(m, "leading") /\ working' = working \cup {m}
    /\ UNCHANGED <<plan, view, queue, excused, events>>

Resign(m) ==
    /\ view[m] # m
    /\ \/ state[m] = "waiting" /\ Become(m, "leaving")
       \/ state[m] = "leading" /\ Become(m, IF Mistake = "NoDrain" THEN "leaving" ELSE "finishing")
    /\ UNCHANGED <<plan, view, queue, working, excused, events>>

WorkReturns(m) ==
    /\ m \in working /\ state[m] # "leading"
    /\ working' = working \ {m} /\ excused' = excused \ {m}
    /\ Become(m, IF HasKey(m) THEN "leaving" ELSE "out")
    /\ UNCHANGED <<plan, view, queue, events>>

(* The term ends here, before the key goes. *)
DrainOverdue(m) ==
    /\ state[m] = "finishing" /\ Mistake # "NoDrainTimeout"
    /\ Become(m, "yielding") /\ excused' = excused \cup {m}
    /\ UNCHANGED <<plan, view, queue, working, events>>

(* By the member's request, or with its lease, which it has given up. *)
RemoveKey(m) ==
    /\ state[m] \in {"leaving", "yielding"}
    /\ queue' = Without(m) /\ Become(m, IF m \in working THEN "draining" ELSE "out")
    /\ UNCHANGED <<plan, view, working, excused, events>>

LeaseEnds(m) ==
    /\ Event /\ HasKey(m)
    /\ Become(m, IF m \in working THEN "yielding" ELSE "leaving")
    /\ excused' = excused \cup (working \cap {m})
    /\ UNCHANGED <<plan, view, queue, working>>

(* The member starts again; the key of its last process stays until that lease expires. *)
Crash(m) ==
    /\ Event /\ Become(m, IF HasKey(m) THEN "leaving" ELSE "out")
    /\ working' = working \ {m} /\ excused' = excused \ {m}
    /\ UNCHANGED <<plan, view, queue>>

Next == \E m \in Members :
    \/ ReadPlan(m) \/ Campaign(m) \/ Lead(m) \/ Resign(m) \/ DrainOverdue(m) \/ RemoveKey(m)
    \/ WorkReturns(m) \/ Replan(m) \/ LeaseEnds(m) \/ Crash(m)

Spec == /\ Init /\ [][Next]_vars
        /\ \A m \in Members :
               /\ WF_vars(ReadPlan(m)) /\ WF_vars(Campaign(m)) /\ WF_vars(Lead(m))
               /\ WF_vars(Resign(m)) /\ WF_vars(DrainOverdue(m)) /\ WF_vars(RemoveKey(m))

OneOwner == \A m, n \in Members : HasTerm(m) /\ HasTerm(n) => m = n

DrainedFirst == \A m \in working \ excused, n \in Members : HasTerm(n) => m = n

(* Only its own work that never returns can keep the planned member from leading. *)
ThePlanIsReached == <>[](state[plan] = "leading" \/ plan \in excused)
=============================================================================
