// Translates the calls of an older overlay for `leaders_side.rs`.

use testbed::{Side, View};

use super::Call;
use adapter::Resolver;

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::{LEADERS, union};

    #[derive(Clone, Copy)]
    pub enum Resolver {
        LastWriteWins,
        Merge,
    }

    pub enum Call {
        New(Resolver),
        Write {
            leader: &'static str,
            key: &'static str,
            at: chrono::DateTime<chrono::Utc>,
        },
        AddAgain(&'static str),
        Exchange(&'static str, &'static str),
    }

    pub mod side {
        use super::super::api;
        include!("leaders_side.rs");
    }
}

#[derive(Default)]
pub(crate) struct Cluster(adapter::side::Cluster);

impl Side<Call> for Cluster {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let call = match *call {
            Call::New { is_merged: true } => adapter::Call::New(Resolver::Merge),
            Call::New { is_merged: false } => adapter::Call::New(Resolver::LastWriteWins),
            Call::Write { leader, key, at } => adapter::Call::Write { leader, key, at },
            Call::AddAgain(leader) => adapter::Call::AddAgain(leader),
            Call::Exchange(one, other) => adapter::Call::Exchange(one, other),
        };
        self.0.apply(&call, view);
    }
}
