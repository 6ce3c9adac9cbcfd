// Translates the calls of an older overlay for `spans_calls_side.rs`.

use testbed::{Side, View};

use super::Call;
use adapter::{Change, Start};

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::{How as Ending, Value};

    pub enum Call {
        SetClock(u64),
        Start(Start),
        Change(usize, Change),
        End(usize, Ending),
    }

    pub struct Start {
        pub has_tracer: bool,
        pub kind: usize,
        pub parent: Option<usize>,
        pub attributes: Vec<(&'static str, Value)>,
        pub links: Vec<u64>,
        pub delay: u64,
    }

    pub enum Change {
        Attribute(&'static str, Value),
        Event(&'static str),
        EventWithAttribute(&'static str, Value),
        EventWithSeverity(usize),
        Ok,
        Error(&'static str),
    }

    pub mod side {
        use super::super::{api, doubles};
        include!("spans_calls_side.rs");
    }
}

#[derive(Default)]
pub struct Service(adapter::side::Service);

impl Side<Call> for Service {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let change = adapter::Call::Change;
        let call = match call.clone() {
            Call::SetClock(seconds) => adapter::Call::SetClock(seconds),
            Call::Start {
                traced,
                kind,
                child_of,
                attributes,
                links,
                delay,
            } => adapter::Call::Start(Start {
                has_tracer: traced,
                kind,
                parent: child_of,
                attributes,
                links,
                delay,
            }),
            Call::SetAttribute(span, key, value) => change(span, Change::Attribute(key, value)),
            Call::AddEvent(span, name) => change(span, Change::Event(name)),
            Call::AddEventWithAttrs(span, key, value) => {
                change(span, Change::EventWithAttribute(key, value))
            }
            Call::AddEventWithSeverity(span, severity) => {
                change(span, Change::EventWithSeverity(severity))
            }
            Call::SetOk(span) => change(span, Change::Ok),
            Call::SetError(span, message) => change(span, Change::Error(message)),
            Call::End(span, how) => adapter::Call::End(span, how),
            // An overlay may have added calls, which it handles itself.
            _ => return,
        };
        self.0.apply(&call, view);
    }
}
