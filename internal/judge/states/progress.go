package states

// The rules that no state shows. Only a tester that drives the replicas can check them.
var (
	Progress = Rule{
		"progress", "8.2",
		"Without faults, all replicas become normal in one view and execute every request.",
	}
	MinorityDown = Rule{
		"progress-with-minority-down", "2.2",
		"While a minority is down, the others become normal in one view and execute every request.",
	}
	OneWayCut = Rule{
		"progress-with-one-way-cut", "",
		"While one replica cannot send or cannot receive, the others execute every request. " +
			"The paper's protocol does not promise this.",
	}
	ReplyAgain = Rule{
		"reply-again", "4.1",
		"The primary answers a repeat of a client's latest request once it is executed.",
	}
	CatchUp = Rule{
		"catch-up", "4.1",
		"Every replica joins the view and fetches the committed ops, also if no request follows.",
	}
	NoCrash = Rule{
		"no-crash", "", "A replica handles every input that the network and the clients can cause.",
	}
)
