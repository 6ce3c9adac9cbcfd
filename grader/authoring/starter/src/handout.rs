//! Parses a handout or a lesson into passages, which the package `authoring` checks.

mod breach;
mod contents;
mod document;
mod example;
#[doc(hidden)]
pub mod generated;
mod parse;

pub use breach::HandoutBreach;
pub use contents::{Block, Heading, Link, Passage, Span, Table};
pub use document::{Handout, HandoutError, SECTIONS, anchors, section_number};
pub use example::Example;
