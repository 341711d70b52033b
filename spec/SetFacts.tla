------------------------------- MODULE SetFacts -------------------------------
(* Facts about the sizes of finite sets. The solver cannot count, so a proof     *)
(* lists the ones that it needs under Axioms. The prover then proves each one    *)
(* for sets of any size, by counting the regions of their Venn diagram.          *)
EXTENDS Naturals, Sequences, FiniteSets

\* Two subsets that are together larger than the whole have a common member.
Overlap(Whole) ==
  \A A, B \in SUBSET Whole :
    Cardinality(A) + Cardinality(B) > Cardinality(Whole) => A \cap B # {}

\* The next four facts count Items, such as votes, by their owners in Whole.
OneEach(Items, owner(_)) == \A a, b \in Items : owner(a) = owner(b) => a = b

\* If some items are as many as their owners, each owner has one.
OwnersMatch(Items, owner(_), Whole) ==
  \A A \in SUBSET Items, B \in SUBSET Whole :
    Cardinality(A) = Cardinality(B) /\ { owner(a) : a \in A } = B => OneEach(A, owner)

\* Overlap, for items with different owners.
OwnersOverlap(Items, owner(_), Whole) ==
  (\A a \in Items : owner(a) \in Whole) =>
    \A A \in SUBSET Items, B \in SUBSET Whole :
      Cardinality(A) + Cardinality(B) > Cardinality(Whole) /\ OneEach(A, owner) =>
        \E a \in A : owner(a) \in B

\* If there are as many items with different owners as there are owners, each owner has one.
OwnersCover(Items, owner(_), Whole) ==
  (\A a \in Items : owner(a) \in Whole) =>
    \A A \in SUBSET Items, B \in SUBSET Whole :
      Cardinality(A) >= Cardinality(Whole) /\ OneEach(A, owner) =>
        \A b \in B : \E a \in A : owner(a) = b

\* If there are fewer items than owners, some owner has none.
OwnersExceed(Items, owner(_), Whole) ==
  \A A \in SUBSET Items, B \in SUBSET Whole :
    Cardinality(A) < Cardinality(B) => \E b \in B : \A a \in A : owner(a) # b

\* A set is at least as large as each of its subsets.
Monotone(Whole) == \A A, B \in SUBSET Whole : A \subseteq B => Cardinality(A) <= Cardinality(B)

\* A sequence without repeats has as many values as it is long.
Distinct(s) == \A i, j \in 1..Len(s) : s[i] = s[j] => i = j
CountsValues(Lists, values(_)) ==
  \A s \in Lists :
    Distinct(s) /\ values(s) = { s[i] : i \in 1..Len(s) } => Cardinality(values(s)) = Len(s)
===============================================================================
