package sim

// This file says which events a range of seeds of the simulator of cores must contain.
//
// A range must not fail by chance. An event is therefore required only of a range that has it eight
// times on average. "make test-coverage" measures the rates, and names each event that is too rare.
