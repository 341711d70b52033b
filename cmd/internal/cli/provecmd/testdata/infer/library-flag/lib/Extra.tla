---- MODULE Extra ----
Yes == TRUE
THEOREM OfTheLibrary == [](~Yes)
====
