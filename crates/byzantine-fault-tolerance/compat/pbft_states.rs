// Former names, which the grader adds to this module for older overlays.

impl Pbft {
    pub(super) fn deeds(&self, step: &Move) -> &[Action] {
        self.actions(step)
    }
}
