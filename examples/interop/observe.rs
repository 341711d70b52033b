
// run.sh appends this read-only accessor to its private copy of the crate, whose status and log
// are not public.
impl<S: Service> Replica<S> {
    pub fn observe(&self) -> (&'static str, &impl serde::Serialize, impl serde::Serialize) {
        let status = match self.status {
            Status::Normal => "normal",
            Status::ViewChange => "view_change",
            Status::Recovering => "recovering",
        };
        (status, &self.log, self.committed)
    }
}
