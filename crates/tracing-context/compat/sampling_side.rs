// Translates the calls of an older overlay for `sampling_calls_side.rs`.

use testbed::{Side, View};

use super::{Call, Shown};

pub use adapter::side::Ratios;

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::{Decision, Shown as Focus};

    pub enum Call {
        Root { name: &'static str },
        Child { parent: usize, name: &'static str },
        Received { flags: u8, name: &'static str },
    }

    pub mod side {
        use super::super::{api, doubles};
        include!("sampling_calls_side.rs");
    }
}

/// Replaces the helper that excuses a `todo!()`, because older overlays do not excuse one.
fn if_implemented<T>(call: impl FnOnce() -> T) -> Option<T> {
    Some(call())
}

pub struct Service(adapter::side::Service);

impl Service {
    pub fn new(shown: Shown) -> Self {
        Self(adapter::side::Service::new(shown))
    }
}

impl Side<Call> for Service {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let call = match *call {
            Call::Root { name } => adapter::Call::Root { name },
            Call::Child { of, name } => adapter::Call::Child { parent: of, name },
            Call::Received { flags, name } => adapter::Call::Received { flags, name },
        };
        self.0.apply(&call, view);
    }
}
