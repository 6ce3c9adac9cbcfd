//! Lists the contents of archives.

mod names;
mod reader;

pub(super) use names::has_archive_extension;
pub(super) use reader::list;
