---- MODULE Flows ----
\* Each definition whose name begins with Lost or Kept is 7 if the variable is. The pinned TLC
\* gives 0 for the former.
EXTENDS Naturals, Sequences
CONSTANTS Shift(_)
VARIABLE seven
Given == <<0, seven, 0>>
Zeros == [i \in 1..3 |-> seven - 7]
Patched == [Zeros EXCEPT ![2] = seven]
Listed == [<<0, 0, 0>> EXCEPT ![2] = seven]
Rest(s) == Tail(s)
OtherRest(s) == Tail(s)
Patch(f) == [f EXCEPT ![2] = seven]
Apply(Op(_), s) == Op(s)
Forward(Op(_), s) == Apply(Op, s)
Make(Op(_)) == Tail(Op(Zeros))
ApplyListed(Op(_)) == Op(Listed)
RECURSIVE Drop(_, _)
Drop(s, n) == IF n = 0 THEN s ELSE Drop(Tail(s), n - 1)
ByRow == INSTANCE Shifts WITH Row <- Patched, Move <- Rest
Of(r) == INSTANCE Shifts WITH Row <- r, Move <- Rest

LostDirectly == Tail(Patched)[1]
LostByParameter == Rest(Patched)[1]
LostByPatch == Tail(Patch(Zeros))[1]
LostByRecursion == Drop(Patched, 1)[1]
LostByOperator == Apply(Rest, Patched)[1]
LostByStandardOperator == Apply(Tail, Patched)[1]
LostByLambda == Apply(LAMBDA s : Tail(s), Patched)[1]
LostByTwoCalls == Forward(Rest, Patched)[1]
LostByResult == Make(Patch)[1]
LostByInstance == ByRow!Second
LostByInstanceOperator == ByRow!Moved(Patched)
LostByInstanceParameter == Of(Patched)!Second
LostByReplacedValue == Tail(Given)[1]
LostByReplacedOperator == Shift(Patched)[1]
LostByHead == Tail(Head(<<Patched>>))[1]
LostByField == Tail([row |-> Patched].row)[1]
LostByAt == [<<Patched>> EXCEPT ![1] = Tail(@)][1][1]
LostByChoice == Tail(CHOOSE s \in {Patched} : TRUE)[1]
LostByBoundName == (CHOOSE t \in {Tail(s) : s \in {Patched}} : TRUE)[1]
LostByFunction == [s \in Seq(Nat) |-> Tail(s)][Patched][1]
LostOnTheRight == (<<>> \o Patched)[2]
LostByAppendedItem == Tail(Append(<<>>, Patched)[1])[1]
LostByLongPath == Tail([<<Zeros>> EXCEPT ![1][2] = seven][1])[1]
LostByNewItem == Tail([<<Listed>> EXCEPT ![1] = Patched][1])[1]
LostByEarlierChange == [<<Zeros>> EXCEPT ![1][2] = seven, ![1] = Tail(@)][1][1]
LostByBody == Tail([i \in 1..2 |-> Patched][1])[1]
LostByUnion == Tail(CHOOSE s \in UNION {{Patched}} : TRUE)[1]
LostByTupleOfNames == (CHOOSE t \in {Tail(s) : <<s, n>> \in {<<Patched, 1>>}} : TRUE)[1]
LostByTwoArguments == [s \in Seq(Nat), n \in Nat |-> Tail(s)][Patched, 1][1]
LostUnderAPrime == Tail(Patched')[1]
LostOverAUnion == Head([[i \in UNION {1..3} |-> seven - 7] EXCEPT ![1] = seven])
LostIfRecursive == LET f[i \in 1..3] == IF i = 1 THEN seven - 7 ELSE f[i - 1]
                   IN Head([f EXCEPT ![1] = seven])
LostInACondition == (IF Head(Tail(Patched)) = 7 THEN <<7>> ELSE <<0>>)[1]
LostAfterAnApplication == LET Both(f) == IF f[2] = 7 THEN Head(Tail(f)) ELSE 1 IN Both(Patched)

KeptInATuple == Rest(Listed)[1]
KeptByOperator == ApplyListed(Rest)[1]
KeptWithoutSequences == Apply(LAMBDA s : s[2], Patched)
KeptBesideAPatch == Rest(Listed)[1] + Patched[1]
KeptLength == <<Len(Patched) + 4>>[1]
KeptBesideAField == Tail([[row |-> [i \in 1..3 |-> seven], n |-> 0] EXCEPT !.n = 1].row)[1]
KeptAtAnIndex == Tail(<<Listed>>[Patched[1] + 1])[1]
KeptWithoutAPatch == Tail([i \in 1..3 |-> 7])[1]
KeptWithoutAnApplication == Head(Tail(Patched))
KeptOverAList == Head(SubSeq([[i \in {1, 2} |-> seven - 7] EXCEPT ![2] = seven], 2, 2))
KeptBelowAField == [item |-> Head(Tail(Patched \o <<>>))].item
KeptInAnIndex == <<0, 0, 0, 0, 0, 0, 7>>[Head(Tail(Patched))]
KeptUnderAQuantifier == IF \E s \in {Patched} : Append(s, 1) = <<0, 7, 0, 1>> THEN 7 ELSE 0
KeptBehindAnAt == Head([<<Patched>> EXCEPT ![1] = IF @[2] = 7 THEN Head(Tail(@)) ELSE 1])
KeptAsAnItem == Append(<<>>, Patched)[1][2]
KeptInAQueue == [[n \in 1..2 |-> Append(<<0>>, seven)] EXCEPT ![1] = Tail(@)][1][1]
KeptInAChangedQueue == Tail([[n \in 1..2 |-> <<0>>] EXCEPT ![1] = Append(@, seven)][1])[1]
KeptInAnotherField == Tail([row |-> Listed, other |-> Patched].row)[1]
KeptAroundAPatch == Tail(<<<<0, Patched>>>>[1])[1][2]
====
