// Former names, which the grader adds to this module for older overlays.

impl<N: Replica> Following<N> {
    pub(crate) fn happen(&mut self, call: &Call) {
        self.perform(call);
    }

    pub(crate) fn look(&self, is_wanted: impl Fn(u64) -> bool) -> (Records, Progress) {
        let records = self.read_some(is_wanted);
        (records, self.runtime.run(self.node.progress()))
    }

    pub(crate) fn look_closely(&self) -> (Records, Progress) {
        self.read_while_stopped()
    }
}

impl Script {
    pub(crate) fn positions(&self, records: &Records) -> Vec<(usize, usize)> {
        let positions = self.positions_with(records).into_iter();
        positions.map(|at| (at.leader, at.changes)).collect()
    }
}
