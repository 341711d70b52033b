--------------------------------- MODULE Idle ---------------------------------
(* How the replicas of a group without requests stop their timers and heartbeats (R24). *)
(* A replica that sleeps sends nothing and times nothing out. That cannot break safety, *)
(* but a group stalls if all replicas sleep while one lags or the primary is gone. For  *)
(* example, a primary commits an op while it suspects a backup's node, and sleeps. The  *)
(* backup slept through the outage, and would never learn of the op. The rules:         *)
(*  - A backup that is awake reports its commit number. The primary grants it sleep     *)
(*    only if that number is its own.                                                   *)
(*  - The primary sleeps once it has granted sleep, at its present commit number, to    *)
(*    each backup whose node it does not suspect.                                       *)
(*  - A backup sleeps only while it does not suspect the primary's node.                *)
(*  - One failure detector serves all groups of a node. A change of its verdict wakes   *)
(*    each replica whose condition for sleep no longer holds.                           *)
(*                                                                                      *)
(* Abstractions:                                                                        *)
(*  - There is one view and one backup. The other backups let the primary commit.       *)
(*  - A replica that is awake makes progress by the rules of module VSR. A primary that *)
(*    restarts is awake, and probes until the view has changed.                         *)
(*  - The failure detectors change their verdicts at any time. Messages stay in the     *)
(*    network, so each may arrive late, repeatedly or never.                            *)
EXTENDS Naturals

CONSTANTS MaxOp, \* Length of the log.
          Bugs   \* Deliberate defects.
BugNames ==
    { "grant_any_report",    \* R24: the primary takes an old report for a current one
      "grant_outlives_op",   \* R24: a grant still counts after the next op
      "return_wakes_nobody", \* R24: a primary sleeps on when a suspected node returns
      "loss_wakes_nobody",   \* R24: a backup sleeps on when it suspects the primary's node
      "sleep_on_late_grant" } \* R24: a backup sleeps although it suspects the primary's node
ASSUME MaxOp \in Nat \ {0} /\ Bugs \subseteq BugNames

VARIABLES
  commit,          \* The primary's commit number.
  executed,        \* The backup's.
  reports,         \* The commit numbers in the backup's reports.
  grants,          \* The commit numbers in the primary's grants.
  granted,         \* The primary counts the backup as up to date.
  primary_asleep,
  backup_asleep,
  backup_suspect,  \* The primary's node suspects the backup's.
  primary_suspect  \* The backup's node suspects the primary's.
primaryVars == <<commit, grants, granted, primary_asleep, backup_suspect>>
backupVars == <<executed, reports, backup_asleep, primary_suspect>>
vars == <<primaryVars, backupVars>>

Bug(b) == b \in Bugs

Init ==
    /\ commit = 0 /\ executed = 0 /\ reports = {} /\ grants = {} /\ granted = FALSE
    /\ primary_asleep = FALSE /\ backup_asleep = FALSE
    /\ backup_suspect = FALSE /\ primary_suspect = FALSE

-----------------------------------------------------------------------------
\* Commit: a request wakes the primary, which commits it with the other backups.
\* Go: internal/models/idle Step; internal/runtime/groups Group.observe.
Commit ==
    /\ commit < MaxOp /\ commit' = commit + 1 /\ primary_asleep' = FALSE
    /\ granted' = (granted /\ Bug("grant_outlives_op"))
    /\ UNCHANGED <<grants, backup_suspect, backupVars>>

\* Heartbeat: a heartbeat wakes the backup, which catches up.
\* Go: internal/models/idle Step; internal/runtime/groups Group.Wake.
Heartbeat ==
    /\ ~primary_asleep /\ executed' = commit /\ backup_asleep' = FALSE
    /\ UNCHANGED <<reports, primary_suspect, primaryVars>>

\* Report: the backup asks whether it may sleep.
\* Go: internal/models/idle Step; internal/runtime/groups Group.reportIdle.
Report ==
    /\ ~backup_asleep /\ reports' = reports \cup {executed}
    /\ UNCHANGED <<executed, backup_asleep, primary_suspect, primaryVars>>

\* Grant: the primary answers a report of its own commit number.
\* Go: internal/models/idle Step; internal/runtime/groups Group.hear.
Grant ==
    /\ commit \in reports \/ (reports # {} /\ Bug("grant_any_report"))
    /\ granted' = TRUE /\ grants' = grants \cup {commit} /\ primary_asleep' = FALSE
    /\ UNCHANGED <<commit, backup_suspect, backupVars>>

\* PrimarySleep: the primary stops its heartbeats.
\* Go: internal/models/idle Step; internal/runtime/groups Group.maySleep.
PrimaryMaySleep(suspect) == granted \/ suspect
PrimarySleep ==
    /\ PrimaryMaySleep(backup_suspect) /\ primary_asleep' = TRUE
    /\ UNCHANGED <<commit, grants, granted, backup_suspect, backupVars>>

\* BackupSleep: the backup receives a grant for its commit number, and stops its timers.
\* Go: internal/models/idle Step; internal/runtime/groups Group.maySleep.
BackupSleep ==
    /\ executed \in grants /\ (~primary_suspect \/ Bug("sleep_on_late_grant"))
    /\ backup_asleep' = TRUE
    /\ UNCHANGED <<executed, reports, primary_suspect, primaryVars>>

\* JudgeBackup: the primary's node begins or ceases to suspect the backup's.
\* Go: internal/models/idle Step; internal/runtime/groups Schedule.Due.
JudgeBackup ==
    /\ backup_suspect' = ~backup_suspect
    /\ primary_asleep' = (primary_asleep /\ (PrimaryMaySleep(~backup_suspect)
                                             \/ Bug("return_wakes_nobody")))
    /\ UNCHANGED <<commit, grants, granted, backupVars>>

\* JudgePrimary: the backup's node begins or ceases to suspect the primary's.
\* Go: internal/models/idle Step; internal/runtime/groups Schedule.Due.
JudgePrimary ==
    /\ primary_suspect' = ~primary_suspect
    /\ backup_asleep' = (backup_asleep /\ (primary_suspect \/ Bug("loss_wakes_nobody")))
    /\ UNCHANGED <<executed, reports, primaryVars>>

Next ==
    \/ Commit
    \/ Heartbeat
    \/ Report
    \/ Grant
    \/ PrimarySleep
    \/ BackupSleep
    \/ JudgeBackup
    \/ JudgePrimary
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* LagKeepsAwake, R24: the primary sends heartbeats while a backup that it can reach lags.
\* Mutants grant_any_report, grant_outlives_op and return_wakes_nobody break it.
LagKeepsAwake == executed < commit /\ ~backup_suspect => ~primary_asleep

\* LossKeepsAwake, R24: a backup that suspects the primary's node can start a view change.
\* Mutants loss_wakes_nobody and sleep_on_late_grant break it.
LossKeepsAwake == primary_suspect => ~backup_asleep
=============================================================================
