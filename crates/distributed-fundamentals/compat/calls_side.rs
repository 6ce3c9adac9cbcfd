// Translates the calls of an older overlay for `caller_side.rs` and `receivers_side.rs`.

use testbed::{Side, View};

use super::super::{ROUNDING_MS, ms_between, show_pauses};
use super::{Action, Ends, Judged, Requests, Try};
use call_script::Fate;

pub use adapter::caller::{answered_call_returns, distinct_keys};
pub use adapter::receiver::first_request_is_carried_out;

/// Replaces today's `call_script`, so that the overlay's own settings apply.
mod call_script {
    pub(super) use super::super::super::call_script::{AMPLE_BURST, Fate, Try};
    pub(super) use super::super::{DAY_MS, MAX_BACKOFF, Setup};

    pub enum Action {
        NewCaller(Setup),
        Call { tries: Vec<Try> },
        DroppedCall { request_arrives: bool },
        DroppedInPause,
        Calls { count: u32, each_try: Try },
        Idle { hours: u64 },
    }
}

/// Gives today's sides the names that they expect in their parent module.
mod adapter {
    use super::super::{Judged as Focus, Setup};

    pub enum Requests {
        One { key: u64, body_len: u64 },
        Many { first_key: u64, count: u64 },
    }

    trait Jitter {
        fn depends_on_jitter(&self) -> bool;
    }

    impl Jitter for Setup {
        fn depends_on_jitter(&self) -> bool {
            self.is_random()
        }
    }

    mod scripted_network {
        use super::super::api;
        include!("scripted_network_side.rs");
    }

    pub mod caller {
        use super::super::api;
        use super::{Jitter, scripted_network};
        include!("caller_side.rs");
    }

    pub mod receiver {
        use super::super::api;
        include!("receivers_side.rs");
    }
}

fn translate_try(old: &Try) -> call_script::Try {
    let fate = match old.ends {
        Ends::Response => Fate::Response,
        Ends::ResponseToAnother { key_offset } => Fate::ResponseToAnother { key_offset },
        Ends::PacketLost { request_arrives } => Fate::PacketLost { request_arrives },
        Ends::Timeout { request_arrives } => Fate::Timeout { request_arrives },
        Ends::Partitioned => Fate::Partitioned,
        Ends::ConnectionRefused => Fate::ConnectionRefused,
        Ends::Never { request_arrives } => Fate::Never { request_arrives },
    };
    call_script::Try {
        fate,
        after_ms: old.after_ms,
    }
}

pub struct Caller(adapter::caller::Caller);

impl Caller {
    pub fn new(judged: Judged) -> Self {
        Self(adapter::caller::Caller::new(judged))
    }
}

impl Side<Action> for Caller {
    fn apply(&mut self, action: &Action, view: &mut View) {
        use call_script::Action::{Call, Calls, DroppedCall, DroppedInPause, Idle, NewCaller};

        let action = match *action {
            Action::NewCaller(setup) => NewCaller(setup),
            Action::Call { ref tries } => Call {
                tries: tries.iter().map(translate_try).collect(),
            },
            Action::DroppedCall { request_arrives } => DroppedCall { request_arrives },
            Action::DroppedInPause => DroppedInPause,
            Action::Calls { count, ref tries } => Calls {
                count,
                each_try: translate_try(tries),
            },
            Action::Idle { hours } => Idle { hours },
        };
        self.0.apply(&action, view);
    }
}

pub struct Service(adapter::receiver::Service);

impl Service {
    pub fn new(judged: Judged) -> Self {
        Self(match judged {
            Judged::Effects => adapter::receiver::Service::checking_effects(),
            _ => adapter::receiver::Service::comparing_responses(),
        })
    }
}

impl Side<Requests> for Service {
    fn apply(&mut self, requests: &Requests, view: &mut View) {
        let requests = match *requests {
            Requests::One { key, order } => adapter::Requests::One {
                key,
                body_len: order,
            },
            Requests::Many { first_key, count } => adapter::Requests::Many { first_key, count },
        };
        self.0.apply(&requests, view);
    }
}
