// Former names, which the grader adds to this module for older overlays.

impl History {
    #[track_caller]
    pub(super) fn go_on(&mut self) {
        self.advance();
    }
}
