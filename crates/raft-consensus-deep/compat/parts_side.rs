// The former name of `election_side.rs`, `log_side.rs` and `membership_side.rs`, for older overlays.

pub(super) use adapter::log::Released as Storage;

/// Gives today's sides the names that they expect in their parent module.
mod adapter {
    use super::super::{
        Change as MembershipCall, LEADERS, Store as LogCall, Vote as ElectionCall, term_of,
    };

    const OWN_TERM: u64 = 6;

    /// An overlay gives a leader as the terms of its entries.
    type Leader = &'static [u64];

    trait Terms {
        fn term(&self) -> u64;
        fn term_at(&self, index: u64) -> u64;
    }

    impl Terms for Leader {
        fn term(&self) -> u64 {
            self.term_at(self.len() as u64)
        }

        fn term_at(&self, index: u64) -> u64 {
            match index {
                0 => 0,
                _ => self[index as usize - 1],
            }
        }
    }

    mod election {
        use super::super::api;
        include!("election_side.rs");
    }

    mod membership {
        use super::super::api;
        include!("membership_side.rs");
    }

    pub mod log {
        use super::super::api;
        use super::Terms;
        include!("log_side.rs");

        /// Wraps `Storage`, which is not visible outside the adapter.
        pub struct Released {
            storage: Storage,
            /// Whether a refusal has removed the conflicting entry at `prev_log_index`.
            pub has_removed_conflict: bool,
        }

        impl Released {
            pub fn new(threshold: usize) -> Self {
                Self {
                    storage: Storage::new(threshold),
                    has_removed_conflict: false,
                }
            }
        }

        impl Side<LogCall> for Released {
            fn apply(&mut self, call: &LogCall, view: &mut View) {
                self.storage.apply(call, view);
                self.has_removed_conflict = self.storage.has_removed_conflict;
            }
        }
    }
}
