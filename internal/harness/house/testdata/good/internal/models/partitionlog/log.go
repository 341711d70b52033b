package partitionlog

type ActionKind int

const AppendPrepare ActionKind = 1

func appendPrepare() {}
