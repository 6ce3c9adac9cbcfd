// Former names, which the grader adds to this module for older overlays.

pub(super) use self::{
    Liveness as Word, MOVE_OFFSET as MOVED, PingRef as Question, Snapshot as State,
};
pub(super) use super::simulation::names::address;

pub(super) trait Node {
    fn new(settings: &Settings) -> Self
    where
        Self: Sized;
    fn take(&mut self, input: &Input) -> Outputs;
    fn shows(&self) -> State;
    fn looks_up(&self, id: &str) -> (bool, Option<BTreeMap<String, String>>);
}

impl<T: Implementation> Node for T {
    fn new(settings: &Settings) -> Self {
        Self::with_settings(settings)
    }

    fn take(&mut self, input: &Input) -> Outputs {
        self.handle(input)
    }

    fn shows(&self) -> State {
        self.snapshot()
    }

    fn looks_up(&self, id: &str) -> (bool, Option<BTreeMap<String, String>>) {
        (self.is_alive(id), self.metadata(id))
    }
}
