package tlc

import "slices"

// Java's options for a run that is over before its compilers have paid off, and for
// one that is not.
var (
	shortRun = []string{"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"}
	longRun  = []string{"-XX:+UseParallelGC"}
)

// lateFirstCompiler keeps Java from compiling the code that only a start needs, which would take a
// third of a small run's CPU time. It also turns off the counters for jstat, with which Java times
// its compilers and each class that it loads.
var lateFirstCompiler = []string{
	"-XX:Tier3InvocationThreshold=700", "-XX:Tier3MinInvocationThreshold=300",
	"-XX:Tier3CompileThreshold=3000", "-XX:-UsePerfData",
}

// lateCompilers are options for a run of unknown length.
var lateCompilers = slices.Concat(lateFirstCompiler, []string{
	"-XX:Tier4InvocationThreshold=600000", "-XX:Tier4MinInvocationThreshold=80000",
	"-XX:Tier4CompileThreshold=1500000", "-XX:Tier4BackEdgeThreshold=4000000",
})

// searchCompilers are options for searches of unknown length.
//
// By default, the code of Java's first compiler records each branch and call for the second
// compiler, and that slows it down. Here only the interpreter records them, before a method is
// first compiled. The second compiler needs that profile: without any, a long search loses a fifth
// of its speed. It starts after millions of calls, so a search of a few seconds does without it.
var searchCompilers = slices.Concat(lateFirstCompiler, []string{
	"-XX:+UnlockDiagnosticVMOptions", "-XX:-C1ProfileBranches", "-XX:-C1ProfileCalls",
	"-XX:-C1ProfileVirtualCalls", "-XX:-C1ProfileInlinedCalls", "-XX:-C1ProfileCheckcasts",
	"-XX:Tier0ProfilingStartPercentage=10",
	"-XX:Tier4InvocationThreshold=6000000", "-XX:Tier4MinInvocationThreshold=800000",
	"-XX:Tier4CompileThreshold=15000000", "-XX:Tier4BackEdgeThreshold=40000000",
	// Compiled code compares its counts with those thresholds once in 2^16 calls or 2^18 loops.
	"-XX:Tier3InvokeNotifyFreqLog=16", "-XX:Tier3BackedgeNotifyFreqLog=18",
})

// anySizeRun has all options of a JVM for searches of any size.
var anySizeRun = slices.Concat(longRun, searchCompilers, []string{
	// Only Linux has transparent huge pages, and not every Java has the first compiler.
	"-XX:+IgnoreUnrecognizedVMOptions",
	// A new heap then takes far fewer page faults. Java need not warn if the system refuses.
	"-XX:+UseTransparentHugePages", "-Xlog:pagesize=off:stderr",
	// TLC uses this pool only for the two halves of its set of fingerprints. It would wake a thread
	// for each TLCGet("distinct"), just to add two numbers.
	"-Djava.util.concurrent.ForkJoinPool.common.parallelism=0",
})

// CompilerOptions returns Java's options for a run of unknown length. They pay only with the class
// archive, so there are none without it.
func (t *Tools) CompilerOptions() []string {
	if !t.kit.isReady {
		return nil
	}
	return lateCompilers
}
