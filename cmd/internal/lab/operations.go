//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
)

// operationTrials returns the trials that change members. Those named operations-N take a cluster
// with the features of seed N through all operations. The others test the guards.
func operationTrials() (trials []trial) {
	for seed := 1; seed <= meshtest.PairwiseSeeds; seed++ {
		run := func(c *cluster) { newOperator(c, meshtest.FeaturesOf(seed)).operate() }
		s := scenario{title: fmt.Sprint("operations-", seed), run: run}
		trials = append(trials, trial{s, "operations", 3})
	}
	for _, s := range []scenario{
		{title: "remove-relay", run: removeRelay},
		{title: "replace-relay", run: replaceRelay},
		{title: "remove-beside-full", run: removeBesideFullDisk},
		{title: "full-learner", run: fullLearner},
	} {
		trials = append(trials, trial{s, "members", 3})
	}
	return trials
}

// operate joins, replaces and upgrades under load. It then restores a backup, and rebuilds.
func (o *operator) operate() {
	o.notef("%+v", o.features)
	founders := slices.Clone(o.nodes)
	for _, n := range founders {
		if o.features.Release {
			n.program = []string{o.Programs.Release}
			o.omitRecording("the release's traces have no choices")
		}
	}
	o.boot()
	o.cluster.startLoad(4)
	const absent = 6 // No machine has this number.
	if o.features.Learner {
		o.do(append([]string{"member", "add", "--no-wait"}, o.flagsOf(absent)...)...)
	}
	o.upgrade(founders[1:]...)
	for _, change := range [][]string{{"member", "add"}, {"member", "replace", o.address(1).Mesh}} {
		n := o.addNode()
		o.start(n)
		o.do(append(change, o.flagsOf(n.id)...)...)
		o.awaitWrites()
	}
	o.await("the replaced node has stopped", func() bool { return !founders[1].running() })
	o.upgrade(founders[0])
	raisesLevel := o.features.Release && metadata.LevelMax() > meshtest.LastLevel
	if o.features.Learner && raisesLevel { // A level needs all members.
		o.do("member", "remove", o.address(absent).Mesh)
	}
	o.await("the highest level is enabled", func() bool {
		_, err := o.online("level", "--enable", fmt.Sprint(metadata.LevelMax()))
		return err == nil
	})
	o.finishChange()

	backup, rebuild := filepath.Join(o.Scratch, "backup"), []string{"rebuild", "--yes"}
	o.do("backup", "create", backup)
	for _, n := range o.running() {
		rebuild = append(rebuild, "--from", n.directory)
	}
	o.recoverWith("restored", "backup", "restore", "--from", backup)
	o.recoverWith("rebuilt", rebuild...)
}

// upgrade restarts nodes with this build, one at a time.
func (o *operator) upgrade(nodes ...*node) {
	for _, n := range nodes {
		n.program = []string{o.Programs.Server}
		o.restart(n)
		o.awaitWrites()
	}
}

func (o *operator) awaitIdentity() (id string) {
	o.await("the cluster has an identity", func() bool {
		id = o.report().ClusterID
		return id != ""
	})
	return id
}

// recoverWith stops the cluster, and lets a command write new directories for the founders'
// machines. The new cluster must have another identity, and every write.
func (o *operator) recoverWith(suffix string, command ...string) {
	before := o.awaitIdentity()
	o.stop(o.running()...)
	o.validate()
	o.omitRecording("a restored or rebuilt cluster, which does not begin empty")
	founders := o.nodes[:o.founders]
	for _, n := range founders {
		n.directory = filepath.Join(o.Scratch, n.name+"-"+suffix)
		command = append(command, n.directory)
	}
	out, err := o.offline(command...)
	o.must(err)
	o.name = regexp.MustCompile(`cluster.name = "(.*)"`).FindStringSubmatch(out)[1]
	o.start(founders...)
	o.awaitReady(founders...)
	if o.awaitIdentity() == before {
		o.failf("the %s cluster has the identity of the old one", suffix)
	}
	_, problems := o.load.verify(false)
	for _, problem := range problems {
		o.failf("the %s cluster: %s", suffix, problem)
	}
}

// serving returns the operator of a cluster under load, which has no special features.
func serving(c *cluster) *operator {
	o := newOperator(c, meshtest.Features{})
	c.boot()
	c.startLoad(4)
	return o
}

// removeRelay tries to remove the only node that links the other two.
func removeRelay(c *cluster) {
	o := serving(c)
	c.keepLinks(func(a, _ *node) bool { return a.id == 0 })
	o.awaitListed("survives the loss of only 0")
	o.refused("node 1, 2 would reach no quorum", "member", "remove", "0")
	c.heal()
	o.awaitListed("survives the loss of 1")
	o.do("member", "remove", "0")
	c.await("node 0 has stopped", func() bool { return !c.nodes[0].running() })
	o.finishChange()
}

// replaceRelay lets a new node reach only the node that it is to replace. The change must wait.
func replaceRelay(c *cluster) {
	o := serving(c)
	n := o.addNode()
	c.keepLinks(func(a, b *node) bool { return a.id == 0 || a != n && b != n })
	c.start(n)
	replace := append([]string{"member", "replace", o.address(0).Mesh}, o.flagsOf(n.id)...)
	o.do(append(slices.Clone(replace), "--no-wait")...)
	o.awaitListed("node 3 would reach no quorum")
	c.awaitReady(n) // It has the data, through node 0.
	c.sleep(resumeMax)
	o.awaitListed("learner, replaces 0")
	c.heal()
	c.await("node 0 has stopped", func() bool { return !c.nodes[0].running() })
	o.finishChange()
}

// ownDisk gives a node a disk of its own, and returns a function that takes all its free space.
func (o *operator) ownDisk(n *node) (take func() *os.File) {
	o.makeImage(n.directory+".image", imageBytes)
	o.needs("loop devices", o.mountImage(n.directory+".image", n))
	n.directory = filepath.Join(n.directory, "data")
	return func() *os.File {
		filler, err := os.Create(n.directory + ".filler")
		o.must(err)
		fillDisk(filler)
		return filler
	}
}

// removeBesideFullDisk tries to leave two voters, of which one can store nothing.
func removeBesideFullDisk(c *cluster) {
	o := newOperator(c, meshtest.Features{})
	take := o.ownDisk(c.last())
	c.boot()
	c.startLoad(4)
	filler := take()
	c.await("node 2 is full", func() bool {
		fillDisk(filler) // The node gives up its reserve bit by bit.
		return adminStatus(c.last()).StorageFull
	})
	o.awaitListed("node 2 has a full disk")
	o.refused("first free space on node 2", "member", "remove", "0")
	c.must(filler.Truncate(0))
	o.finishChange()
}

// fullLearner adds a node whose disk fills up. The operator must be told.
func fullLearner(c *cluster) {
	o := serving(c)
	n := o.addNode()
	filler := o.ownDisk(n)()
	info, err := filler.Stat()
	c.must(err)
	c.must(filler.Truncate(info.Size() - 20<<20)) // Enough to boot, and less than the reserve needs.
	c.start(n)
	o.do(append([]string{"member", "add", "--no-wait"}, o.flagsOf(n.id)...)...)
	o.awaitListed("node 3 has a full disk")
	c.must(filler.Truncate(0))
	o.awaitListed("survives the loss of 1 of its 4 voters")
	o.finishChange()
}
