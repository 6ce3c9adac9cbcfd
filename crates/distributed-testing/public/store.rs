//! A store for one value, with two bugs, for the other tests.

use crate::{Action, Failure, Step, System};

const LOST: &str = "the written value is lost";

/// Forgets its value in a crash, and returns garbage if it is read before the first write.
/// Connections have nothing to do with either bug.
#[derive(Default)]
pub(super) struct Store {
    connected: bool,
    written: bool,
    stored: bool,
    reading: bool,
}

impl System for Store {
    fn actions(&self) -> Vec<Action> {
        let names = ["connect", "disconnect", "write", "crash", "read"];
        names.map(|name| Action::new(name, &[])).into()
    }

    fn allows(&self, step: &Step) -> bool {
        step.name != "disconnect" || self.connected
    }

    fn apply(&mut self, step: &Step) {
        self.reading = step.name == "read";
        match step.name {
            "connect" => self.connected = true,
            "disconnect" => self.connected = false,
            "write" => {
                self.written = true;
                self.stored = true;
            }
            "crash" => self.stored = false,
            _ => {}
        }
    }

    fn check(&self) -> Result<(), String> {
        if !self.reading || self.stored {
            Ok(())
        } else if self.written {
            Err(LOST.to_owned())
        } else {
            Err("an empty store returns garbage".to_owned())
        }
    }
}

/// A history of steps without arguments, such as `"write crash read"`.
pub(super) fn history(names: &'static str) -> Vec<Step> {
    names.split(' ').map(|name| Step::new(name, &[])).collect()
}

/// The failure of a history that loses the written value.
pub(super) fn lost_value(names: &'static str) -> Failure {
    Failure {
        steps: history(names),
        message: LOST.to_owned(),
        flaky: false,
    }
}
