//! Parses a handout or a lesson into passages, which the package `texts` checks.

mod breach;
mod contents;
mod document;
mod example;
pub mod generated;
mod parse;

pub use breach::HandoutBreach;
pub use contents::{Block, Heading, Link, Passage, Span, Table};
pub use document::{Handout, HandoutError, SECTIONS, anchors, section_number};
pub use example::Example;
