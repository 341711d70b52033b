package nodes

// detachOrShutDown injects the two ends of a process that its kernel's boot id misjudges (R15).
func (p *process) detachOrShutDown() {
	const outOf = 10_000
	s, r := p.s, &p.s.plan.rates
	if s.possible(r.Detach) && p.up && s.plan.atlas.mayLosePower(p) &&
		s.inject(s.chances.moments, "detach", p.site(), r.Detach, outOf) {
		p.crash(false)
		p.mount++ // The page cache is lost, and the boot id stays.
		p.disk.PowerLoss(nil)
	}
	// After a clean shutdown any process may lose power. Its log must stay whole and trusted.
	if s.possible(r.Shutdown) && p.up && !p.latent && !p.owesWrite() && p.mayDoubt() &&
		s.inject(s.chances.moments, "shutdown", p.site(), r.Shutdown, outOf) {
		p.runs++
		if err := p.storage.Seal(); err != nil {
			s.fail(FailStorage, "process %d: clean shutdown: %v", p.id, err)
		}
		s.check.logged(p)
		p.crash(true)
	}
}
