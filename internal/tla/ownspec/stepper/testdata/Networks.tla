---- MODULE Networks ----
\* One step sends on each kind of network.
EXTENDS Naturals, Sequences, Bags, TLC
VARIABLES set, bag, numberBag, queue, tupleQueue, idle, numberLinks, nestedLinks, newLinks, count,
          builtQueue, firstBag
M(kind) == [kind |-> kind, n |-> 0]
Init == /\ set = {M("a")} /\ bag = SetToBag({M("a")}) /\ numberBag = SetToBag({1})
        /\ queue = <<1, 2>> /\ tupleQueue = << <<"a", 1>> >> /\ idle = <<1>>
        /\ numberLinks = [n \in 1..2 |-> <<"z">>]
        /\ nestedLinks = [from \in {"p", "q"} |-> [to \in {"p", "q"} |-> {}]]
        /\ newLinks = <<>> /\ count = 0 /\ builtQueue = <<5>> /\ firstBag = EmptyBag
Next == /\ set' = set \cup {M("b")}
        /\ bag' = bag (+) (M("a") :> 1 @@ M("b") :> 2)
        /\ numberBag' = numberBag (+) (2 :> 2)
        /\ queue' = Tail(queue) \o <<3, 1>>
        /\ tupleQueue' = Append(tupleQueue, <<"b", 2>>)
        /\ idle' = Tail(idle)
        /\ numberLinks' = [numberLinks EXCEPT ![1] = Tail(@), ![2] = Append(@, "a")]
        /\ nestedLinks' = [nestedLinks EXCEPT !["p"]["q"] = @ \cup {"a"}]
        /\ newLinks' = (<<"p", "q">> :> <<"a">>)
        /\ builtQueue' = [i \in 1..2 |-> 4 + i]
        /\ firstBag' = firstBag (+) (1 :> 2)
        /\ count' = count + 1
====
