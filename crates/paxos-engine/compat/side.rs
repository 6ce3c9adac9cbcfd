// All of today's sides under their former name, for older overlays. The wrappers make the checks
// that the course has since moved to other tests.

use super::super::calls;

pub(crate) use adapter::{
    acceptor::Released as OneAcceptor, instance::Instance, learner::Released as Learners, log::Log,
    proposer::Released as OneProposer,
};

/// Puts today's sides at the depth from which they find `calls`.
mod adapter {
    pub mod acceptor {
        use super::super::api;
        include!("acceptor_side.rs");

        #[derive(Default)]
        pub(crate) struct Released(OneAcceptor);

        impl Side<AcceptorCall> for Released {
            fn apply(&mut self, call: &AcceptorCall, view: &mut View) {
                let is_new = self.0.granted.is_none();
                self.0.apply(call, view);
                if is_new && matches!(call, AcceptorCall::Accept(_)) {
                    let name = no_progress("a new acceptor grants the first request");
                    let rule = "A new acceptor has promised nothing, so it must grant the first \
                        request that it receives. (1.3)";
                    view.holds(name, self.0.granted.is_some(), rule);
                }
                let rule = "`id()` returns the id that the acceptor was created with. (1.2)";
                view.equal("id()", self.0.acceptor.id(), rule);
            }
        }
    }

    pub mod proposer {
        use super::super::api;
        include!("proposer_side.rs");

        #[derive(Default)]
        pub(crate) struct Released(OneProposer);

        impl Released {
            pub(crate) fn checking_values() -> Self {
                Self(OneProposer {
                    checks_quorum: true,
                    ..OneProposer::checking_values()
                })
            }
        }

        impl Side<ProposerCall> for Released {
            fn apply(&mut self, call: &ProposerCall, view: &mut View) {
                self.0.apply(call, view);
            }
        }
    }

    pub mod learner {
        use super::super::api;
        include!("learner_side.rs");

        #[derive(Default)]
        pub(crate) struct Released(Learners);

        impl Side<Accepted> for Released {
            fn apply(&mut self, call: &Accepted, view: &mut View) {
                self.0.apply(call, view);
                for one in &self.0.0 {
                    let rule = "`id()` returns the id that was passed to `Learner::new`. (1.2)";
                    view.equal("id()", one.learner.id(), rule);

                    let is_unanimous = one.accepted.len() == 1
                        && one.accepted.values().all(|by| by.len() == one.total);
                    if is_unanimous && one.has_colliding_ids() {
                        let name = "learned_value(5) is a value after the acceptors 0, 64, 256, \
                            2^32 and 2^48 have accepted one proposal";
                        let learned = one.learner.learned_value(one.total);
                        view.holds(no_progress(name), learned.is_some(), UNANIMOUS);
                    }
                }
            }
        }
    }

    pub mod instance {
        use super::super::api;
        include!("instance_side.rs");
    }

    pub mod log {
        use super::super::api;
        include!("log_side.rs");
    }
}
