package linearizability

// mutexSpecification is a lock that starts free. As in Knossos, any client may release it.
var mutexSpecification = specification{
	model: Mutex, opaque: true,
	machine: &machine{
		initial: false, twins: true,
		step: func(held any, o *Operation) (bool, any) {
			return held == (o.Kind == Release), o.Kind == Acquire
		},
		describe: func(held any) string {
			if held.(bool) {
				return "held"
			}
			return "free"
		},
	},
}
