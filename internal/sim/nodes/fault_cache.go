package nodes

// detachOrShutDown injects the two faults for which the kernel's boot id is misleading (R15). A
// detached volume loses the page cache without a reboot. A clean shutdown loses nothing despite
// one.
func (p *process) detachOrShutDown() {
	const outOf = 10_000
	s, r := p.s, &p.s.plan.rates
	if s.possible(r.Detach) && p.Up && p.MayLosePower() &&
		s.inject(s.random.timing, "detach", p.Site(), r.Detach, outOf) {
		p.Crash(false)
		p.mount++ // The page cache is lost, and the boot id stays.
		p.LoseCache()
	}
	// After a clean shutdown any process may lose power. Its log must stay whole and trusted.
	if s.possible(r.Shutdown) && p.Up && !p.unseenDamage && !p.hidesLostWrite() &&
		p.mayBecomeUntrusted() &&
		s.inject(s.random.timing, "shutdown", p.Site(), r.Shutdown, outOf) {
		p.runs++
		if err := p.storage.MarkCleanShutdown(); err != nil {
			s.fail(FailStorage, "process %d: clean shutdown: %v", p.ID, err)
		}
		s.check.afterLogWork(p)
		p.Crash(true)
	}
}
