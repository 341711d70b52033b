---- MODULE Bank ----
(* Each account has a balance from the start, even if no step names it. *)
EXTENDS Integers
CONSTANT Account
VARIABLE balance
Init == balance = [a \in Account |-> 0]
Deposit(a, n) == balance' = [balance EXCEPT ![a] = @ + n]
Next == \E a \in Account, n \in Nat : Deposit(a, n)
NoDebt == \A a \in Account : balance[a] >= 0
====
