// The helpers that are compiled twice: `api` is either the reference or the submission.

use super::super::calls;

mod disk {
    include!("disk_side.rs");
}
mod log {
    include!("log_side.rs");
}
mod state {
    include!("state_side.rs");
}

pub(crate) use disk::{TestDisk, apply, is_purged, log_id, purge, store_snapshot};
pub(crate) use log::Log;
pub(crate) use state::State;
