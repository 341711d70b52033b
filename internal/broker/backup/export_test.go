package backup

// CreateFrom is Create through anything that answers queries.
var CreateFrom = create
