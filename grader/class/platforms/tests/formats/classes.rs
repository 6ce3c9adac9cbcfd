//! Tests reading downloads and rosters.

mod downloads;
mod limits;
mod names;
mod rosters;
mod scores;
mod support;
