// Former names, which the grader adds to this module for older overlays.

impl Network {
    pub(super) fn one_outcome(&self) -> Result<(), BrokenRule> {
        check_one_outcome(self)
    }

    pub(super) fn all_told(&self, txn: Option<&str>, is_over: bool) -> Result<(), BrokenRule> {
        let recipients = if is_over {
            Recipients::All
        } else {
            Recipients::Reachable
        };
        match txn {
            Some(txn) if !self.state().transactions.contains_key(txn) => Ok(()),
            Some(txn) => check_told(self, txn, recipients),
            None => check_all_told(self, recipients),
        }
    }
}
