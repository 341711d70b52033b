package nodes_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/traces"
)

// run runs options that are valid.
func run(t *testing.T, options nodes.Options) *nodes.Result {
	t.Helper()
	result, err := nodes.Run(options)
	require.NoError(t, err)
	require.Empty(t, result.Undecided)
	return result
}

func TestOneSeedIsOneRun(t *testing.T) {
	t.Parallel()
	options := nodes.Options{Seed: 7, Ticks: 400}
	first := run(t, options)
	assert.Equal(t, first, run(t, options))
	options.Seed++
	assert.NotEqual(t, first.Digest, run(t, options).Digest)
}

// The digests fold the frames of processes and what clients were told. They change with every
// change of the simulator, the host or the core: run these seeds twice and put in what comes out.
func TestTheBytesOfARunAreThoseOfItsSeed(t *testing.T) {
	t.Parallel()
	var digests string
	for seed := range uint64(4) {
		digests += fmt.Sprintf("%016x ", run(t, nodes.Options{Seed: seed, Ticks: 600}).Digest)
	}
	assert.Equal(t, "48bb65de1b7da96d 7f80b2a54dcdfc4b 27da39ef4e2ae10f 3ee8e0306e791530 ", digests)
}

// As the digests, for the bytes of a trace. To record a run changes nothing of it.
func TestTheTraceOfASeedHasThePinnedHash(t *testing.T) {
	t.Parallel()
	options, hash := nodes.Options{Seed: 7, Ticks: 600}, sha256.New()
	unrecorded := run(t, options)
	header, err := nodes.TraceHeader(options, "")
	require.NoError(t, err)
	w, err := traces.NewWriter(hash, header)
	require.NoError(t, err)
	options.Trace = record.New(w, record.Options{})
	assert.Equal(t, unrecorded.Digest, run(t, options).Digest)
	require.NoError(t, w.Close())
	assert.Equal(t, "9e04909f0be6597cd5f4a33a31a832bc384a4d28b21bd278f6ee24965c93ce60",
		fmt.Sprintf("%x", hash.Sum(nil)))
}

func TestAKindOfFaultThatIsAskedForHappens(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		result := run(t, nodes.Options{Seed: seed, Ticks: 200, Only: []string{"kill"}})
		assert.True(t, result.Passed, result.String())
		assert.Positive(t, result.Injected["kill"], "seed %d", seed)
	}
}

// A blackout waits for a rare point, which a correct run need not reach.
func TestARunIsUndecidedIfNoChosenFaultStrikes(t *testing.T) {
	t.Parallel()
	for _, options := range []nodes.Options{
		{Seed: 31, Ticks: 500, Only: []string{"blackout"}},
		{Seed: 31, Ticks: 500, Only: []string{"kill"}, Calm: true},
	} {
		result, err := nodes.Run(options)
		require.NoError(t, err)
		require.Empty(t, result.Injected, "the runs have changed, so pick another seed")
		assert.Nil(t, result.Failure)
		assert.Contains(t, result.Undecided, "none of the chosen faults")
	}
}

// What the clients ask for, and how many they are, moves no other source of chance: links are
// cut at the same ticks.
func TestTheWeatherIsTheSameWhateverTheClientsDo(t *testing.T) {
	t.Parallel()
	only := []string{"partition", "clog", "filter"}
	weather := map[uint64]bool{}
	seeds := longtest.Size[uint64](10, 3)
	for seed := range seeds {
		one := run(t, nodes.Options{Seed: seed, Replicas: 3, Only: only, Clients: 1})
		many := run(t, nodes.Options{Seed: seed, Replicas: 3, Only: only, Clients: 9, Groups: 4})
		writes := run(t, nodes.Options{Seed: seed, Replicas: 3, Only: only, Clients: 1, Writes: true})
		assert.Equal(t, one.Weather, writes.Weather, "seed %d", seed)
		require.True(t, many.Passed, many.String())
		require.NotEqual(t, one.Digest, many.Digest)
		assert.Equal(t, one.Weather, many.Weather, "seed %d", seed)
		weather[one.Weather] = true
	}
	assert.Greater(t, uint64(len(weather)), seeds/2)
}

func TestSeedsPass(t *testing.T) {
	t.Parallel()
	longtest.Skip(t) // make verify runs such a sample too.
	for seed := range uint64(40) {
		result := run(t, nodes.Options{Seed: seed, Ticks: 600})
		assert.True(t, result.Passed, result.String())
	}
}

// A replica of a group that is cut off stays held, while the other groups fill the WAL.
func TestAHeldReplicaDoesNotPinTheWAL(t *testing.T) {
	t.Parallel()
	result := run(t, nodes.Options{Seed: 22, Only: []string{"old_copy", "leave_view"}})
	assert.True(t, result.Passed, result.String())
}

func TestRestoredVolumesHealOrStayHeld(t *testing.T) {
	t.Parallel()
	seen := map[string]int{}
	const known = 8 // Few seeds heal their copies. After a change, the search goes on from here.
	for seed := uint64(known); len(seen) < 3; seed++ {
		require.Less(t, seed, uint64(30), "the seeds have only had %v", seen)
		result := run(t, nodes.Options{Seed: seed, Ticks: 500, Only: []string{"old_copy", "member"}})
		require.True(t, result.Passed, result.String())
		maps.Copy(seen, result.Ruins)
	}
	assert.ElementsMatch(t, []string{"copies_healed", "copies_held", "copy_of_other_voters"},
		slices.Collect(maps.Keys(seen)))
}

