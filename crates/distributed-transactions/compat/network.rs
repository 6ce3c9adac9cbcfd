// Former names, which the grader adds to this module for older overlays.

impl Network {
    pub(super) fn returned(&self, txn: &str, committed: Option<bool>) {
        self.state().transaction(txn).result = match committed {
            Some(true) => Some(Ok(())),
            Some(false) => Some(Err(TwoPCError::Aborted)),
            None => None,
        };
    }
}
