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

KeptInATuple == Rest(Listed)[1]
KeptByOperator == ApplyListed(Rest)[1]
KeptWithoutSequences == Apply(LAMBDA s : s[2], Patched)
KeptBesideAPatch == Rest(Listed)[1] + Patched[1]
KeptLength == <<Len(Patched) + 4>>[1]
KeptBesideAField == Tail([[row |-> [i \in 1..3 |-> seven], n |-> 0] EXCEPT !.n = 1].row)[1]
KeptAtAnIndex == Tail(<<Listed>>[Patched[1] + 1])[1]
KeptWithoutAPatch == Tail([i \in 1..3 |-> 7])[1]
====
