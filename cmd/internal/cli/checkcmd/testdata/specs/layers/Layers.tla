---- MODULE Layers ----
EXTENDS Naturals
VARIABLE x
H0(a) == a % 5
H1(a) == CASE a % 3 = 0 -> H0(a) [] a % 3 = 1 -> H0(a + 1) [] OTHER -> H0(a + 2)
H2(a) == CASE a % 3 = 0 -> H1(a) [] a % 3 = 1 -> H1(a + 1) [] OTHER -> H1(a + 2)
H3(a) == CASE a % 3 = 0 -> H2(a) [] a % 3 = 1 -> H2(a + 1) [] OTHER -> H2(a + 2)
H4(a) == CASE a % 3 = 0 -> H3(a) [] a % 3 = 1 -> H3(a + 1) [] OTHER -> H3(a + 2)
H5(a) == CASE a % 3 = 0 -> H4(a) [] a % 3 = 1 -> H4(a + 1) [] OTHER -> H4(a + 2)
H6(a) == CASE a % 3 = 0 -> H5(a) [] a % 3 = 1 -> H5(a + 1) [] OTHER -> H5(a + 2)
H7(a) == CASE a % 3 = 0 -> H6(a) [] a % 3 = 1 -> H6(a + 1) [] OTHER -> H6(a + 2)
H8(a) == CASE a % 3 = 0 -> H7(a) [] a % 3 = 1 -> H7(a + 1) [] OTHER -> H7(a + 2)
H9(a) == CASE a % 3 = 0 -> H8(a) [] a % 3 = 1 -> H8(a + 1) [] OTHER -> H8(a + 2)
H10(a) == CASE a % 3 = 0 -> H9(a) [] a % 3 = 1 -> H9(a + 1) [] OTHER -> H9(a + 2)
H11(a) == CASE a % 3 = 0 -> H10(a) [] a % 3 = 1 -> H10(a + 1) [] OTHER -> H10(a + 2)
H12(a) == CASE a % 3 = 0 -> H11(a) [] a % 3 = 1 -> H11(a + 1) [] OTHER -> H11(a + 2)
Init == x = 0
Next == x' = H12(x + 1)
Spec == Init /\ [][Next]_x
Small == x < 5
====
