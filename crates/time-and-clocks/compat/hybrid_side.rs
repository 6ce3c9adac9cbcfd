// Translates the calls of an older overlay for `hybrid_clock_side.rs`.

use super::super::world;
use super::{Call, Than};

pub use adapter::side::Released as Node;

/// Replaces today's `hybrid_calls`, because the overlay reads the events as its own types.
mod hybrid_calls {
    pub(super) use super::super::super::hybrid_calls::{Base, Call};
    pub(super) use super::super::{Event, Time};
}

fn translate(call: &Call) -> hybrid_calls::Call {
    use hybrid_calls::Base;
    use hybrid_calls::Call::{NewClock, Now, Pass, Receive, SetMachineClock};

    match *call {
        Call::NewClock { max_ahead_us } => NewClock { max_ahead_us },
        Call::Pass(seconds) => Pass(seconds),
        Call::SetMachineClock(ahead) => SetMachineClock(ahead),
        Call::Now => Now,
        Call::Receive { ms, than, counter } => {
            let base = match than {
                Than::WallClock => Base::WallClock,
                Than::LastEvent => Base::LastEvent,
            };
            Receive { ms, base, counter }
        }
    }
}

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    /// Only `Node::default` needs this, which older overlays do not have.
    const MAX_AHEAD_MS: u64 = 500;

    pub mod side {
        use super::super::{Call as OldCall, api, translate};
        include!("hybrid_clock_side.rs");

        /// A node that also compares the messages right at the limit, which today's node skips.
        pub struct Released(Node);

        impl Released {
            pub fn new(max_ahead_us: u64, ahead: f64) -> Self {
                Self(Node::new(max_ahead_us, ahead))
            }

            /// Makes the call. Returns the event for `Now` and `Receive`, and `None` otherwise.
            pub fn event(&mut self, call: &OldCall) -> Option<Event> {
                self.0.perform(&translate(call))
            }
        }

        impl Side<OldCall> for Released {
            fn apply(&mut self, call: &OldCall, view: &mut View) {
                let Some(event) = self.event(call) else {
                    return;
                };
                let call = event
                    .message
                    .map_or("now()".to_string(), |message| format!("receive{message:?}"));
                let name = format!(
                    "with the wall clock at start {:+} ms and max_ahead {:?}, {call}",
                    self.0.wall_ms(),
                    Duration::from_micros(self.0.max_ahead_us),
                );
                let result = match event.result {
                    Ok(time) => format!("{time:?}"),
                    Err(time) => format!("TooFarAhead{time:?}"),
                };
                view.text(name, result, event.rule());
            }
        }
    }
}
