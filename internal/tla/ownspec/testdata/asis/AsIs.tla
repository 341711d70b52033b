---- MODULE AsIs ----
(* Infinite sets, actions that are passed to operators, and a history variable. *)
EXTENDS Naturals, Sequences
CONSTANT Owner
VARIABLES balance, owners, queue, seen

Init == balance \in Nat /\ owners = {} /\ queue = <<>> /\ seen = {}

Deposit(n) == balance' = balance + n
Withdraw == \E n \in Nat \ {0} : n <= balance /\ balance' = balance - n
Audit == balance' \in Nat
Settle(bill) == balance' = balance + bill.sum
Join(o) == o \notin owners /\ owners' = owners \cup {o} /\ UNCHANGED <<balance, queue>>
Wait(o) == Len(queue) < 3 /\ queue' = Append(queue, o) /\ UNCHANGED <<balance, owners>>
Serve == queue # <<>> /\ queue' = Tail(queue) /\ UNCHANGED <<balance, owners>>

OnlyBalance(A) == A /\ UNCHANGED <<owners, queue>>
Each(Op(_)) == \E o \in Owner : Op(o)

Next == /\ \/ \E n \in Nat : OnlyBalance(Deposit(n))
           \/ OnlyBalance(Withdraw) \/ OnlyBalance(Audit)
           \/ \E bill \in [sum : Nat, to : Owner] : Settle(bill) /\ UNCHANGED <<owners, queue>>
           \/ Each(Join) \/ Each(LAMBDA o : Wait(o)) \/ Serve
        /\ seen' = seen \cup {balance}

Small == balance < 1000
====
