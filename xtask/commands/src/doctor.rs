//! `cargo xtask doctor`.

use verdict::doctor;

use crate::exit::{Failure, SETUP_FAULT, SUCCESS};
use crate::output;
use crate::session::Session;

pub(crate) fn run(session: Session) -> Result<u8, Failure> {
    let findings =
        session.with_progress(None, |options| doctor::examine(session.course(), &options));
    output::print(&doctor::render(&findings))?;
    Ok(if doctor::is_fit(&findings) {
        SUCCESS
    } else {
        SETUP_FAULT
    })
}
