package sim

// NewRandom lets the tests of package sim_test draw from a seed.
var NewRandom = newRandom
