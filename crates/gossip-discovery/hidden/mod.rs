//! The hidden tests. They need no network, clock or runtime: a test carries each message itself,
//! and polls the futures by hand, so it decides exactly how calls overlap.
//!
//! The criteria are `deltas`, `deletions`, `modes`, `averages` and `membership`. The other files
//! are helpers:
//!
//! - `clusters` and `members` generate random calls, and the `*_side.rs` files perform them on both
//!   the submission and the reference.
//! - `explore` tries every order of deltas for a short history, and `diagram` draws a failed one.
//! - `late_deltas`, `random_runs` and `delta_sizes` check the essential rules about keys.
//! - `overlaps` runs several calls at the same time, and the `*_races` files choose those calls.
//! - `key_nodes`, `member_nodes` and `poll` have shorthands, and `rules` has the shared rules.

// generated: modules
mod average_races;
mod averages;
mod clusters;
mod deletions;
mod delta_sizes;
mod deltas;
mod diagram;
mod explore;
mod key_nodes;
mod key_races;
mod late_deltas;
mod member_nodes;
mod member_races;
mod members;
mod membership;
mod modes;
mod overlaps;
mod poll;
mod random_runs;
mod rules;
// end generated

use ::gossip_discovery as reference;
