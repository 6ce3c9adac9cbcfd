// Former names, which the grader adds to this module for older overlays. They must stay for as long
// as overlays of the releases that had them are supported.

impl Pbft {
    pub(super) fn deeds(&self, step: &Move) -> &[Action] {
        self.actions(step)
    }

    pub(super) fn executed(&mut self, state: &State) -> Vec<usize> {
        self.executed_requests(state)
    }

    pub(super) fn executions(&mut self, state: &State) -> Vec<Execution> {
        self.possible_executions(state)
    }
}