// If 48 clients took turns at a table of 16 rows, they would need more time than a run has.
func TestMoreClientsThanRowsAreAnsweredInTime(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		result := run(t, nodes.Options{Seed: seed, Groups: 1, Clients: 48})
		assert.True(t, result.Passed, result.String())
		if strings.Contains(strings.Join(result.Features, " "), " table=16 ") {
			return
		}
	}
	assert.Fail(t, "no seed has such a table")
}

func TestClustersOfEverySizePass(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size[uint64](6, 1)
	for replicas := 1; replicas <= 6; replicas++ {
		for seed := range seeds {
			result := run(t, nodes.Options{Seed: seed, Ticks: 500, Replicas: replicas})
			assert.True(t, result.Passed, result.String())
			calm := run(t, nodes.Options{Seed: seed, Ticks: 100, Replicas: replicas, Calm: true})
			assert.True(t, calm.Passed, calm.String())
			assert.Zero(t, calm.Crashes)
		}
	}
}

// Each rule that a host or a core breaks on purpose is found, by the check that is there for it,
// within a few seeds.
func TestEachDefectIsCaught(t *testing.T) {
	t.Parallel()
	const seeds = 60
	for name, want := range map[string][]string{
		"report_before_flush": {nodes.FailPromise, nodes.FailDurability, nodes.FailDurableFirst},
		"execute_twice":       {nodes.FailExecution},
		"no_sessions":         {nodes.FailExecution},
		"sessions_volatile":   {nodes.FailState},
		"local_reads":         {nodes.FailRead, nodes.FailHistory},
		"volatile_view": {
			nodes.FailMonotone, nodes.FailStorage, nodes.FailContradiction, nodes.FailDurableFirst,
		},
		"send_first":    {nodes.FailDurableFirst},
		"narrow_repair": {nodes.FailStalled, nodes.FailContradiction},
		"start_hollow": {
			nodes.FailPromise, nodes.FailContradiction, nodes.FailStalled, nodes.FailAgreement,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			options := nodes.Options{Ticks: 800, Clients: 8}
			if defect, err := replica.ParseDefect(name); err == nil {
				options.Defects = defect
			} else {
				options.Core, err = vsr.ParseDefect(name)
				require.NoError(t, err)
			}
			first := uint64(1)
			if testing.Short() && name == "start_hollow" {
				first = 17 // Earlier seeds miss it. After a change, the search goes on from here.
			}
			if name == "send_first" {
				first = 2 // This defect also stalls an adoption within view 0, which seed 1 has first.
			}
			for options.Seed = first; options.Seed <= seeds; options.Seed++ {
				if result := run(t, options); !result.Passed {
					t.Log(result)
					assert.Contains(t, want, result.Failure.Kind, result.String())
					return
				}
			}
			assert.Fail(t, "no seed fails")
		})
	}
}

func TestOptionsOutOfRangeAreRefused(t *testing.T) {
	t.Parallel()
	for want, options := range map[string]nodes.Options{
		"ticks -1: expected at least 1":       {Ticks: -1},
		"replicas 7: expected 1 to 6":         {Replicas: 7},
		`season "spring": expected storm`:     {Season: "spring"},
		`workload "queue": expected register`: {Workload: "queue"},
		"groups 41: expected 1 to 40":         {Groups: 41},
		"clients 257: expected 1 to 256":      {Clients: 257},
		`only "flood": expected one of lose`:  {Only: []string{"kill", "flood"}},
	} {
		require.ErrorContains(t, options.Validate(), want)
		_, err := nodes.Run(options)
		require.ErrorContains(t, err, want)
	}
}

func TestClientsThatOnlyWriteReadNothing(t *testing.T) {
	t.Parallel()
	for seed := range uint64(6) {
		options := nodes.Options{Seed: seed, Ticks: 200, Groups: 2, Clients: 8, Calm: true}
		both := run(t, options)
		options.Writes = true
		writes := run(t, options)
		require.True(t, writes.Passed, writes.String())
		assert.Empty(t, writes.Reads)
		if len(both.Reads) > 0 {
			assert.Greater(t, writes.Requests, both.Requests)
			return
		}
	}
	assert.Fail(t, "no seed reads")
}

func TestACommandNamesWhatIsNotUsual(t *testing.T) {
	t.Parallel()
	assert.Equal(t, "viewstamp sim nodes --seeds 4..4 --ticks 9 --replicas 2 --groups 3 --clients 4 "+
		"--writes --only kill,rot --defect execute_twice --defect no_nonce",
		nodes.Options{
			Seed: 4, Ticks: 9, Replicas: 2, Groups: 3, Clients: 4, Writes: true,
			Only:    []string{"kill", "rot"},
			Defects: replica.DefectExecuteTwice, Core: vsr.DefectNoNonce,
		}.Command())
	assert.True(t, slices.Contains(nodes.FeatureNames(), "rot"))
}

func TestARunSaysWhichChecksItDoesWithout(t *testing.T) {
	t.Parallel()
	assert.Empty(t, nodes.Options{Writes: true}.LeavesOut())
	assert.Equal(t, []string{"promise_read", "promise_stored", "acknowledged_stored"},
		nodes.Options{Calm: true}.LeavesOut())
}

func TestAWorkloadIsThatOfAllGroups(t *testing.T) {
	t.Parallel()
	result := run(t, nodes.Options{Seed: 3, Ticks: 100, Groups: 2, Workload: "register"})
	require.True(t, result.Passed, result.String())
	assert.Contains(t, result.Scenario(), "[register register]")
	again, err := nodes.ParseScenario("it", result.Scenario())
	require.NoError(t, err)
	assert.Equal(t, "register", again.Workload)
}
