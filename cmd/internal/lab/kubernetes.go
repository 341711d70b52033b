//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/membercmd"
	"github.com/viewstamp/viewstamp/internal/members"
)

// kubernetes takes the shipped StatefulSet through its life. It judges no pauses.
func kubernetes(c *cluster) {
	syscall.Umask(0o022) // The pods' user must be able to read the lab's files.
	c.must(os.Chmod(c.hostsFile(), 0o644))
	m, err := readManifest(filepath.Join(deployFolder, "viewstamp.yaml"))
	c.must(err)
	founding := c.blocksOf(installSection, labFence, 1)[0]
	removal := c.blocksOf(scaleSection, labFence, 1)[0]
	s := newStatefulSet(c, m)
	s.install(founding)
	s.startLoad(4)
	s.loseFirstVolume()
	s.scaleUp()
	s.scaleDown(removal)
	s.logf("all pods crash, and return at new addresses")
	s.kill(s.nodes...)
	s.reschedule(s.nodes...)
	s.awaitVoters()
	s.finish()
}

// follow runs the commands of a block of the guide in pod 0.
func (s statefulSet) follow(block string) {
	first := s.nodes[0]
	prefix := "$ kubectl exec " + s.podName(first) + " -- "
	for line := range strings.Lines(block) {
		command, found := strings.CutPrefix(line, prefix)
		if !found {
			s.must(fmt.Errorf("%s has the line %q, expected %q first", kubernetesGuide, line, prefix))
		}
		s.run(first.machine.command(s.inContainer(first, strings.Fields(command)...)...)...)
	}
}

func (s statefulSet) install(founding string) {
	for _, n := range s.nodes {
		s.provision(n)
	}
	s.start(s.nodes...)
	s.requireWaiting(s.nodes...)
	s.follow(founding)
	s.stop(s.nodes[0])
	s.reschedule(s.nodes[0])
	s.awaitVoters()
}

// requireWaiting fails unless pods keep running on empty volumes. It watches for longer than the
// start script tries to log in.
func (s statefulSet) requireWaiting(nodes ...*node) {
	s.sleep(10 * time.Second)
	for _, n := range nodes {
		if !n.running() || !s.isBlank(n) {
			s.must(fmt.Errorf("%s has exited or written to its volume, expected it to wait", n.name))
		}
	}
}

func (s statefulSet) loseFirstVolume() {
	s.logf("the founder returns with an empty volume, and reaches no peer")
	first := s.nodes[0]
	s.kill(first)
	s.replaceVolume(first)
	s.drop(first, "", s.nodes...)
	s.start(first)
	s.requireWaiting(first)
	s.logf("the founder reaches its peers, but cannot log in")
	s.heal()
	s.drop(first, fmt.Sprint("tcp sport ", clientPort), s.nodes...)
	s.awaitVoters()
	s.heal()
	s.awaitWrites()
}

func (s statefulSet) scaleUp() {
	s.logf("a new pod is killed after it has added itself, and before it has formatted its volume")
	early := s.addPod()
	s.drop(early, fmt.Sprint("tcp sport ", meshPort), s.nodes...)
	s.start(early)
	s.awaitMembers("the new pod is a member", func(r *members.Report) bool {
		return len(r.Members) == len(s.nodes)
	})
	s.kill(early)
	s.reschedule(early)

	s.logf("a new pod is killed as soon as its volume has files")
	late := s.addPod()
	s.start(late)
	s.await(late.name+" writes to its volume", func() bool { return !s.isBlank(late) })
	s.kill(late)
	s.start(late)
	s.awaitVoters()
	s.awaitWrites()
}

func (s statefulSet) scaleDown(removal string) {
	s.follow(removal)
	removed := slices.Clone(s.nodes[3:])
	s.nodes = s.nodes[:3]
	haveExited := func() bool { return !slices.ContainsFunc(removed, (*node).running) }
	s.await("the removed pods have stopped", haveExited)
	s.logf("the removed pods restart, as they do until the StatefulSet is scaled")
	s.start(removed...)
	s.await("the removed pods have refused to start", haveExited)
	s.awaitVoters()

	s.logf("a removed pod returns with a new volume")
	s.nodes = append(s.nodes, removed[0])
	s.replaceVolume(s.last())
	s.reschedule(s.last())
	s.awaitVoters()
	s.awaitWrites()
}

// awaitVoters waits until the members are exactly the pods, and all of them vote and are ready.
func (s statefulSet) awaitVoters() {
	s.awaitProbes()
	s.awaitMembers("the voters are the pods", func(r *members.Report) bool {
		isMissing := func(n *node) bool {
			m := r.At(fmt.Sprint(s.podHost(n), ":", s.port("mesh")))
			return m == nil || m.Client != fmt.Sprint(s.podHost(n), ":", s.port("client"))
		}
		return !r.Changing && len(r.Members) == len(s.nodes) && !slices.ContainsFunc(s.nodes, isMissing)
	})
	s.awaitProbes()
}

func (s statefulSet) awaitMembers(what string, holds func(*members.Report) bool) {
	admin := connect(s.cluster, s.nodes[0])
	defer admin.Close()
	s.await(what, func() bool {
		ctx, cancel := context.WithTimeout(s.ctx, writeTimeout)
		defer cancel()
		report, err := membercmd.List(ctx, admin)
		return err == nil && holds(report)
	})
}
