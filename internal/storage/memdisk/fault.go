package memdisk

// Fault makes an operation fail, either with an error (Err) or silently. The zero Fault does
// nothing.
type Fault struct {
	// Err is what the caller gets, wrapped with operation and path. If it is nil, the operation
	// reports success.
	Err error
	// After makes the operation take full effect before it returns Err.
	After bool
	// Bytes is how many leading bytes of a failed write still take effect.
	Bytes int
	// Lost makes the disk drop a write: the page cache has it, and no sync brings it to the disk. The
	// loss becomes visible when the cache is dropped.
	Lost bool
	// Elsewhere misdirects a write: its sectors reach the disk at this place, and the intended place
	// keeps its old content.
	Elsewhere *Place
}

// Place is a sector of a file: Offset is a multiple of SectorBytes.
type Place struct {
	Path   string
	Offset int64
}

// before returns the error of a fault that keeps the operation from happening.
func (f *Fault) before() error {
	if f == nil || f.After {
		return nil
	}
	return f.Err
}

// after returns the error of an operation that has happened.
func (f *Fault) after() error {
	if f == nil || !f.After {
		return nil
	}
	return f.Err
}

// Inject makes the disk call f before each operation except Size, List and Close, and apply the
// fault that f returns. A nil f ends the injection. f must not call the disk.
func (d *Disk) Inject(f func(Operation) *Fault) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.inject = f
}

// InjectAt makes the n-th operation from now on fail, counted from 0, and no other.
func (d *Disk) InjectAt(n int, fault Fault) {
	count := 0
	d.Inject(func(Operation) *Fault {
		count++
		if count-1 == n {
			return &fault
		}
		return nil
	})
}

// Limit bounds the bytes of all files together; 0 is no bound. An operation that would exceed the
// bound fails with storage.ErrFull. The part of a write that fits still takes effect.
func (d *Disk) Limit(bytes int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.limitBytes = bytes
}

// UsedBytes is what counts against [Disk.Limit].
func (d *Disk) UsedBytes() int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.used()
}

func (d *Disk) used() int64 {
	sum := int64(0)
	for _, node := range d.cached {
		sum += node.cached.size
	}
	return sum
}

// room returns how many of growth additional bytes fit on the disk.
func (d *Disk) room(growth int64) int64 {
	if growth <= 0 || d.limitBytes == 0 {
		return growth
	}
	return min(growth, max(0, d.limitBytes-d.used()))
}

func (d *Disk) fault(op Operation) *Fault {
	if d.inject == nil {
		return nil
	}
	return d.inject(op)
}
