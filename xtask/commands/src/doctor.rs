//! `cargo xtask doctor`.

use verdict::doctor;

use crate::exit::{Failure, SETUP_FAULT, SUCCESS};
use crate::host::Host;
use crate::output;
use crate::session::Session;

pub(crate) fn run(host: &dyn Host) -> Result<u8, Failure> {
    let session = Session::new(host)?;
    let findings =
        session.with_progress(None, |options| doctor::examine(session.course(), &options));
    output::print(&doctor::render(&findings))?;
    Ok(if doctor::is_fit(&findings) {
        SUCCESS
    } else {
        SETUP_FAULT
    })
}
