---- MODULE Networks ----
\* One step sends on each kind of network.
EXTENDS Naturals, Sequences, Bags, TLC
VARIABLES set, bag, numberBag, queue, tupleQueue, idle, numberLinks, nestedLinks, newLinks, count,
          builtQueue, firstBag, tupleLinks, busyLinks, drainedLinks, tupleGrid, tupleSets, token
M(kind) == [kind |-> kind, n |-> 0]
Init == /\ set = {M("a")} /\ bag = SetToBag({M("a")}) /\ numberBag = SetToBag({1})
        /\ queue = <<1, 2>> /\ tupleQueue = << <<"a", 1>> >> /\ idle = <<1>>
        /\ numberLinks = [n \in 1..2 |-> <<"z">>]
        /\ nestedLinks = [from \in {"p", "q"} |-> [to \in {"p", "q"} |-> {}]]
        /\ newLinks = <<>> /\ count = 0 /\ builtQueue = <<5>> /\ firstBag = EmptyBag
        /\ tupleLinks = << <<1>>, <<>> >> /\ busyLinks = << <<1>>, <<2>> >>
        /\ drainedLinks = << <<1>>, <<2>> >> /\ tupleSets = <<{1}, {2}>>
        /\ tupleGrid = << << <<>>, <<1>> >>, << <<>>, <<>> >> >> /\ token = << <<"a", 1>> >>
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
        /\ tupleLinks' = << <<>>, <<2>> >>
        /\ busyLinks' = [busyLinks EXCEPT ![1] = Append(@, 3)]
        /\ drainedLinks' = [drainedLinks EXCEPT ![1] = Tail(@)]
        /\ tupleSets' = [tupleSets EXCEPT ![2] = @ \cup {3}]
        /\ tupleGrid' = [tupleGrid EXCEPT ![1][2] = Tail(@), ![2][1] = Append(@, 2)]
        /\ token' = Append(Tail(token), <<"b", 2>>)
        /\ count' = count + 1
====
